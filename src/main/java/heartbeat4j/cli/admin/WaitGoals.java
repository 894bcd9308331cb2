package heartbeat4j.cli.admin;

import heartbeat4j.control.status.NodeStatus;
import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.control.status.StatusDocument.GroupView;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What {@code --wait} waits for, for each command. */
public final class WaitGoals {
    private WaitGoals() {}

    /** The cluster state that a command should bring about. */
    @FunctionalInterface
    public interface Goal {
        /** A group that is not in the requested state; empty when the goal is reached. */
        Optional<GroupView> missed(StatusDocument status);
    }

    static final Goal NONE = _ -> Optional.empty();

    /** The nodes on which the group has completely started. */
    static List<String> runsOn(StatusDocument status, GroupView group) {
        return status.owners(group).stream()
                .filter(node -> status.admin().transition(group.name(), node).isEmpty())
                .filter(node -> !dead(status, node))
                .toList();
    }

    /** Dead owners that have not been fenced or timed out yet. */
    static List<String> silentOwners(StatusDocument status, GroupView group) {
        return group.standing().stream()
                .flatMap(it -> it.owners().stream())
                .filter(node -> dead(status, node))
                .toList();
    }

    private static boolean dead(StatusDocument status, String node) {
        return status.node(node).filter(it -> it.state().is(NodeStatus.DEAD)).isPresent();
    }

    /** Each of these groups is disabled, or runs on one node that satisfies the rule. */
    public static Goal runOn(List<String> groups, Predicate<String> node) {
        return status ->
                status.groups().stream()
                        .filter(it -> groups.contains(it.name()) && !status.disabled(it))
                        .filter(it -> !isOneOf(runsOn(status, it), node))
                        .findFirst();
    }

    private static boolean isOneOf(List<String> nodes, Predicate<String> rule) {
        return nodes.size() == 1 && rule.test(nodes.getFirst());
    }

    static Goal stopped(List<String> groups) {
        return status ->
                status.groups().stream()
                        .filter(it -> groups.contains(it.name()))
                        .filter(
                                it ->
                                        !status.disabled(it)
                                                || inTransition(status, it)
                                                || !silentOwners(status, it).isEmpty())
                        .findFirst();
    }

    private static boolean inTransition(StatusDocument status, GroupView group) {
        return status.admin().transitions().stream()
                .anyMatch(it -> it.group().equals(group.name()));
    }

    /** The one group that an operator has named; none if the daemon will refuse the name. */
    static List<String> named(StatusDocument status, String name) {
        return status.group(name).map(GroupView::name).stream().toList();
    }

    public static List<String> where(StatusDocument status, Predicate<GroupView> rule) {
        return status.groups().stream().filter(rule).map(GroupView::name).toList();
    }
}
