package heartbeat4j.protocol.membership;

import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.millis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.membership.ReceiveWindow.Verdict;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReceiveWindowTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration DELAY = millis(250);
  private final ReceiveWindow window = new ReceiveWindow(new Jitter(1));

  private Verdict accept(long sequence) {
    return window.accept(START, sequence, DELAY);
  }

  @Test
  void consecutiveSequenceNumbersAreAcceptedAsNew() {
    assertEquals(Verdict.NEW, accept(7));
    assertEquals(Verdict.NEW, accept(8));
    assertTrue(window.hasNoGaps());
  }

  @Test
  void repeatedHighestNumberIsADuplicate() {
    accept(7);
    assertEquals(Verdict.DUPLICATE, accept(7));
  }

  @Test
  void missingSequenceNumberIsAcceptedLateOnlyOnce() {
    accept(7);
    accept(10);
    assertEquals(2, window.missingCount());

    assertEquals(Verdict.LATE, accept(8));
    assertEquals(Verdict.OLD, accept(8));
    assertEquals(1, window.missingCount());
  }

  @Test
  void numberBelowTheFirstReceivedIsOld() {
    accept(7);
    assertEquals(Verdict.OLD, accept(6));
  }

  @Test
  void newGenerationExpectsAllNumbersFromOne() {
    window.beginGeneration();
    accept(3);
    assertEquals(2, window.missingCount());
    assertEquals(Verdict.LATE, accept(1));
  }

  @Test
  void oversizedGapIsNotRequested() {
    accept(1);
    accept(2 + ReceiveWindow.GAP_MAX);
    assertEquals(ReceiveWindow.GAP_MAX, window.missingCount());

    accept(2 + ReceiveWindow.GAP_MAX + 2 + ReceiveWindow.GAP_MAX);
    assertTrue(window.hasNoGaps());
  }

  @Test
  void missingNumbersAreBounded() {
    accept(1);
    for (int i = 1; i <= 4; i++) {
      accept(1 + 251L * i);
    }
    assertEquals(ReceiveWindow.MISSING_MAX, window.missingCount());
    assertEquals(Verdict.OLD, accept(2), "the oldest is given up");
  }

  @Test
  void missingNumberIsRequestedAfterAShortWaitAndThenPeriodically() {
    accept(1);
    accept(3);

    assertEquals(List.of(), window.takeDueRequests(START.plus(millis(49)), DELAY, TIMEOUT));
    assertEquals(List.of(2L), window.takeDueRequests(START.plus(DELAY), DELAY, TIMEOUT));
    assertEquals(List.of(), window.takeDueRequests(START.plus(DELAY), DELAY, TIMEOUT));
    assertEquals(
        List.of(2L), window.takeDueRequests(START.plus(DELAY.multipliedBy(2)), DELAY, TIMEOUT));
  }

  @Test
  void missingSequenceNumberIsAbandonedAfterTheRetryLimit() {
    accept(1);
    accept(3);
    Moment now = START.plus(DELAY);
    for (int i = 0; i < ReceiveWindow.REQUESTS_MAX; i++) {
      assertEquals(List.of(2L), window.takeDueRequests(now, DELAY, TIMEOUT));
      now = now.plus(DELAY);
    }
    assertEquals(List.of(), window.takeDueRequests(now, DELAY, TIMEOUT));
    assertTrue(window.hasNoGaps());
    assertEquals(Moment.NEVER, window.wakeAt());
  }

  @Test
  void requestsContinueBeyondTheRetryLimitUntilTheTimeout() {
    accept(1);
    accept(3);
    Duration longTimeout = DELAY.multipliedBy(2L * ReceiveWindow.REQUESTS_MAX);
    Moment now = START.plus(DELAY);
    for (int i = 0; i < 2 * ReceiveWindow.REQUESTS_MAX - 1; i++) {
      assertEquals(List.of(2L), window.takeDueRequests(now, DELAY, longTimeout));
      now = now.plus(DELAY);
    }
    assertEquals(List.of(), window.takeDueRequests(now, DELAY, longTimeout));
  }

  @Test
  void refusedNumberIsNotRequestedAgain() {
    accept(1);
    accept(3);
    assertFalse(window.hasNoGaps());
    window.stopRequesting(2);
    assertTrue(window.hasNoGaps());
  }

  @Test
  void gapAfterASilenceIsNotRequestedAndOldNumbersStayOld() {
    accept(5);
    window.forgetOldGaps(START);
    assertEquals(Verdict.NEW, accept(50));
    assertTrue(window.hasNoGaps());
    assertEquals(Verdict.OLD, accept(5));
  }

  @Test
  void recentGapSurvivesForgetGaps() {
    accept(5);
    accept(7);
    window.forgetOldGaps(START.plus(millis(1)));
    assertEquals(Verdict.LATE, accept(6));
  }

  @Test
  void oldGapIsDroppedByForgetGaps() {
    accept(5);
    accept(7);
    window.forgetOldGaps(START.plus(millis(1000)));
    assertEquals(Verdict.OLD, accept(6));
  }
}
