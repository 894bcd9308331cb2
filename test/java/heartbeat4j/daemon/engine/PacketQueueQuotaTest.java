package heartbeat4j.daemon.engine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

/** Tests the limits on queued packets for each sender. */
class PacketQueueQuotaTest {
  private final PacketQueueQuota quota = new PacketQueueQuota();

  private static InetAddress sender(int number) {
    try {
      return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) number});
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  private void fill(InetAddress sender) {
    for (int i = 0; i < PacketQueueQuota.PACKETS_MAX; i++) {
      assertTrue(quota.tryAcquire(sender, 100));
    }
  }

  @Test
  void floodingSenderDoesNotUseAnotherSendersQuota() {
    fill(sender(1));

    assertFalse(quota.tryAcquire(sender(1), 100));
    assertTrue(quota.tryAcquire(sender(2), 100));
  }

  @Test
  void largePacketsExhaustTheByteQuota() {
    int length = PacketQueueQuota.BYTES_MAX / 2;
    assertTrue(quota.tryAcquire(sender(1), length));
    assertTrue(quota.tryAcquire(sender(1), length));

    assertFalse(quota.tryAcquire(sender(1), 1));
  }

  @Test
  void releasingAPacketFreesQuota() {
    fill(sender(1));

    quota.release(sender(1), 100);

    assertTrue(quota.tryAcquire(sender(1), 100));
    assertFalse(quota.tryAcquire(sender(1), 100));
  }

  @Test
  void numberOfSendersWithQueuedPacketsIsBounded() {
    for (int i = 0; i < PacketQueueQuota.SENDERS_MAX; i++) {
      assertTrue(quota.tryAcquire(sender(i), 100));
    }
    assertFalse(quota.tryAcquire(sender(100), 100));

    quota.release(sender(0), 100);

    assertTrue(quota.tryAcquire(sender(100), 100));
  }
}
