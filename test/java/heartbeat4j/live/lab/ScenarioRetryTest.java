package heartbeat4j.live.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import heartbeat4j.NestedLauncher;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Every lab test is repeated after Heartbeat 3 has lost a message, and for no other reason. */
class ScenarioRetryTest {
  @BeforeEach
  void begin() {
    new Safety().beginAttempt();
  }

  @Test
  void plainAndParameterizedTestsPassOnALaterAttempt() {
    TestExecutionSummary summary = execute(LosesOneMessage.class);

    assertEquals(List.of(), failures(summary));
    assertEquals(3, summary.getTestsSucceededCount());
  }

  @Test
  void theFourthLostMessageFailsTheTest() {
    assertEquals(List.of(lostIn(4).getMessage()), failures(execute(LosesEveryMessage.class)));
  }

  @Test
  void anotherFailureIsNotRetried() {
    assertEquals(List.of("attempt 1"), failures(execute(FailsAnAssertion.class)));
  }

  private static List<String> failures(TestExecutionSummary summary) {
    return summary.getFailures().stream().map(it -> it.getException().getMessage()).toList();
  }

  private static TestExecutionSummary execute(Class<?> tests) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    // These classes build no lab, so they need neither root nor programs.
    NestedLauncher.execute(
        tests,
        listener,
        Map.of("junit.jupiter.conditions.deactivate", LabCondition.class.getName()));
    return listener.getSummary();
  }

  private static AssertionError lostIn(int attempt) {
    return new ScenarioRetry.LostScriptMessage("the takeover", "attempt " + attempt);
  }

  /** Maven does not run static nested classes by itself. */
  @LabTest
  static class LosesOneMessage {
    private int attempts;

    @Test
    void plain() {
      attempts++;
      if (attempts == 1) {
        throw lostIn(attempts);
      }
      assertEquals(2, attempts);
    }

    @ParameterizedTest
    @Pairs({Pair.HEARTBEAT3_PRIMARY, Pair.BOTH_HEARTBEAT3})
    void parameterized(Pair pair) {
      plain();
      assertEquals(Program.HEARTBEAT3, pair.of(0));
    }
  }

  @LabTest
  static class LosesEveryMessage {
    private int attempts;

    @Test
    void plain() {
      attempts++;
      throw lostIn(attempts);
    }
  }

  @LabTest
  static class FailsAnAssertion {
    private int attempts;

    @Test
    void plain() {
      attempts++;
      fail("attempt " + attempts);
    }
  }
}
