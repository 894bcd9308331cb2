package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** The live nodes, this one included, that have missed a change that {@code ha apply} has made. */
public record OutdatedNodes(SortedMap<NodeName, Entry> nodes) {
  public static final OutdatedNodes NONE = new OutdatedNodes(Collections.emptySortedMap());

  /** How many groups a message names; the rest are counted. */
  private static final int NAMED_MAX = 3;

  /**
   * One outdated node.
   *
   * @param newer a node that has the change
   * @param barred the groups that the outdated node may not take
   */
  public record Entry(NodeName newer, SortedSet<GroupName> barred) {}

  public boolean contains(NodeName node) {
    return nodes.containsKey(node);
  }

  /** Whether the node is outdated, and may not take the group for that reason. */
  public boolean bars(NodeName node, GroupName group) {
    return contains(node) && nodes.get(node).barred().contains(group);
  }

  /** Adds the groups that the node may not take, which count as if a required check failed. */
  public HealthPenalty restrict(NodeName node, HealthPenalty penalty) {
    if (!contains(node) || nodes.get(node).barred().isEmpty()) {
      return penalty;
    }
    SortedMap<GroupName, Integer> named = new TreeMap<>(penalty.named());
    nodes.get(node).barred().forEach(group -> named.put(group, HealthPenalty.BARRED));
    return named.size() > HealthPenalty.NAMED_MAX
        ? new HealthPenalty(HealthPenalty.BARRED, Collections.emptySortedMap())
        : new HealthPenalty(penalty.others(), named);
  }

  /** A sentence without a full stop; empty unless the node is outdated. */
  public Optional<String> describe(NodeName node) {
    return Optional.ofNullable(nodes.get(node))
        .map(entry ->
            "node %s is outdated: it has missed a change that was applied on %s%s"
                .formatted(node, entry.newer(), describeBarred(entry.barred())));
  }

  private static String describeBarred(SortedSet<GroupName> groups) {
    List<String> names =
        new ArrayList<>(groups.stream().limit(NAMED_MAX).map(GroupName::text).toList());
    if (groups.size() > NAMED_MAX) {
      names.add("%d more".formatted(groups.size() - NAMED_MAX));
    }
    return names.isEmpty() ? "" : ", and cannot take " + String.join(", ", names);
  }
}
