package heartbeat4j.control.status;

import heartbeat4j.control.status.StatusDocument.GroupView;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A group's state in the cluster, as opposed to its state on this node.
 *
 * @param state running, partial, starting, stopping, stopped, failed, blocked, disabled,
 *     maintenance, or unknown, as when its owner is dead
 * @param nodes where it is in that state; empty if it is stopped or disabled
 */
public record GroupSummary(GroupView group, String state, List<String> nodes) {
    /** The states that a group can have on a node that does not own it, most important first. */
    private static final List<String> WITHOUT_OWNER =
            List.of("blocked", "starting", "stopping", "failed");

    public GroupSummary {
        nodes = List.copyOf(nodes);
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

    private static GroupSummary of(
            StatusDocument document, GroupView group, List<AdminView.Transition> transitions) {
        List<String> owners = document.owners(group);
        if (owners.stream().anyMatch(document::dead)) {
            return new GroupSummary(group, "unknown", owners);
        }
        if (document.admin().unmanaged().contains(group.name())) {
            return new GroupSummary(
                    group, document.isPartial(group) ? "partial" : "maintenance", owners);
        }
        if (!owners.isEmpty()) {
            String state =
                    transitions.stream()
                            .filter(it -> owners.contains(it.node()))
                            .map(AdminView.Transition::state)
                            .findFirst()
                            .orElse(owners.contains(document.self()) ? group.state() : "running");
            boolean partial = state.equals("running") && document.isPartial(group);
            return new GroupSummary(group, partial ? "partial" : state, owners);
        }
        for (String state : WITHOUT_OWNER) {
            if (group.state().equals(state)) {
                return new GroupSummary(group, state, List.of(document.self()));
            }
            for (AdminView.Transition transition : transitions) {
                if (transition.state().equals(state)) {
                    return new GroupSummary(group, state, List.of(transition.node()));
                }
            }
        }
        // Before the initial probe, a group may be running here.
        String state = group.state().equals("unknown") ? "unknown" : "stopped";
        return new GroupSummary(group, document.disabled(group) ? "disabled" : state, List.of());
    }

    /** Whether it runs, or has an owner that leaves it alone during maintenance. */
    public boolean started() {
        return state.equals("running") || (state.equals("maintenance") && !nodes.isEmpty());
    }
}
