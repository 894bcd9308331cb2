package heartbeat4j.daemon.link;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;

/** The packets that this node has sent last. One thread adds them, and any may look them up. */
public final class RecentPackets {
  /** Room for the segments of a few heartbeats; each further packet replaces the oldest. */
  static final int PACKETS_MAX = 16;

  private final AtomicReferenceArray<byte[]> packets = new AtomicReferenceArray<>(PACKETS_MAX);
  private int next;

  /** The packet must not be modified afterwards. */
  public void add(byte[] packet) {
    packets.set(next, packet);
    next = (next + 1) % PACKETS_MAX;
  }

  public boolean contains(byte[] packet) {
    for (int i = 0; i < PACKETS_MAX; i++) {
      if (Arrays.equals(packets.get(i), packet)) {
        return true;
      }
    }
    return false;
  }
}
