package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.Status.GroupState;
import java.util.Map;
import java.util.TreeMap;

/**
 * Restarts a failed resource that several groups use. Each of them stops the resources to its
 * right, the last one stops the resource itself, and none starts anything until then.
 */
final class SharedRestarts {
  private final Map<GroupName, GroupRunner> runners;

  /** The leftmost failed resource of each group that has yet to stop it. */
  private final Map<GroupName, Resource> pending = new TreeMap<>();

  SharedRestarts(Map<GroupName, GroupRunner> runners) {
    this.runners = runners;
  }

  void request(GroupName group, Resource resource) {
    runners.get(group).group().resources().stream()
        .filter(it -> it.isSameAs(resource) || it.equals(pending.get(group)))
        .findFirst()
        .ifPresent(it -> pending.put(group, it));
  }

  void cancel(GroupName group) {
    pending.remove(group);
  }

  /** The group's stop of the resource has ended, or was left to another group. */
  void onStopEnded(GroupName group, Resource resource) {
    pending.remove(group, resource);
  }

  /** Whether a resource of the group waits for its restart. */
  boolean holdsBack(GroupRunner runner) {
    return !pending.isEmpty()
        && !runner.waitsForRetry()
        && pending.values().stream().anyMatch(it -> GroupLine.contains(runner.group(), it));
  }

  /** Begins the stops of the groups that are idle. */
  void evaluate() {
    if (!pending.isEmpty()) {
      pending.entrySet().removeIf(it -> !canStop(runners.get(it.getKey()), it.getValue()));
      // A stop may request the restart of further groups, which the next evaluation begins.
      new TreeMap<>(pending).forEach((name, resource) -> runners.get(name).restartIfIdle(resource));
    }
  }

  private static boolean canStop(GroupRunner runner, Resource resource) {
    return runner != null
        && runner.mayBeRunning()
        && runner.state() != GroupState.BLOCKED
        && runner.group().resources().contains(resource);
  }
}
