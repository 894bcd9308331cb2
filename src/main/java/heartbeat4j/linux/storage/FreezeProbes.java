package heartbeat4j.linux.storage;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.HelperProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tests whether a mounted file system is frozen, which the kernel does not report. The removal of a
 * directory that does not exist changes nothing, but waits for the thaw like any write. A process
 * makes that call, because it cannot be interrupted.
 */
public final class FreezeProbes {
  private static final String MISSING_DIRECTORY = "/.heartbeat-freeze-probe";

  /** The last probe of each mount point. No further one starts while it is blocked. */
  private final Map<String, Process> probes = new HashMap<>();

  /** Whether writes are still blocked after the wait; false if no probe can be started. */
  public boolean blocksWrites(String directory, Duration wait) throws InterruptedException {
    try {
      return !currentProbe(directory).waitFor(wait);
    } catch (IOException _) {
      return false;
    }
  }

  private synchronized Process currentProbe(String directory) throws IOException {
    probes.values().removeIf(it -> !it.isAlive());
    if (!probes.containsKey(directory)) {
      List<String> command = ByteText.toCommand(List.of("rmdir", directory + MISSING_DIRECTORY));
      probes.put(directory, HelperProcess.of(command).withoutOutput().start());
    }
    return probes.get(directory);
  }

  /** Whether an earlier probe is still blocked. */
  public synchronized boolean isAnyBlocked() {
    return probes.values().stream().anyMatch(Process::isAlive);
  }
}
