package heartbeat4j.linux.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import heartbeat4j.linux.process.RespawnRule.Verdict;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests what happens when a respawn or failfast program exits. */
class RespawnRuleTest {
  private static final Verdict AT_ONCE = new Verdict.Restart(Duration.ZERO);
  private static final Verdict AFTER_A_SECOND = new Verdict.Restart(Duration.ofSeconds(1));
  private static final Duration SHORT = Duration.ofSeconds(29);
  private static final Duration LONG = Duration.ofSeconds(30);

  private final RespawnRule rule = new RespawnRule(false);

  @Test
  void firstQuickExitRestartsImmediatelyAndLaterOnesAfterASecond() {
    assertEquals(AT_ONCE, rule.onExit(1, SHORT));
    assertEquals(AFTER_A_SECOND, rule.onExit(0, SHORT));
    assertEquals(AFTER_A_SECOND, rule.onExit(137, SHORT));
  }

  @Test
  void givesUpAfterMoreThanTenConsecutiveQuickExits() {
    for (int i = 0; i < 10; i++) {
      assertInstanceOf(Verdict.Restart.class, rule.onExit(1, SHORT));
    }
    assertInstanceOf(Verdict.GiveUp.class, rule.onExit(1, SHORT));
  }

  @Test
  void longRunResetsTheCountOfQuickExits() {
    for (int i = 0; i < 10; i++) {
      rule.onExit(1, SHORT);
    }
    assertEquals(AT_ONCE, rule.onExit(1, LONG));
    assertEquals(AT_ONCE, rule.onExit(1, SHORT));
  }

  @Test
  void exitCode100PreventsARestart() {
    assertEquals(new Verdict.Done(), rule.onExit(100, SHORT));
  }

  @Test
  void failureOfAFailfastProgramCausesAReboot() {
    assertEquals(new Verdict.Reboot(), new RespawnRule(true).onExit(1, LONG));
    assertEquals(new Verdict.Reboot(), new RespawnRule(true).onExit(137, LONG));
    assertEquals(AT_ONCE, new RespawnRule(true).onExit(0, LONG));
  }
}
