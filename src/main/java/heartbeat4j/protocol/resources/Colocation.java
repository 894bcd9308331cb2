package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The groups that are owned separately but fail over together: those with the same order of nodes.
 * A failure of one makes the node unhealthy for all, so placement chooses the same node for each.
 */
final class Colocation {
  static final Colocation NONE = new Colocation(new TreeMap<>());

  private final Map<GroupName, List<GroupName>> sets;

  private Colocation(Map<GroupName, List<GroupName>> sets) {
    this.sets = sets;
  }

  static Colocation of(Policy policy) {
    if (policy.movesWholeResourceSets()
        || policy.moves() == GroupMoves.ALONE
        || GroupMoves.haveOnlyAddresses(policy.groups())) {
      return NONE;
    }
    Map<GroupName, List<GroupName>> sets = new TreeMap<>();
    Map<List<NodeName>, List<GroupName>> byOrder = new LinkedHashMap<>();
    for (Group group : policy.groups()) {
      List<GroupName> set =
          byOrder.computeIfAbsent(policy.allowedOwners(group), _ -> new ArrayList<>());
      set.add(group.name());
      sets.put(group.name(), set);
    }
    sets.values().removeIf(set -> set.size() == 1);
    return new Colocation(sets);
  }

  boolean isColocated(GroupName group) {
    return sets.containsKey(group);
  }

  /** Maps each group in a set with a failure to the first failed group of that set. */
  Map<GroupName, GroupName> failureCauseByGroup(Collection<GroupName> failed) {
    Map<GroupName, GroupName> causes = new TreeMap<>();
    for (GroupName cause : failed) {
      if (!causes.containsKey(cause)) {
        sets.getOrDefault(cause, List.of()).forEach(group -> causes.put(group, cause));
      }
    }
    return causes;
  }
}
