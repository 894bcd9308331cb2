package heartbeat4j.daemon.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The format of history records, on disk and between nodes. A record is one line of tab-separated
 * UTF-8 fields, the first of which is the CRC-32C of the others, so reading resumes at the line
 * after a damaged one. Event kinds and trailing fields may be added within a version. Every version
 * begins with the same kind of header record.
 */
final class RecordFormat {
  static final String VERSION = "1";

  private static final String MAGIC = "heartbeat4j-history";
  private static final int CHECKSUM_CHARS = 8;
  private static final int EVENT_FIELDS = 16;

  private RecordFormat() {}

  static byte[] encodeHeader() {
    return encodeLine(MAGIC, VERSION);
  }

  /** The version, if this is an intact header. */
  static Optional<String> parseHeaderVersion(List<String> fields) {
    return fields.size() >= 2 && fields.getFirst().equals(MAGIC)
        ? Optional.of(fields.get(1))
        : Optional.empty();
  }

  static byte[] encode(StoredEvent stored) {
    HistoryEvent event = stored.event();
    StringJoiner received = new StringJoiner("=");
    // No node name contains an equals sign.
    stored.received().forEach((node, id) -> received.add(node).add(formatMessageId(id)));
    return encodeLine(
        Long.toString(stored.at().wallMillis()),
        Long.toString(stored.at().boot()),
        Long.toString(stored.at().uptimeMillis()),
        stored.node(),
        formatMessageId(stored.sent()),
        received.toString(),
        event.kind().code(),
        event.peer(),
        event.group(),
        event.resource(),
        event.subject(),
        event.outcome(),
        event.reason(),
        event.user(),
        Long.toString(event.millis()),
        event.detail());
  }

  private static String formatMessageId(MessageId id) {
    return Long.toHexString(id.generation()) + "." + Long.toHexString(id.sequence());
  }

  /** Empty for a damaged record, a header and an unknown kind of event. */
  static Optional<StoredEvent> decode(byte[] line) {
    List<String> fields = parseFields(line);
    if (fields.size() < EVENT_FIELDS) {
      return Optional.empty();
    }
    try {
      return EventKind.of(fields.get(6)).map(kind -> parseEvent(kind, fields));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  private static StoredEvent parseEvent(EventKind kind, List<String> fields) {
    Map<String, MessageId> received = new TreeMap<>();
    String[] pairs = fields.get(5).split("=", -1);
    for (int i = 0; i + 1 < pairs.length; i += 2) {
      received.put(pairs[i], parseMessageId(pairs[i + 1]));
    }
    HistoryEvent event =
        new HistoryEvent(
            kind,
            fields.get(7),
            fields.get(8),
            fields.get(9),
            fields.get(10),
            fields.get(11),
            fields.get(12),
            fields.get(13),
            Long.parseLong(fields.get(14)),
            fields.get(15));
    ClockReading at =
        new ClockReading(
            Long.parseLong(fields.get(1)),
            Long.parseLong(fields.get(2)),
            Long.parseLong(fields.get(0)));
    return new StoredEvent(
        HistoryEvent.boundedLine(fields.get(3)),
        at,
        parseMessageId(fields.get(4)),
        received,
        event.sanitized());
  }

  private static MessageId parseMessageId(String text) {
    int dot = Math.max(0, text.indexOf('.'));
    return new MessageId(
        Long.parseUnsignedLong(text, 0, dot, 16),
        Long.parseUnsignedLong(text, dot + 1, text.length(), 16));
  }

  /** One record, with checksum and newline. */
  static byte[] encodeLine(String... fields) {
    StringJoiner joined = new StringJoiner("\t");
    for (String field : fields) {
      joined.add(field.replace('\t', ' ').replace('\n', ' '));
    }
    byte[] body = joined.toString().getBytes(UTF_8);
    String checksum = checksum(body, 0, body.length);
    return (checksum + "\t" + new String(body, UTF_8) + "\n").getBytes(UTF_8);
  }

  /** The fields of one of {@link #splitLines}; none if it is damaged. */
  static List<String> parseFields(byte[] line) {
    int start = CHECKSUM_CHARS + 1;
    int length = line.length - 1 - start;
    boolean intact =
        length >= 0
            && new String(line, 0, start, UTF_8).equals(checksum(line, start, length) + "\t");
    return intact ? List.of(new String(line, start, length, UTF_8).split("\t", -1)) : List.of();
  }

  private static String checksum(byte[] bytes, int start, int length) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, start, length);
    return HexFormat.of().toHexDigits((int) checksum.getValue());
  }

  /** Splits after each newline; a last line without one is completed. */
  static List<byte[]> splitLines(byte[] bytes) {
    List<byte[]> lines = new ArrayList<>();
    int start = 0;
    for (int end = 0; end <= bytes.length; end++) {
      if (end == bytes.length || bytes[end] == '\n') {
        // Shorter lines cannot be records, and a file full of them would fill the heap.
        if (end - start > CHECKSUM_CHARS) {
          byte[] line = Arrays.copyOfRange(bytes, start, end + 1);
          line[line.length - 1] = '\n';
          lines.add(line);
        }
        start = end + 1;
      }
    }
    return lines;
  }
}
