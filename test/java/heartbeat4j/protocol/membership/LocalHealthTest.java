package heartbeat4j.protocol.membership;

import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.TIMING;
import static heartbeat4j.protocol.model.Fixture.after;
import static heartbeat4j.protocol.model.Fixture.millis;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LocalHealthTest {
  private static final LinkName ETH0 = new LinkName("eth0");
  private static final LinkName ETH1 = new LinkName("eth1");

  private final LocalHealth health = new LocalHealth();

  @Test
  void eachStallExtendsTimeoutsByHalfUpToThreefold() {
    for (int stalls = 1; stalls <= 6; stalls++) {
      health.recordStall(after(seconds(stalls)), seconds(2));
      int expected = Math.min(stalls, 4);
      assertEquals(expected, health.score());
      assertEquals(millis(1000L + 500L * expected), health.extendTimeout(seconds(1)));
    }
  }

  @Test
  void eachPeriodWithoutStallsLowersTheScoreByOne() {
    health.recordStall(START, seconds(2));
    health.recordStall(START, seconds(2));
    Moment first = START.plus(LocalHealth.recoveryPeriod(TIMING));

    assertEquals(first, health.wakeAt(TIMING));
    health.decayScore(first, TIMING);
    assertEquals(1, health.score());
    health.decayScore(first.plus(LocalHealth.recoveryPeriod(TIMING)), TIMING);
    assertEquals(0, health.score());
    assertEquals(Moment.NEVER, health.wakeAt(TIMING));
  }

  @Test
  void carrierLossOnOneOfTwoLinksIsReportedButExtendsNoTimeout() {
    health.setCarrier(ETH1, false, List.of(ETH0, ETH1));

    assertEquals(1, health.score());
    assertEquals(seconds(1), health.extendTimeout(seconds(1)));
    assertEquals(
        "local health is degraded (level 1 of 4): eth1 has no carrier",
        health.describe(START, TIMING));
  }

  @Test
  void carrierLossOnAllLinksCountsOnceWhileItLasts() {
    health.setCarrier(ETH0, false, List.of(ETH0, ETH1));
    health.setCarrier(ETH1, false, List.of(ETH0, ETH1));
    assertEquals(1, health.score());
    assertEquals(millis(1500), health.extendTimeout(seconds(1)));

    health.setCarrier(ETH0, true, List.of(ETH0, ETH1));
    health.setCarrier(ETH1, true, List.of(ETH0, ETH1));
    assertEquals(0, health.score());
    assertEquals(seconds(1), health.extendTimeout(seconds(1)));
  }

  @Test
  void carrierOfAnUnrelatedInterfaceIsIgnored() {
    health.setCarrier(new LinkName("eth7"), false, List.of(ETH0));

    assertEquals(0, health.score());
    assertEquals(Optional.empty(), health.pollScoreChangeMessage(START, TIMING));
  }

  @Test
  void scoreIsReportedWhenItChanges() {
    health.recordStall(START, millis(1300));
    health.recordStall(START, millis(1300));
    String deadtime =
        "deadtime %s instead of %s"
            .formatted(
                Formats.seconds(TIMING.deadtime().multipliedBy(2)),
                Formats.seconds(TIMING.deadtime()));

    assertEquals(
        Optional.of(
            "local health is degraded (level 2 of 4): event loop was 1.3 s late; " + deadtime),
        health.pollScoreChangeMessage(START, TIMING));
    assertEquals(Optional.empty(), health.pollScoreChangeMessage(START, TIMING));
    assertEquals(
        "local health is degraded (level 2 of 4): event loop was 1.3 s late 20 s ago; " + deadtime,
        health.describe(after(seconds(20)), TIMING));
    health.decayScore(START.plus(LocalHealth.recoveryPeriod(TIMING).multipliedBy(2)), TIMING);
    assertEquals(
        Optional.of("local health is back to normal"),
        health.pollScoreChangeMessage(START, TIMING));
  }
}
