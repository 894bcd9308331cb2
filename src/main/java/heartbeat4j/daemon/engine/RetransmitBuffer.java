package heartbeat4j.daemon.engine;

import heartbeat4j.protocol.model.message.Message;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * Keeps sent packets, byte for byte, for peers that request a retransmission. When it is full the
 * oldest packet is discarded, and the core refuses requests for it.
 */
final class RetransmitBuffer {
  /** As in Heartbeat. */
  static final int PACKETS_MAX = 500;

  /** An encoded message without its signature. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Sent(Message.Header header, boolean heartbeat, byte[] body) {}

  private final LinkedHashMap<Long, Sent> bodies = new LinkedHashMap<>();

  void add(Sent sent) {
    bodies.put(sent.header().sequence(), sent);
    if (bodies.size() > PACKETS_MAX) {
      bodies.pollFirstEntry();
    }
  }

  Optional<Sent> get(long sequence) {
    return Optional.ofNullable(bodies.get(sequence));
  }
}
