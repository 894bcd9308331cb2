package heartbeat4j.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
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
    LauncherConfig config =
        LauncherConfig.builder()
            .enableTestExecutionListenerAutoRegistration(false)
            .enableLauncherSessionListenerAutoRegistration(false)
            .addTestExecutionListeners(listener)
            .build();
    LauncherFactory.create(config)
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .enableImplicitConfigurationParameters(false)
                // These classes build no lab, so they need neither root nor programs.
                .configurationParameter(
                    "junit.jupiter.conditions.deactivate", LabCondition.class.getName())
                .selectors(selectClass(tests))
                .filters(EngineFilter.includeEngines("junit-jupiter"))
                .build());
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
    @Pairs({Pair.CJ, Pair.CC})
    void parameterized(Pair pair) {
      plain();
      assertEquals(Program.C, pair.of(0));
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
