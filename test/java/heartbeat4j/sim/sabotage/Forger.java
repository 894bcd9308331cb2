package heartbeat4j.sim.sabotage;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.wire.Decoded;
import heartbeat4j.protocol.wire.Encoded;
import heartbeat4j.protocol.wire.EncodingOptions;
import heartbeat4j.protocol.wire.Envelope;
import heartbeat4j.protocol.wire.MessageCodec;
import heartbeat4j.protocol.wire.PacketCodec;
import heartbeat4j.protocol.wire.auth.Keyring;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Alters packets and signs them with the cluster's key, to simulate broken protocol rules. */
public final class Forger {
  private record Newest(Generation generation, long sequence) {}

  private final Keyring keyring;
  private final EncodingOptions encodingOptions;
  private final Map<Integer, Newest> newest = new TreeMap<>();

  public Forger(Keyring keyring, EncodingOptions encodingOptions) {
    this.keyring = keyring;
    this.encodingOptions = encodingOptions;
  }

  /** Records the sender's latest generation and sequence number. */
  public void recordSent(int from, byte[] packet) {
    read(packet)
        .map(Message::header)
        .filter(header -> header.sequence() > 0)
        .ifPresent(h -> newest.put(from, new Newest(h.generation(), h.sequence())));
  }

  /** Returns the same message with its sender's next sequence number. */
  public byte[] renumber(int from, byte[] packet) {
    Optional<Message> message = read(packet).filter(m -> m.header().sequence() > 0);
    if (message.isEmpty()) {
      return packet;
    }
    Newest next = newest.get(from);
    newest.put(from, new Newest(next.generation(), next.sequence() + 1));
    Message renumbered = with(message.get(), next.generation(), next.sequence() + 1);
    return seal(renumbered).orElse(packet);
  }

  /** Applies a change to the message and signs the result. */
  public byte[] rewrite(byte[] packet, UnaryOperator<Message> change) {
    return read(packet).map(change).flatMap(this::seal).orElse(packet);
  }

  private Optional<byte[]> seal(Message message) {
    return PacketCodec.encode(MessageCodec.encode(message), encodingOptions, keyring::sign)
            instanceof Encoded.Body(byte[] body)
        ? Optional.of(Envelope.seal(body, keyring.sign(body)))
        : Optional.empty();
  }

  private static Message with(Message message, Generation generation, long sequence) {
    Message.Header header = message.header();
    return new Message(
        new Message.Header(
            header.source(),
            header.uuid(),
            sequence,
            generation,
            header.sentAt(),
            header.load(),
            header.ttl(),
            header.destination(),
            header.destinationUuid()),
        message.body(),
        message.extra());
  }

  /** Decodes a packet without verifying its signature; empty if it is malformed. */
  public static Optional<Message> read(byte[] packet) {
    if (!(Envelope.open(packet) instanceof Envelope.Opened opened)) {
      return Optional.empty();
    }
    Decoded<Message> decoded =
        PacketCodec.decode(opened.body()).flatMap(p -> MessageCodec.decode(p.fields()));
    return decoded instanceof Decoded.Accepted<Message>(Message message)
        ? Optional.of(message)
        : Optional.empty();
  }
}
