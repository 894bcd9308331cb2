package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.after;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.FlapLimit;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FlapDampingTest {
  private static final FlapLimit FOUR = FlapLimit.DEFAULT;

  private final FlapDamping damping = new FlapDamping();

  private void move(FlapLimit limit, long... at) {
    for (long second : at) {
      damping.recordMove(after(seconds(second)), limit, /* planned= */ false);
    }
  }

  @Test
  void fourthMoveInAPeriodSuppressesMovesForOnePeriod() {
    move(FOUR, 0, 0, 0);
    assertFalse(damping.isSuppressed(START, FOUR));

    move(FOUR, 0);

    assertEquals(
        "flap damping holds it for another 300 s, after 4 moves in 5 min",
        damping.describeSuppression(START, FOUR).orElseThrow());
    assertEquals(
        "flap damping holds it for another 42 s, after 4 moves in 5 min",
        damping.describeSuppression(after(seconds(258)), FOUR).orElseThrow());
    assertFalse(damping.isSuppressed(after(seconds(300)), FOUR));
    assertEquals(Moment.NEVER, damping.wakeAt(after(seconds(300)), FOUR));
  }

  @Test
  void plannedMoveAndTheNextOneNeitherCountNorResetTheCount() {
    move(FOUR, 0, 0, 0);

    damping.recordMove(START, FOUR, /* planned= */ true);
    move(FOUR, 0);
    assertFalse(damping.isSuppressed(START, FOUR));

    move(FOUR, 0);
    assertTrue(damping.isSuppressed(START, FOUR));
  }

  @Test
  void infrequentMovesAreNotSuppressed() {
    move(FOUR, 0, 110, 220, 330, 440, 550, 660);
    assertFalse(damping.isSuppressed(after(seconds(660)), FOUR));
  }

  @Test
  void furtherMovesExtendTheSuppression() {
    move(FOUR, 0, 0, 0, 0, 0, 0, 0, 0);
    assertEquals(after(seconds(450)), damping.wakeAt(START, FOUR));
  }

  @Test
  void suppressionNeverExceedsItsMaximumDuration() {
    for (int second = 0; second < 1000; second++) {
      move(FOUR, second);
    }
    Moment last = after(seconds(999));
    Duration longest = damping.wakeAt(last, FOUR).since(last);
    assertTrue(longest.compareTo(Duration.ofMinutes(10)) <= 0, longest.toString());
    assertTrue(longest.compareTo(seconds(300)) > 0, longest.toString());
  }

  @Test
  void disabledDampingNeverSuppressesAMove() {
    move(FlapLimit.OFF, 0, 0, 0, 0, 0, 0);
    assertFalse(damping.isSuppressed(START, FlapLimit.OFF));
  }
}
