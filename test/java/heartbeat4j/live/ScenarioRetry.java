package heartbeat4j.live;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Retries a scenario on a new cluster, a few times, after a known defect of Heartbeat 3.0.6 (C).
 * When two of its scripts write to its FIFO at the same time, their messages are corrupted, and a
 * group may stay down or the node in transition forever. A {@link Safety} violation is never
 * retried.
 */
final class ScenarioRetry {
  private static final int ATTEMPTS_MAX = 4;

  private ScenarioRetry() {}

  interface Fixture extends AutoCloseable {
    @Override
    void close();
  }

  /** An expected state was not reached after C lost a message of its own scripts. */
  static final class LostScriptMessage extends AssertionError {
    private static final long serialVersionUID = 1L;

    LostScriptMessage(String fact, String diagnostics) {
      super("C lost a message of its own scripts; never came: " + fact + "\n" + diagnostics);
    }
  }

  static <L extends Fixture> void run(Supplier<L> factory, Consumer<L> scenario) {
    for (int attempt = 1; ; attempt++) {
      try (L fixture = factory.get()) {
        scenario.accept(fixture);
        return;
      } catch (LostScriptMessage lost) {
        if (attempt == ATTEMPTS_MAX) {
          throw lost;
        }
        Safety.current().beginAttempt();
      }
    }
  }
}
