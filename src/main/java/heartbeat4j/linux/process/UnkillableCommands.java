package heartbeat4j.linux.process;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks commands that survive SIGKILL, as on a dead disk, where every further run would hang too.
 */
final class UnkillableCommands {
  // At most one entry for each resource and each ha.cf command.
  private final Map<String, List<Long>> groups = new ConcurrentHashMap<>();

  void recordSurvivors(String command, List<Long> survivors) {
    if (!survivors.isEmpty()) {
      groups.put(command, List.copyOf(survivors));
    }
  }

  /** Returns the reason not to run the command while its previous run still exists. */
  Optional<String> runRefusalReason(String command) {
    for (long group : groups.getOrDefault(command, List.of())) {
      if (ProcessGroup.isAlive(group)) {
        return Optional.of(
            "not run: the previous run (pid %d) survived SIGKILL (check ps for".formatted(group)
                + " state D, I/O wait)");
      }
    }
    groups.remove(command);
    return Optional.empty();
  }
}
