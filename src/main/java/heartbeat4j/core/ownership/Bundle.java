package heartbeat4j.core.ownership;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.AddressArgument;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;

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
 * Groups that are owned by one node and move as one: a single group, several that share a resource,
 * or between two nodes all that are at home on the same one. Each of two nodes has one even without
 * a line in haresources, for {@code cl_status rscstatus} tells who holds that side all the same.
 *
 * @param parts its names in heartbeats; several if {@link Bundles} has merged it
 * @param order the nodes that may own it, best first
 * @param turn present where all nodes but the first are as good as each other: so many groups of
 *     its node come before it when those are dealt out
 */
record Bundle(List<GroupName> parts, List<NodeName> order, OptionalInt turn, List<Group> groups) {
    /** Before the name of a node whose groups move together; no resource is called so. */
    private static final String SIDE = "@";

    /** Before the name of a node without any, where groups move alone. */
    private static final String EMPTY_SIDE = "+";

    Bundle {
        parts = List.copyOf(parts);
        order = List.copyOf(order);
        groups = List.copyOf(groups);
    }

    /** These lines of haresources, in their order. */
    static List<Bundle> of(Policy policy, List<Group> lines) {
        Map<GroupName, List<Group>> byName = new LinkedHashMap<>();
        lines.forEach(
                it -> byName.computeIfAbsent(partName(policy, it), _ -> new ArrayList<>()).add(it));
        Map<GroupName, OptionalInt> turns = turns(policy, lines);
        List<Bundle> bundles = new ArrayList<>();
        byName.forEach(
                (name, groups) ->
                        bundles.add(
                                new Bundle(
                                        List.of(name),
                                        order(policy, groups),
                                        turns.getOrDefault(name, OptionalInt.empty()),
                                        groups)));
        for (NodeName node : policy.nodes()) {
            if (policy.nodes().size() == 2
                    && lines.stream().noneMatch(it -> it.preferred().equals(node))) {
                GroupName name = new GroupName((policy.pair() ? SIDE : EMPTY_SIDE) + node);
                bundles.add(
                        new Bundle(
                                List.of(name), side(policy, node), OptionalInt.empty(), List.of()));
            }
        }
        return bundles;
    }

    /** Lines of both nodes have one name if they begin with the same address. */
    private static List<NodeName> order(Policy policy, List<Group> lines) {
        Group leader = Collections.min(lines, Comparator.comparing(Group::preferred));
        return policy.pair() ? side(policy, leader.preferred()) : policy.candidates(leader);
    }

    /** Independent of the order of lines. Nodes that may run every line are preferred. */
    static Bundle merge(List<Bundle> unsorted) {
        List<Bundle> all =
                unsorted.stream()
                        .sorted(Comparator.comparing(Bundle::home).thenComparing(Bundle::name))
                        .toList();
        Comparator<NodeName> byLinesExcluded =
                Comparator.comparingLong(
                        node -> all.stream().filter(it -> !it.order.contains(node)).count());
        // A spread bundle fails back to one node only, so lines of several nodes are not spread.
        NodeName home = all.getFirst().home();
        boolean spread = all.stream().allMatch(it -> it.turn.isPresent() && it.home().equals(home));
        return new Bundle(
                all.stream().map(Bundle::name).toList(),
                all.stream()
                        .flatMap(it -> it.order.stream())
                        .distinct()
                        .sorted(byLinesExcluded)
                        .toList(),
                spread ? all.getFirst().turn : OptionalInt.empty(),
                all.stream().flatMap(it -> it.groups.stream()).toList());
    }

    GroupName name() {
        return parts.getFirst();
    }

    /** The files of two nodes may write a line differently, as for cards of different names. */
    private static GroupName partName(Policy policy, Group group) {
        if (policy.nodes().size() > 2) {
            return group.name();
        }
        if (policy.pair()) {
            return new GroupName(SIDE + group.preferred());
        }
        Resource reports =
                group.resources().stream()
                        .filter(it -> AddressArgument.of(it).isPresent())
                        .findFirst()
                        .orElse(group.resources().getFirst());
        return new GroupName(reports.key().what());
    }

    private static List<NodeName> side(Policy policy, NodeName home) {
        return policy.nodes().getFirst().equals(home) ? policy.nodes() : policy.nodes().reversed();
    }

    /** By name, since the files of the nodes may have their lines in different orders. */
    private static Map<GroupName, OptionalInt> turns(Policy policy, List<Group> lines) {
        Map<GroupName, OptionalInt> turns = new TreeMap<>();
        if (policy.nodes().size() > 2 && policy.moves() == GroupMoves.ALONE) {
            Map<NodeName, Integer> counts = new TreeMap<>();
            for (Group line : lines.stream().sorted(Comparator.comparing(Group::name)).toList()) {
                if (line.order().size() == 1) {
                    turns.put(
                            line.name(),
                            OptionalInt.of(counts.merge(line.preferred(), 1, Integer::sum) - 1));
                }
            }
        }
        return turns;
    }

    /** Whether a node that says this moves its groups as those of this policy do. */
    static boolean called(Policy policy, GroupName name) {
        return name.text().startsWith(SIDE) == policy.pair();
    }

    /** It holds all groups of a node, whether they share anything or not. */
    boolean wholeSide() {
        return name().text().startsWith(SIDE);
    }

    /** The node may own the bundle for another line, but this group's line does not list it. */
    boolean excludes(NodeName node, GroupName group) {
        return parts.size() > 1
                && groups.stream()
                        .filter(it -> it.order().size() > 1 && it.name().equals(group))
                        .anyMatch(it -> !it.order().contains(node));
    }

    NodeName home() {
        return order.getFirst();
    }

    /** Its order where the groups of a node are spread over the others. */
    List<NodeName> spread() {
        if (turn.isEmpty()) {
            return order;
        }
        List<NodeName> spread = new ArrayList<>(order);
        Collections.rotate(spread.subList(1, spread.size()), -turn.getAsInt());
        return spread;
    }

    Bundle without(Predicate<GroupName> gone) {
        return new Bundle(
                parts, order, turn, groups.stream().filter(it -> !gone.test(it.name())).toList());
    }

    boolean empty() {
        return groups.isEmpty();
    }

    List<GroupName> names() {
        return groups.stream().map(Group::name).toList();
    }

    boolean all(Predicate<GroupName> rule) {
        return !any(rule.negate());
    }

    boolean any(Predicate<GroupName> rule) {
        for (Group group : groups) {
            if (rule.test(group.name())) {
                return true;
            }
        }
        return false;
    }

    /** For operators: as the object of a sentence. */
    @Override
    public String toString() {
        return groups.size() == 1
                ? "resource group " + groups.getFirst().name()
                : "the resource groups " + members();
    }

    /** For operators: the begin of a sentence. */
    String are() {
        return groups.size() == 1
                ? "Group %s is".formatted(groups.getFirst().name())
                : "The groups %s are".formatted(members());
    }

    private String members() {
        return parts.size() == 1
                ? "of " + home()
                : String.join(", ", names().stream().map(GroupName::text).toList());
    }
}
