package heartbeat4j.live.lab;

import static heartbeat4j.live.lab.Safety.Subject.SERVICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which failures of a live test may be retried. */
class SafetyTest {
  private final Safety safety = new Safety();
  private int attempts;

  @BeforeEach
  void begin() {
    safety.beginAttempt();
  }

  @Test
  void aCaughtViolationStillFailsTheAttemptAndAllowsNoOther() {
    Error first = assertThrows(Safety.Violation.class, () -> Safety.check(() -> fail("twice")));

    assertSame(first, assertThrows(Safety.Violation.class, safety::endAttempt));
    assertSame(first, assertThrows(Safety.Violation.class, safety::beginAttempt));
  }

  @Test
  void aViolationIsNotReplayed() {
    assertThrows(
        Safety.Violation.class,
        () -> play(() -> Safety.assertNoOverlap(SERVICE, List.of("p twice")), () -> {}));

    assertEquals(1, attempts);
  }

  @Test
  void anOverlapBeforeATimeoutFailsTheAssertionOfTheReplay() {
    Error violation =
        assertThrows(
            Safety.Violation.class, () -> play(SafetyTest::overlap, SafetyTest::assertNone));

    assertTrue(violation.getMessage().endsWith("in an earlier attempt: p twice"));
  }

  @Test
  void aTestThatAllowsOverlapsIsReplayed() throws Throwable {
    play(SafetyTest::overlap, SafetyTest::overlap);

    assertEquals(2, attempts);
  }

  @Test
  void anOverlapAfterTheAssertionIsAllowed() throws Throwable {
    play(
        () -> {
          assertNone();
          overlap();
        },
        SafetyTest::assertNone);

    assertEquals(2, attempts);
  }

  private static void overlap() {
    Safety.recordOverlaps(SERVICE, List.of("p twice"));
  }

  private static void assertNone() {
    Safety.assertNoOverlap(SERVICE, List.of());
  }

  /** The first attempt ends with a failure that may be replayed. */
  private void play(Runnable first, Runnable second) throws Throwable {
    ScenarioRetry.run(
        () -> {
          attempts++;
          first.run();
          throw new ScenarioRetry.LostScriptMessage("the takeover", "");
        },
        () -> {
          attempts++;
          second.run();
        });
  }
}
