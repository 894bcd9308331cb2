package heartbeat4j.daemon.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentPacketsTest {
  @Test
  void everyPacketOfABurstIsRecognisedUntilANewerOneReplacesIt() {
    RecentPackets sent = new RecentPackets();

    IntStream.rangeClosed(0, RecentPackets.PACKETS_MAX).forEach(it -> sent.add(packet(it)));

    assertEquals(
        IntStream.rangeClosed(1, RecentPackets.PACKETS_MAX).boxed().toList(),
        IntStream.range(0, 100).filter(it -> sent.contains(packet(it))).boxed().toList());
  }

  private static byte[] packet(int number) {
    return new byte[] {'#', (byte) number};
  }
}
