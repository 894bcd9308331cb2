package heartbeat4j.sim.world;

import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.engine.SignedMessageCodec.Result;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.sim.checks.SegmentedHeartbeats;
import java.util.IdentityHashMap;

/**
 * Lets only the first receiver of a packet verify and decode it, and gives its result to the
 * others, which must have the same keys. The result of a segment depends on the receiver's earlier
 * segments, and is not shared.
 */
final class DecodedPackets {
  /** Beyond this many packets, all are forgotten. */
  private static final int PACKETS_MAX = 64;

  private final IdentityHashMap<byte[], Result> results = new IdentityHashMap<>();

  void deliver(Engine engine, Moment now, byte[] packet, LinkName link, String sender) {
    Result known = results.get(packet);
    if (known != null) {
      engine.onDecodedPacket(now, packet, known, link, sender);
    } else if (SegmentedHeartbeats.isSegment(packet)) {
      engine.onPacket(now, packet, link, sender);
    } else {
      if (results.size() == PACKETS_MAX) {
        results.clear();
      }
      engine.onPacket(now, packet, link, sender, result -> results.put(packet, result));
    }
  }
}
