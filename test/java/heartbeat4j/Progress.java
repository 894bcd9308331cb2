package heartbeat4j;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/** Prints how many test methods have finished, at most twice a minute. */
public final class Progress implements TestExecutionListener {
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  private final Set<TestIdentifier> pending = new HashSet<>();
  private int total;
  private int failures;
  private long startNanos;
  private long printedNanos;

  @Override
  public synchronized void testPlanExecutionStarted(TestPlan plan) {
    pending.clear();
    plan.getRoots().stream()
        .flatMap(root -> plan.getDescendants(root).stream())
        .filter(test -> test.getSource().orElse(null) instanceof MethodSource)
        .forEach(pending::add);
    total = pending.size();
    failures = 0;
    startNanos = System.nanoTime();
    printedNanos = startNanos;
  }

  @Override
  public synchronized void executionSkipped(TestIdentifier test, String reason) {
    // The methods of a skipped class get no event of their own.
    pending.removeIf(it -> it.getUniqueIdObject().hasPrefix(test.getUniqueIdObject()));
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    pending.remove(test);
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      failures++;
    }
    long now = System.nanoTime();
    if (now - printedNanos >= INTERVAL.toNanos()) {
      printedNanos = now;
      Duration elapsed = Duration.ofNanos(now - startNanos);
      System.out.printf(
          "progress: %d of %d test methods after %d:%02d, %d failed%n",
          total - pending.size(), total, elapsed.toMinutes(), elapsed.toSecondsPart(), failures);
    }
  }
}
