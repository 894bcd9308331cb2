package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Makes lines that move together start their services and disks in the order of haresources.
 * Heartbeat 3 starts one line after the other, so its files may have a disk in one line, and the
 * service that needs it in a later one.
 */
final class LineOrder {
  private final Map<GroupName, GroupRunner> runners;

  /** For each order of nodes, its lines up to the last one that has a service or disk. */
  private final List<List<GroupName>> sequences = new ArrayList<>();

  LineOrder(Map<GroupName, GroupRunner> runners) {
    this.runners = runners;
  }

  void onPolicyChanged(Policy policy) {
    Map<List<NodeName>, List<GroupName>> byOwners = new LinkedHashMap<>();
    for (Group line : policy.groups().reversed()) {
      List<GroupName> sequence =
          byOwners.computeIfAbsent(policy.allowedOwners(line), _ -> new ArrayList<>());
      if (!sequence.isEmpty()
          || line.resources().stream().anyMatch(ResourceIdentity::isDependency)) {
        sequence.addFirst(line.name());
      }
    }
    sequences.clear();
    byOwners.values().stream().filter(it -> it.size() > 1).forEach(sequences::add);
    runners.values().forEach(it -> it.starts().setAwaitedLine(Optional.empty()));
  }

  /**
   * Gives each group the first earlier line that has yet to start here.
   *
   * @param expected whether this node owns a group or may acquire it, and is to start it then
   */
  void update(GroupMoves moves, Predicate<GroupName> expected) {
    for (List<GroupName> sequence : sequences) {
      Optional<GroupName> awaited = Optional.empty();
      for (GroupName name : sequence) {
        GroupRunner runner = runners.get(name);
        runner.starts().setAwaitedLine(awaited);
        if (awaited.isEmpty()
            && moves != GroupMoves.ALONE
            && runner.hasYetToStart()
            && expected.test(name)) {
          awaited = Optional.of(name);
        }
      }
    }
  }
}
