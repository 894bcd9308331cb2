package heartbeat4j.host;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers commands that the kernel holds even after a KILL: on a dead disk each further run of
 * the same would hang too, and nothing could end them.
 */
final class Undying {
    // One entry for each resource and each command of ha.cf at most.
    private final Map<String, Long> groups = new ConcurrentHashMap<>();

    void remember(String command, long group) {
        groups.put(command, group);
    }

    /** Why that command is not run now, while its last run is still there. */
    Optional<String> against(String command) {
        Long group = groups.get(command);
        if (group == null) {
            return Optional.empty();
        }
        if (ProcessGroup.lives(group)) {
            return Optional.of(
                    "not run: the last run (pid %d) was killed and does not die (see its state in"
                                    .formatted(group)
                            + " ps: D = disk wait)");
        }
        groups.remove(command);
        return Optional.empty();
    }
}
