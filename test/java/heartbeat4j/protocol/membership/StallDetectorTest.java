package heartbeat4j.protocol.membership;

import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.after;
import static heartbeat4j.protocol.model.Fixture.millis;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.membership.StallDetector.Lateness;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.Policy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
  private static final Policy POLICY = Fixture.policy(Failback.ON);

  private final StallDetector stallDetector = new StallDetector(START);

  @Test
  void delayOfAThirdOfDeadtimeIsNoStall() {
    stallDetector.expectWakeAt(START);
    assertEquals(Lateness.PUNCTUAL, stallDetector.detectStall(after(millis(1666)), POLICY));
    assertEquals(START, stallDetector.detectionResumesAt());
    assertEquals(0, stallDetector.localHealth().score());
  }

  @Test
  void toleratedDelayIsAThirdOfTheShorterOfLeaseAndDeadtime() {
    Policy leased = Fixture.policy(Failback.ON, new AddressLease.Fixed(3));

    Duration deadtime = Fixture.TIMING.deadtime();

    assertEquals(seconds(1), StallDetector.toleratedDelay(leased, deadtime));
    assertEquals(
        deadtime.dividedBy(3),
        StallDetector.toleratedDelay(
            Fixture.policy(Failback.ON, new AddressLease.Fixed(8)), deadtime));
  }

  @Test
  void earlyWakeUpIsNoStall() {
    stallDetector.expectWakeAt(after(seconds(9)));
    assertEquals(Lateness.PUNCTUAL, stallDetector.detectStall(after(seconds(1)), POLICY));
  }

  @Test
  void longerDelayIsAStallAndGivesPeersOneKeepaliveOfGrace() {
    stallDetector.expectWakeAt(START);
    assertEquals(Lateness.STALLED, stallDetector.detectStall(after(millis(1700)), POLICY));
    assertEquals(after(millis(2700)), stallDetector.detectionResumesAt());
    assertEquals(millis(1700), stallDetector.lastStallDuration());
  }

  @Test
  void delayOfDeadtimeIsReportedAsPastDeadtime() {
    stallDetector.expectWakeAt(START);
    assertEquals(Lateness.PAST_DEADTIME, stallDetector.detectStall(after(seconds(5)), POLICY));
  }

  @Test
  void deadtimeIsMeasuredFromTheLastHeartbeatSent() {
    stallDetector.onHeartbeatSent(START);
    stallDetector.expectWakeAt(after(seconds(1)));
    assertEquals(Lateness.PAST_DEADTIME, stallDetector.detectStall(after(seconds(5)), POLICY));
  }

  @Test
  void oneStallIsReportedOnce() {
    stallDetector.expectWakeAt(START);
    stallDetector.detectStall(after(seconds(5)), POLICY);
    assertEquals(Lateness.PUNCTUAL, stallDetector.detectStall(after(seconds(6)), POLICY));
  }

  @Test
  void nodeThatWasNotReceivingSuspendsFailureDetectionForDeadtime() {
    stallDetector.detectStall(after(seconds(9)), POLICY, true);

    assertEquals(
        after(seconds(9)).plus(POLICY.timing().deadtime()), stallDetector.detectionResumesAt());
  }
}
