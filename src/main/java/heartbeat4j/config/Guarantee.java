package heartbeat4j.config;

import heartbeat4j.core.NodeName;

import java.util.List;

/** The rows of the manual's guarantee table: when a resource may be active on two nodes. */
public enum Guarantee {
    FENCING("fencing device", "a resource is never active on two nodes"),
    SELF_FENCING(
            "quorum with self_fence watchdog",
            "a resource is never active on two nodes while the watchdog runs"),
    QUORUM(
            "quorum or tie-breaker only",
            "a resource may be active on two nodes while an unreachable owner's daemon is hung,"
                    + " dead or still stopping; with a ping tie-breaker, also while both nodes"
                    + " reach it but not each other"),
    PLAIN_PAIR(
            "plain pair",
            "a resource may be active on two nodes while one node gets no heartbeats from the"
                    + " other, plus one stop");

    private final String row;
    private final String promise;

    Guarantee(String row, String promise) {
        this.row = row;
        this.promise = promise;
    }

    static Guarantee of(Draft draft) {
        if (withoutDevice(draft).isEmpty()) {
            return FENCING;
        }
        if (draft.nodes.size() <= 2) {
            return draft.tiebreakers.isEmpty() ? PLAIN_PAIR : QUORUM;
        }
        if ("off".equals(draft.parameters.get("quorum"))) {
            return PLAIN_PAIR;
        }
        return "watchdog".equals(draft.parameters.get("self_fence")) ? SELF_FENCING : QUORUM;
    }

    /** The nodes that may take over groups but cannot fence. */
    static List<NodeName> withoutDevice(Draft draft) {
        if (draft.occurred("stonith")
                || draft.occurred("fence_command")
                || draft.occurred(FenceAgentLines.DIRECTIVE)
                || draft.stonithHosts.contains("*")) {
            return List.of();
        }
        return draft.nodes.stream()
                .filter(node -> !draft.witnesses.contains(node))
                .filter(node -> !draft.stonithHosts.contains(node.text()))
                .toList();
    }

    boolean protectsStorage() {
        return this == FENCING || this == SELF_FENCING;
    }

    String explanation() {
        return "guarantee: %s: %s".formatted(row, promise);
    }
}
