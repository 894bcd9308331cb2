package heartbeat4j.control.status;

import heartbeat4j.control.status.StatusDocument.GroupView;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A group's state in the cluster, as opposed to its state on this node.
 *
 * @param state unknown if its owner is dead, or before the initial probe
 * @param nodes where it is in that state; empty if it is stopped or disabled
 */
public record GroupSummary(GroupView group, OpenEnum<GroupStatus> state, List<String> nodes) {
    /** The states that a group can have on a node that does not own it, most important first. */
    private static final List<GroupStatus> WITHOUT_OWNER =
            List.of(
                    GroupStatus.BLOCKED,
                    GroupStatus.STARTING,
                    GroupStatus.STOPPING,
                    GroupStatus.FAILED);

    public GroupSummary {
        nodes = List.copyOf(nodes);
    }

    private GroupSummary(GroupView group, GroupStatus state, List<String> nodes) {
        this(group, OpenEnum.of(state), nodes);
    }

    /** One for each group of a daemon's status, in haresources order. */
    public static List<GroupSummary> of(StatusDocument document) {
        Map<String, List<AdminView.Transition>> transitions =
                document.admin().transitions().stream()
                        .collect(Collectors.groupingBy(AdminView.Transition::group));
        return document.groups().stream()
                .map(it -> of(document, it, transitions.getOrDefault(it.name(), List.of())))
                .toList();
    }

    /** The summary of one group of a daemon's status. */
    public static GroupSummary of(StatusDocument document, GroupView group) {
        return of(
                document,
                group,
                document.admin().transitions().stream()
                        .filter(it -> it.group().equals(group.name()))
                        .toList());
    }

    private static GroupSummary of(
            StatusDocument document, GroupView group, List<AdminView.Transition> transitions) {
        List<String> owners = document.owners(group);
        if (owners.stream().anyMatch(document::isDead)) {
            return new GroupSummary(group, GroupStatus.UNKNOWN, owners);
        }
        if (document.admin().unmanaged().contains(group.name())) {
            return new GroupSummary(
                    group,
                    document.isPartlyRunning(group) ? GroupStatus.PARTIAL : GroupStatus.MAINTENANCE,
                    owners);
        }
        if (!owners.isEmpty()) {
            OpenEnum<GroupStatus> state =
                    transitions.stream()
                            .filter(it -> owners.contains(it.node()))
                            .map(AdminView.Transition::state)
                            .findFirst()
                            .orElse(
                                    owners.contains(document.self())
                                            ? group.state()
                                            : OpenEnum.of(GroupStatus.RUNNING));
            boolean partial = state.is(GroupStatus.RUNNING) && document.isPartlyRunning(group);
            return new GroupSummary(
                    group, partial ? OpenEnum.of(GroupStatus.PARTIAL) : state, owners);
        }
        for (GroupStatus state : WITHOUT_OWNER) {
            if (group.state().is(state)) {
                return new GroupSummary(group, state, List.of(document.self()));
            }
            for (AdminView.Transition transition : transitions) {
                if (transition.state().is(state)) {
                    return new GroupSummary(group, state, List.of(transition.node()));
                }
            }
        }
        // Before the initial probe, a group may be running here.
        GroupStatus state =
                group.state().is(GroupStatus.UNKNOWN) ? GroupStatus.UNKNOWN : GroupStatus.STOPPED;
        return new GroupSummary(
                group, document.isDisabled(group) ? GroupStatus.DISABLED : state, List.of());
    }

    /** Whether it runs, or has an owner that leaves it alone during maintenance. */
    public boolean isStarted() {
        return state.is(GroupStatus.RUNNING)
                || (state.is(GroupStatus.MAINTENANCE) && !nodes.isEmpty());
    }
}
