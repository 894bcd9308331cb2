package heartbeat4j.daemon.engine;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits each sender's share of the queued packets, so that a flood from one sender does not
 * displace the others. It is synchronized as part of the event queue: link threads acquire quota
 * and the event loop releases it.
 */
final class PacketQueueQuota {
  /** Per sender, above any Heartbeat 3 burst; further packets are dropped and counted. */
  static final int PACKETS_MAX = 256;

  /** Per sender; verifying more would delay the next heartbeat. */
  static final int BYTES_MAX = 1 << 20;

  /** Senders with queued packets, which bounds the total; packets of further ones are dropped. */
  static final int SENDERS_MAX = 16;

  private record Waiting(int packets, int bytes) {
    Waiting plus(int amount, int length) {
      return new Waiting(packets + amount, bytes + length);
    }
  }

  private static final Waiting NOTHING = new Waiting(0, 0);

  /** By sender: an IP address, or the name of a serial link. */
  private final Map<Object, Waiting> waiting = new HashMap<>();

  /** Reserves quota for a packet; on success the caller must later call {@link #release}. */
  synchronized boolean tryAcquire(Object sender, int length) {
    Waiting before = waiting.getOrDefault(sender, NOTHING);
    boolean room =
        before.packets() < PACKETS_MAX
            && before.bytes() + length <= BYTES_MAX
            && (waiting.containsKey(sender) || waiting.size() < SENDERS_MAX);
    if (room) {
      waiting.put(sender, before.plus(1, length));
    }
    return room;
  }

  /** Releases the quota of a packet that has left the queue. */
  synchronized void release(Object sender, int length) {
    Waiting after = waiting.getOrDefault(sender, NOTHING).plus(-1, -length);
    check(after.packets() >= 0 && after.bytes() >= 0, "negative quota %s for %s", after, sender);
    if (after.packets() == 0) {
      waiting.remove(sender);
    } else {
      waiting.put(sender, after);
    }
  }
}
