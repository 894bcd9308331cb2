package heartbeat4j.protocol.wire;

import java.util.List;
import java.util.Optional;

/**
 * The fields of one packet in order, without the envelope.
 *
 * @param encoding the received format; for a compressed packet, that of the inner message
 * @param compression the algorithm, if the whole message was compressed
 */
public record Packet(Encoding encoding, List<Field> fields, Optional<Compression> compression) {
  public Packet {
    fields = List.copyOf(fields);
  }

  Packet(Encoding encoding, List<Field> fields) {
    this(encoding, fields, Optional.empty());
  }
}
