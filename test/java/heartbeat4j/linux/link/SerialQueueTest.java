package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.link.SerialQueue.Kind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SerialQueueTest {
  private long now;
  private int dropped;
  private final SerialQueue queue = new SerialQueue(() -> now, () -> dropped++);

  @Test
  void theNewestHeartbeatTakesThePlaceOfAWaitingOne() throws InterruptedException {
    add(Kind.HEARTBEAT, 1);
    add(Kind.MESSAGE, 2);
    add(Kind.HEARTBEAT, 3);

    queue.beginDrain();

    assertEquals(List.of(3, 2), List.of(take(), take()));
    assertTrue(queue.take().isEmpty());
  }

  @Test
  void retransmissionsAreSentOnceAndTakeTurnsWithNewMessages() throws InterruptedException {
    List.of(1, 1, 2).forEach(it -> add(Kind.BACKGROUND, it));
    add(Kind.MESSAGE, 3);
    add(Kind.HEARTBEAT, 4);

    assertEquals(List.of(3, 1, 4, 2), List.of(take(), take(), take(), take()));
  }

  @Test
  void aFullQueueAdmitsAHeartbeatAndDropsExpiredPackets() throws InterruptedException {
    for (int i = 0; i <= SerialQueue.PACKETS_MAX; i++) {
      add(Kind.MESSAGE, i);
    }
    assertEquals(1, dropped);
    now += Duration.ofSeconds(2).toNanos();

    add(Kind.HEARTBEAT, -1);

    assertEquals(-1, take());
  }

  private void add(Kind kind, int number) {
    queue.add(kind, new byte[] {(byte) number}, Duration.ofSeconds(1));
  }

  private int take() throws InterruptedException {
    return queue.take().orElseThrow().body()[0];
  }
}
