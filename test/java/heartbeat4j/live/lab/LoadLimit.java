package heartbeat4j.live.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Delays the start of a live test while the CPUs are overloaded. Another test would not shorten the
 * run then, but would slow every daemon towards its timeouts. JUnit loads it as a service.
 */
public final class LoadLimit implements BeforeEachCallback, AfterEachCallback {
  /** This many tests may run at any load, which other programs may cause. */
  static final int TESTS_MIN = 4;

  /**
   * Runnable threads per CPU; enough to keep the CPUs busy while some tests wait. More would waste
   * CPU time, because the daemons of a delayed test keep exchanging heartbeats.
   */
  static final int LOAD_MAX = 2;

  private static final int SAMPLES = 8;
  private static final int SAMPLE_GAP_MILLIS = 100;

  @FunctionalInterface
  interface Load {
    /** Takes a moment, and returns the mean number of runnable threads per CPU. */
    double measure() throws IOException, InterruptedException;
  }

  private final Load load;
  private final Set<String> running = ConcurrentHashMap.newKeySet();

  public LoadLimit() {
    this(LoadLimit::runnableThreadsPerCpu);
  }

  LoadLimit(Load load) {
    this.load = load;
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException, InterruptedException {
    if (LiveTestPolicy.isLive(context.getRequiredTestClass())) {
      admit(context.getUniqueId());
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    onTestEnded(context.getUniqueId());
  }

  /** One test at a time, so that each measurement includes the test admitted before. */
  synchronized void admit(String test) throws IOException, InterruptedException {
    while (running.size() >= TESTS_MIN) {
      if (load.measure() <= LOAD_MAX) {
        break;
      }
    }
    running.add(test);
  }

  void onTestEnded(String test) {
    running.remove(test);
  }

  /** The kernel's load averages follow too slowly, so this samples its current count. */
  private static double runnableThreadsPerCpu() throws IOException, InterruptedException {
    double sum = 0;
    for (int i = 0; i < SAMPLES; i++) {
      Thread.sleep(SAMPLE_GAP_MILLIS);
      // The fourth field is RUNNABLE/ALL, and includes this thread.
      String runnable = Files.readString(Path.of("/proc/loadavg")).split("[ /]", -1)[3];
      sum += Integer.parseInt(runnable) - 1;
    }
    return sum / SAMPLES / Runtime.getRuntime().availableProcessors();
  }
}
