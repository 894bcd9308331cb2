package heartbeat4j.sim.heartbeat3;

import heartbeat4j.daemon.engine.EngineConfig;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.wire.Decoded;
import heartbeat4j.protocol.wire.Encoded;
import heartbeat4j.protocol.wire.Encoding;
import heartbeat4j.protocol.wire.Envelope;
import heartbeat4j.protocol.wire.MessageCodec;
import heartbeat4j.protocol.wire.PacketCodec;
import heartbeat4j.protocol.wire.auth.Form;
import heartbeat4j.protocol.wire.auth.Verdict;
import heartbeat4j.sim.world.Time;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The packet layer of the simulated Heartbeat 3: numbering, signing, history and decoding. */
public final class Heartbeat3Transport {
  private static final int HISTORY = 500;
  private static final long REPEAT_PAUSE = 240 * Time.MILLISECOND;

  private final Heartbeat3Host host;
  private final EngineConfig setup;
  private final Generation generation;
  private final TreeMap<Long, byte[]> history = new TreeMap<>();
  private final TreeMap<Long, Long> repeated = new TreeMap<>();
  private NodeUuid peerUuid = NodeUuid.UNKNOWN;
  private long acknowledged;
  private long last;

  Heartbeat3Transport(Heartbeat3Host host, EngineConfig setup, Generation generation) {
    this.host = host;
    this.setup = setup;
    this.generation = generation;
  }

  Optional<Message> open(byte[] packet) {
    return open(setup, packet);
  }

  public static Optional<Message> open(EngineConfig setup, byte[] packet) {
    if (!(Envelope.open(packet) instanceof Envelope.Opened opened)) {
      return Optional.empty();
    }
    Form form = opened.encoding() == Encoding.CLASSIC ? Form.CLASSIC : Form.NETSTRING;
    Verdict verdict =
        setup.keyring().verify(opened.keyNumber(), opened.token(), opened.signed(), form);
    if (!(verdict instanceof Verdict.Valid)) {
      return Optional.empty();
    }
    Decoded<Message> decoded =
        PacketCodec.decode(opened.body()).flatMap(p -> MessageCodec.decode(p.fields()));
    return decoded instanceof Decoded.Accepted<Message>(Message message)
        ? Optional.of(message)
        : Optional.empty();
  }

  /** Builds the next message, which is processed locally before {@link #transmit} sends it. */
  Message message(Body body, Optional<NodeName> to) {
    boolean numbered = !(body instanceof Body.Ack || isUnsequenced(body));
    long number = numbered ? ++last : 0;
    return new Message(
        new Message.Header(
            setup.policy().self(),
            setup.uuid(),
            number,
            generation,
            host.wallSeconds(),
            "0.00 0.00 0.00 1/100 1",
            setup.policy().packetTtl(),
            to,
            to.isPresent() ? peerUuid : NodeUuid.UNKNOWN),
        body,
        List.of());
  }

  private static boolean isUnsequenced(Body body) {
    return body instanceof Body.Retransmit || body instanceof Body.CannotRetransmit;
  }

  void transmit(Message message) {
    Encoded encoded =
        PacketCodec.encode(
            MessageCodec.encode(message), setup.encodingOptions(), setup.keyring()::sign);
    if (encoded instanceof Encoded.Body(byte[] body)) {
      byte[] packet = Envelope.seal(body, setup.keyring().sign(body));
      if (message.header().sequence() > 0) {
        history.put(message.header().sequence(), packet);
        if (history.size() > HISTORY) {
          history.pollFirstEntry();
        }
      }
      host.transmit(packet);
    }
  }

  void setPeerUuid(NodeUuid uuid) {
    peerUuid = uuid;
  }

  long last() {
    return last;
  }

  void onAcknowledged(long number) {
    acknowledged = Math.max(acknowledged, number);
  }

  void onNewPeerGeneration() {
    acknowledged = 0;
  }

  /** Retransmits packets; returns the first sequence number that has left the history, if any. */
  Optional<Long> retransmit(long now, Body.Retransmit request) {
    for (long number = request.first(); number <= request.last(); number++) {
      if (number <= acknowledged || number > last) {
        continue;
      }
      byte[] packet = history.get(number);
      if (packet == null) {
        return number < last - HISTORY ? Optional.of(number) : Optional.empty();
      }
      if (now - repeated.getOrDefault(number, -REPEAT_PAUSE) >= REPEAT_PAUSE) {
        repeated.put(number, now);
        host.transmit(packet);
      }
    }
    return Optional.empty();
  }

  /** Handles acknowledgements and retransmission messages; returns the reply, if any. */
  Optional<Body> handleUnsequenced(long now, Body body, Heartbeat3PeerState peer) {
    switch (body) {
      case Body.Ack(long number) -> {
        if (number > last) {
          host.error(
              Heartbeat3Error.ACK_TOO_HIGH, "got ack %d above the highest".formatted(number));
        } else {
          onAcknowledged(number);
        }
      }
      case Body.Retransmit request -> {
        return retransmit(now, request)
            .map(lost -> new Body.CannotRetransmit(lost, "seqno too low"));
      }
      case Body.CannotRetransmit(long number, _) -> peer.giveUp(number);
      default -> {}
    }
    return Optional.empty();
  }
}
