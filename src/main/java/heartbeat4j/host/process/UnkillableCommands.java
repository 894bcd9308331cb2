package heartbeat4j.host.process;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks commands that survive SIGKILL, as on a dead disk, where every further run would hang too.
 */
final class UnkillableCommands {
    // One entry for each resource and each command of ha.cf at most.
    private final Map<String, List<Long>> groups = new ConcurrentHashMap<>();

    void remember(String command, List<Long> survivors) {
        if (!survivors.isEmpty()) {
            groups.put(command, List.copyOf(survivors));
        }
    }

    /** Why that command is not run now, while its last run is still there. */
    Optional<String> against(String command) {
        for (long group : groups.getOrDefault(command, List.of())) {
            if (ProcessGroup.lives(group)) {
                return Optional.of(
                        "not run: the last run (pid %d) was killed and does not die (see its"
                                        .formatted(group)
                                + " state in ps: D = disk wait)");
            }
        }
        groups.remove(command);
        return Optional.empty();
    }
}
