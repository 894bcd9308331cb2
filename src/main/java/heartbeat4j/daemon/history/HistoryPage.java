package heartbeat4j.daemon.history;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * A bounded part of one node's history, as sent to peers and commands. Pages run from the newest
 * events to the oldest.
 *
 * @param now the node's clocks when it built the page
 * @param daemonId identifies the daemon process; record numbers are valid only for that one
 * @param first the number of the oldest record, with which the next page is requested
 * @param hasMore whether an older page may hold requested events
 * @param problem why the node's history is incomplete; may be empty
 * @param events oldest first
 */
record HistoryPage(
    ClockReading now,
    long daemonId,
    long first,
    boolean hasMore,
    String problem,
    List<StoredEvent> events) {
  /** A page ends with the record that reaches this size. */
  static final int RECORD_BYTES = 32 * 1024;

  /** Decompression stops here. */
  private static final int INFLATED_BYTES_MAX = 4 * RECORD_BYTES;

  private static final int HEADER_FIELDS = 8;

  /** Compressed and in Base64. */
  String encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new DeflaterOutputStream(bytes)) {
      out.write(
          RecordFormat.encodeLine(
              RecordFormat.VERSION,
              Long.toString(now.boot()),
              Long.toString(now.uptimeMillis()),
              Long.toString(now.wallMillis()),
              Long.toString(daemonId),
              Long.toString(first),
              Boolean.toString(hasMore),
              problem));
      for (StoredEvent event : events) {
        out.write(RecordFormat.encode(event));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** Empty if the page is malformed or has another version. */
  static Optional<HistoryPage> decode(String text) {
    try (InputStream in =
        new InflaterInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
      List<byte[]> lines = RecordFormat.splitLines(in.readNBytes(INFLATED_BYTES_MAX));
      List<String> header = lines.isEmpty() ? List.of() : RecordFormat.parseFields(lines.get(0));
      if (header.size() < HEADER_FIELDS || !header.get(0).equals(RecordFormat.VERSION)) {
        return Optional.empty();
      }
      return Optional.of(
          new HistoryPage(
              new ClockReading(
                  Long.parseLong(header.get(1)),
                  Long.parseLong(header.get(2)),
                  Long.parseLong(header.get(3))),
              Long.parseLong(header.get(4)),
              Long.parseLong(header.get(5)),
              Boolean.parseBoolean(header.get(6)),
              HistoryEvent.boundedLine(header.get(7)),
              decodeEvents(lines)));
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  static List<StoredEvent> decodeEvents(List<byte[]> records) {
    return records.stream().flatMap(it -> RecordFormat.decode(it).stream()).toList();
  }
}
