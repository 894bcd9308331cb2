package heartbeat4j.core.node;

import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Formats;
import heartbeat4j.core.Moment;
import heartbeat4j.core.membership.LocalHealth;
import heartbeat4j.core.membership.StallDetector;
import heartbeat4j.core.ownership.LeaveCommands;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.step.Outbox;

/** Responds to this node's own stalls: it reports them, and rejoins after a long one. */
record StallResponse(StallDetector stalls, LeaveCommands ownership, Outbox outbox) {
    /**
     * Called first in every step.
     *
     * @param hasPeers another node, also one that is being removed, may have taken over
     */
    void react(StallDetector.Lateness lateness, boolean hasPeers) {
        switch (lateness) {
            case PUNCTUAL -> {}
            case STALLED ->
                    outbox.announce(
                            WARN,
                            "This node was stalled (%s late): processing the backlog first."
                                    .formatted(Formats.tenths(stalls.late())));
            case PAST_DEADTIME -> {
                if (hasPeers) {
                    outbox.announce(ERROR, "No local heartbeat. Forcing restart.");
                    ownership.assumeTakenOver("this node was stalled for longer than deadtime");
                }
            }
        }
    }

    /** Updates the local health score, and logs a change of it. */
    void settleHealth(Moment now, Policy policy) {
        LocalHealth health = stalls.health();
        health.settle(now, policy.timing());
        health.pollChange(now, policy.timing())
                .ifPresent(text -> outbox.announce(health.score() == 0 ? INFO : WARN, text + "."));
    }
}
