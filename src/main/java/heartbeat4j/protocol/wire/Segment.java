package heartbeat4j.protocol.wire;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * One part of a compressed heartbeat that is too large for an unfragmented datagram. Each segment
 * is a signed, unsequenced message addressed to no node, which Heartbeat 3 and earlier releases
 * discard without logging.
 *
 * @param index from 0
 */
public record Segment(Id id, int index, Octets data) {
  /** The message type of a segment. */
  public static final Body TYPE = new Body.Custom("NS_h4j_segment");

  /** The UDP payload of a 1,200-byte IPv6 datagram; a larger heartbeat is segmented. */
  public static final int PAYLOAD_BYTES_MAX = 1200 - 40 - 8;

  /** Enough for the largest packet; a segment with a higher count is rejected. */
  static final int COUNT_MAX = 255;

  private static final NodeName NO_NODE = new NodeName("*");
  private static final String DATA = "seg_data";

  /**
   * Identifies the heartbeat that a segment belongs to.
   *
   * @param checksum tells heartbeats apart when a restored node reuses its numbers
   * @param count of its segments
   */
  public record Id(NodeName source, long generation, long sequence, long checksum, int count) {}

  public Segment {
    check(0 <= index && index < id.count(), "segment %d of %s", index, id);
  }

  /** Splits the body of a packet into bodies that fit the limit with any signature. */
  public static List<byte[]> split(Message.Header header, byte[] body) {
    byte[] compressed = Compression.ZLIB.compress(body);
    CRC32 checksum = new CRC32();
    checksum.update(compressed);
    // Measured on a segment whose numbers and length prefix have the most digits.
    Octets full = Octets.of(new byte[PAYLOAD_BYTES_MAX]);
    int overhead = write(header, checksum, COUNT_MAX, COUNT_MAX, full).length - full.length();
    int dataBytesMax = PAYLOAD_BYTES_MAX - Limits.TRAILER_BYTES_MAX - overhead;
    int count = Math.ceilDiv(compressed.length, dataBytesMax);
    List<byte[]> bodies = new ArrayList<>();
    for (int index = 0; index < count; index++) {
      int end = Math.min(compressed.length, (index + 1) * dataBytesMax);
      Octets data = Octets.of(compressed, index * dataBytesMax, end);
      bodies.add(write(header, checksum, index, count, data));
    }
    return bodies;
  }

  private static byte[] write(
      Message.Header original, CRC32 checksum, int index, int count, Octets data) {
    Message.Header header =
        new Message.Header(
            original.source(),
            original.uuid(),
            0,
            original.generation(),
            original.sentAt(),
            "",
            original.ttl(),
            Optional.of(NO_NODE),
            NodeUuid.UNKNOWN);
    List<Field> fields = new ArrayList<>(MessageCodec.encode(new Message(header, TYPE, List.of())));
    fields.add(Field.text("seg_seq", Long.toHexString(original.sequence())));
    fields.add(Field.text("seg_crc", Long.toHexString(checksum.getValue())));
    fields.add(Field.text("seg_index", Integer.toString(index)));
    fields.add(Field.text("seg_count", Integer.toString(count)));
    fields.add(new Field(DATA, new Field.Binary(data)));
    return FieldWriter.encodeNetstring(fields);
  }

  /** Reads the fields of a message of this {@link #TYPE}. */
  static Decoded<Segment> read(List<Field> fields) {
    FieldMap map = new FieldMap(fields);
    long index = map.requiredDecimal("seg_index");
    long count = map.requiredDecimal("seg_count");
    if (index >= count || count > COUNT_MAX) {
      map.recordError("segment %d of %d is out of range".formatted(index, count));
    }
    Id id =
        new Id(
            map.requiredNode("src"),
            map.requiredHex("hg"),
            map.requiredHex("seg_seq"),
            map.requiredHex("seg_crc"),
            (int) count);
    for (Field field : fields) {
      if (field.name().equals(DATA)
          && field.value() instanceof Field.Binary(Octets data)
          && data.length() <= PAYLOAD_BYTES_MAX) {
        return map.acceptUnlessFailed(() -> new Segment(id, (int) index, data));
      }
    }
    return new Decoded.Rejected<>(DATA + " is missing or too long");
  }
}
