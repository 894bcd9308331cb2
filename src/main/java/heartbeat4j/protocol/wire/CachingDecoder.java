package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;

/**
 * Decodes verified packet bodies, and parses only the changed fields of a heartbeat that repeats
 * its sender's previous one. Each thread needs an instance of its own.
 */
final class CachingDecoder {
  /** A sender's last heartbeat, and its template if that was a repetition. */
  private record LastHeartbeat(Message message, Optional<HeartbeatTemplate> template) {}

  private final SequencedMap<NodeName, LastHeartbeat> senders = new LinkedHashMap<>();
  private final ParsedTexts parseCache = new ParsedTexts();
  private final UnaryOperator<List<Field>> decryption;

  CachingDecoder(UnaryOperator<List<Field>> decryption) {
    this.decryption = decryption;
  }

  Decoded<Message> decode(byte[] body) {
    for (LastHeartbeat last : senders.values()) {
      if (last.template().isPresent()) {
        Optional<Message> repetition = last.template().get().decode(body);
        if (repetition.isPresent()) {
          return new Decoded.Accepted<>(repetition.get());
        }
      }
    }
    return PacketCodec.decode(body).flatMap(this::decode);
  }

  private Decoded<Message> decode(Packet packet) {
    Decoded<Message> decoded = MessageCodec.decode(decryption.apply(packet.fields()), parseCache);
    if (decoded instanceof Decoded.Accepted<Message>(Message message)
        && message.body() instanceof Body.Status
        && packet.encoding() == Encoding.NETSTRING
        && packet.compression().isEmpty()) {
      remember(message, packet.fields());
    }
    return decoded;
  }

  private void remember(Message heartbeat, List<Field> fields) {
    NodeName source = heartbeat.header().source();
    LastHeartbeat last = senders.get(source);
    boolean repeated = last != null && heartbeat.repeats(last.message());
    senders.put(
        source,
        new LastHeartbeat(
            heartbeat, repeated ? HeartbeatTemplate.of(heartbeat, fields) : Optional.empty()));
    if (senders.size() > Reassembler.SENDERS_MAX) {
      senders.pollFirstEntry();
    }
  }
}
