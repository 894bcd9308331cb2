package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StalePacketFilterTest {
  private final StalePacketFilter filter = new StalePacketFilter(0, 0);

  @Test
  void backloggedHeartbeatsAreDroppedAndRecentOnesPass() {
    assertTrue(heartbeat(1, 1, 1));

    for (int sent = 2; sent <= 100; sent++) {
      assertEquals(sent >= 97, heartbeat(sent, sent, 100));
    }
  }

  @Test
  void aBacklogIsDroppedAtTheFirstContact() {
    for (int sent = 1; sent < 50; sent++) {
      assertFalse(heartbeat(sent, sent, 100 + sent / 10));
    }
  }

  @Test
  void heartbeatsWithAGrowingDelayKeepBeingDropped() {
    for (int sent = 0; sent < 200; sent++) {
      assertEquals(sent <= 3, heartbeat(sent + 1, sent, 2 * sent));
    }
  }

  @Test
  void oldPacketPassesOnlyAfterAFreshHeartbeat() {
    assertFalse(heartbeat(1, 1, 50));
    assertTrue(heartbeat(50, 50, 50));
    assertTrue(heartbeat(1, 1, 51));
  }

  @Test
  void aClockStepLosesNoHeartbeat() {
    assertTrue(heartbeat(1, 1, 1));
    assertTrue(heartbeat(2, 3602, 2));
    assertTrue(heartbeat(3, 3, 3));
    assertFalse(heartbeat(4, 4, 20));
  }

  @Test
  void heartbeatsPassOnceThePeersClockOffsetIsLearned() {
    for (int sent = 1; sent < 10; sent++) {
      assertEquals(sent >= 4, heartbeat(sent, sent, 3600 + sent));
    }
    // It is set back again while the cable is unplugged.
    for (int sent = 10; sent < 50; sent++) {
      assertEquals(sent >= 40, heartbeat(sent, sent, 7200 + sent));
    }
  }

  @Test
  void clockDriftLosesNoHeartbeat() {
    for (int sent = 1; sent < 50_000; sent++) {
      assertTrue(heartbeat(sent, sent, sent + sent / 2000));
    }
  }

  private boolean heartbeat(int sequence, int sentSeconds, int arrivedSeconds) {
    var stamp = new StalePacketFilter.Stamp(1, sequence, sentSeconds, true);
    return filter.accept(arrivedSeconds * 1000L, stamp, Duration.ofSeconds(2));
  }
}
