package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A set of groups that have one owner and move together: a single group, groups that share a
 * resource, or, in a pair, all groups that prefer the same node. Each node of a pair has a bundle
 * even without a line in haresources, because {@code cl_status rscstatus} still reports who holds
 * its resource set.
 *
 * @param parts its names in heartbeats; several if {@link Bundles} has merged it
 * @param order the allowed owners, highest priority first
 * @param spreadIndex present if all nodes but the first have equal priority: the bundle's index
 *     among those of its preferred node, used to spread them over the other nodes
 */
public record Bundle(
    List<GroupName> parts, List<NodeName> order, OptionalInt spreadIndex, List<Group> groups) {
  /** Prefixes the name of a node whose groups move together; no resource name starts with it. */
  private static final String NODE_SET_PREFIX = "@";

  /** Prefixes the name of a node that has no groups, if groups move individually. */
  private static final String EMPTY_SET_PREFIX = "+";

  public Bundle {
    parts = List.copyOf(parts);
    order = List.copyOf(order);
    groups = List.copyOf(groups);
  }

  /** Builds the bundles for these haresources lines, in file order. */
  public static List<Bundle> of(Policy policy, List<Group> lines) {
    Map<GroupName, List<Group>> byName = new LinkedHashMap<>();
    lines.forEach(
        it -> byName.computeIfAbsent(advertisedNameOf(policy, it), _ -> new ArrayList<>()).add(it));
    Map<GroupName, OptionalInt> spreadIndexes = spreadIndexes(policy, lines);
    List<Bundle> bundles = new ArrayList<>();
    byName.forEach((name, groups) ->
        bundles.add(
            new Bundle(
                List.of(name),
                ownerOrder(policy, groups),
                spreadIndexes.getOrDefault(name, OptionalInt.empty()),
                groups)));
    for (NodeName node : policy.nodes()) {
      if (policy.nodes().size() == 2
          && lines.stream().noneMatch(it -> it.preferredNode().equals(node))) {
        GroupName name =
            new GroupName(
                (policy.movesWholeResourceSets() ? NODE_SET_PREFIX : EMPTY_SET_PREFIX) + node);
        bundles.add(
            new Bundle(
                List.of(name), ownerOrderInPair(policy, node), OptionalInt.empty(), List.of()));
      }
    }
    return bundles;
  }

  /** Lines of different nodes share a bundle name if they begin with the same address. */
  private static List<NodeName> ownerOrder(Policy policy, List<Group> lines) {
    Group firstLine = Collections.min(lines, Comparator.comparing(Group::preferredNode));
    return policy.movesWholeResourceSets()
        ? ownerOrderInPair(policy, firstLine.preferredNode())
        : policy.allowedOwners(firstLine);
  }

  /** Merges bundles regardless of line order. Nodes that may run every line are preferred. */
  static Bundle merge(List<Bundle> unsorted) {
    List<Bundle> all =
        unsorted.stream()
            .sorted(Comparator.comparing(Bundle::preferredNode).thenComparing(Bundle::name))
            .toList();
    Comparator<NodeName> byLinesExcluded =
        Comparator.comparingLong(
            node -> all.stream().filter(it -> !it.order.contains(node)).count());
    // A spread bundle fails back to one node only, so lines of several nodes are not spread.
    NodeName preferred = all.getFirst().preferredNode();
    boolean spread =
        all.stream()
            .allMatch(it -> it.spreadIndex.isPresent() && it.preferredNode().equals(preferred));
    return new Bundle(
        all.stream().map(Bundle::name).toList(),
        all.stream().flatMap(it -> it.order.stream()).distinct().sorted(byLinesExcluded).toList(),
        spread ? all.getFirst().spreadIndex : OptionalInt.empty(),
        all.stream().flatMap(it -> it.groups.stream()).toList());
  }

  public GroupName name() {
    return parts.getFirst();
  }

  /** A name that both nodes derive even if their lines differ, such as in interface names. */
  private static GroupName advertisedNameOf(Policy policy, Group group) {
    if (policy.nodes().size() > 2) {
      return group.name();
    }
    if (policy.movesWholeResourceSets()) {
      return new GroupName(NODE_SET_PREFIX + group.preferredNode());
    }
    return group.nameInPair();
  }

  private static List<NodeName> ownerOrderInPair(Policy policy, NodeName preferred) {
    return policy.nodes().getFirst().equals(preferred) ? policy.nodes() : policy.nodes().reversed();
  }

  /** Numbers the lines by name, because the nodes' files may order them differently. */
  private static Map<GroupName, OptionalInt> spreadIndexes(Policy policy, List<Group> lines) {
    Map<GroupName, OptionalInt> spreadIndexes = new TreeMap<>();
    if (policy.nodes().size() > 2 && policy.moves() == GroupMoves.ALONE) {
      Map<NodeName, Integer> counts = new TreeMap<>();
      for (Group line : lines.stream().sorted(Comparator.comparing(Group::name)).toList()) {
        if (line.order().size() == 1) {
          spreadIndexes.put(
              line.name(), OptionalInt.of(counts.merge(line.preferredNode(), 1, Integer::sum) - 1));
        }
      }
    }
    return spreadIndexes;
  }

  /** Whether a peer that reports this bundle name moves groups the way this policy does. */
  public static boolean nameMatchesMoveMode(Policy policy, GroupName name) {
    return name.text().startsWith(NODE_SET_PREFIX) == policy.movesWholeResourceSets();
  }

  /** Whether this bundle holds all groups of a node, even those that share no resource. */
  public boolean isWholeResourceSet() {
    return name().text().startsWith(NODE_SET_PREFIX);
  }

  /**
   * Whether the group's own line forbids the node, although another line of this bundle may let the
   * node own the bundle.
   */
  public boolean isNodeExcludedFromGroup(NodeName node, GroupName group) {
    return parts.size() > 1
        && groups.stream()
            .filter(it -> it.order().size() > 1 && it.name().equals(group))
            .anyMatch(it -> !it.order().contains(node));
  }

  public NodeName preferredNode() {
    return order.getFirst();
  }

  /** The owner priority when the groups of a failed node are spread over the other nodes. */
  public List<NodeName> loadSpreadOwnerOrder() {
    if (spreadIndex.isEmpty()) {
      return order;
    }
    List<NodeName> spread = new ArrayList<>(order);
    Collections.rotate(spread.subList(1, spread.size()), -spreadIndex.getAsInt());
    return spread;
  }

  Bundle withoutGroups(Predicate<GroupName> removed) {
    return new Bundle(
        parts, order, spreadIndex, groups.stream().filter(it -> !removed.test(it.name())).toList());
  }

  public boolean isEmpty() {
    return groups.isEmpty();
  }

  public List<GroupName> groupNames() {
    return groups.stream().map(Group::name).toList();
  }

  boolean allGroupsMatch(Predicate<GroupName> filter) {
    return !anyGroupMatches(filter.negate());
  }

  public boolean anyGroupMatches(Predicate<GroupName> filter) {
    for (Group group : groups) {
      if (filter.test(group.name())) {
        return true;
      }
    }
    return false;
  }

  /** Names the groups in a message, as the object of a sentence. */
  @Override
  public String toString() {
    return groups.size() == 1
        ? "resource group " + groups.getFirst().name()
        : "the resource groups " + describeGroups();
  }

  /** Names the groups in a message, as the subject and verb of a sentence. */
  public String asSubjectAndVerb() {
    return groups.size() == 1
        ? "Group %s is".formatted(groups.getFirst().name())
        : "The groups %s are".formatted(describeGroups());
  }

  private String describeGroups() {
    return parts.size() == 1
        ? "of " + preferredNode()
        : String.join(", ", groupNames().stream().map(GroupName::text).toList());
  }
}
