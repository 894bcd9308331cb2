package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.voting.Bundle;
import heartbeat4j.core.voting.Phase;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Holds the {@link Phase} of this generation, logs its changes, and completes a shutdown. */
public final class PhaseTracker {
    /** How long a node that has shut down stays to retransmit its last messages. */
    static final Duration LINGER = Duration.ofSeconds(1);

    private final Transmitter transmitter;
    private final ResourceTable resources;
    private final Outbox outbox;
    private Phase phase = new Phase.Init();

    /** Set for good when this generation first joins; a change of protocol does not clear it. */
    private boolean member;

    /** Set at each change of protocol: an operator had moved foreign groups to this node. */
    private boolean keepsManualMoves;

    /** From the daemon before a planned restart; cleared when this node has joined. */
    private final Map<GroupName, Moment> inheritedMoves = new TreeMap<>();

    public PhaseTracker(Transmitter transmitter, ResourceTable resources, Outbox outbox) {
        this.transmitter = transmitter;
        this.resources = resources;
        this.outbox = outbox;
    }

    public Phase phase() {
        return phase;
    }

    public void enter(Phase next, String because) {
        phase = next;
        next.headline().ifPresent(line -> outbox.decide(INFO, line, because));
    }

    /** Returns to the initial phase to determine ownership again; the node remains a member. */
    public void restart(boolean ordered) {
        keepsManualMoves = ordered;
        enter(new Phase.Init(), "");
    }

    void inheritManualMoves(Map<GroupName, Moment> moves) {
        inheritedMoves.putAll(moves);
    }

    /**
     * Until when a bundle found here stays, if an operator moved it under the previous protocol or
     * daemon.
     */
    Optional<Moment> manualMoveEnd(Bundle bundle) {
        return keepsManualMoves
                ? Optional.of(Moment.NEVER)
                : bundle.names().stream()
                        .filter(inheritedMoves::containsKey)
                        .map(inheritedMoves::get)
                        .findFirst();
    }

    /** Marks this generation as joined and enters the next phase. */
    void joins(Phase next) {
        inheritedMoves.clear();
        if (member) {
            enter(next, "the way groups move between nodes has changed");
            return;
        }
        member = true;
        outbox.decide(
                INFO,
                "Local status now set to: 'active'",
                "the startup wait for peers has ended; resources found running: "
                        + resources.held().word());
        outbox.add(new Action.Joined());
        enter(next, "communication is up");
    }

    /** Whether a requested shutdown has begun, or everything is already released. */
    public boolean shuttingDown() {
        return phase instanceof Phase.Left || (phase instanceof Phase.Leaving && !phase.rejoins());
    }

    /**
     * Advances the shutdown once the stop scripts have finished.
     *
     * @param peersAlive a live peer may request a retransmission
     */
    void settleLeaving(Moment now, Phase.Leaving leaving, boolean peersAlive) {
        if (leaving.rejoin()) {
            if (resources.settled(Holdings.ALL)) {
                enter(
                        new Phase.Left(Moment.NEVER, /* rejoin= */ true, leaving.why()),
                        "all resources that can be stopped are stopped");
                outbox.add(new Action.Rejoin(leaving.joined(), leaving.why()));
            }
        } else if (resources.released(Holdings.ALL)) {
            transmitter.send(new Body.ShutdownDone());
            enter(
                    new Phase.Left(
                            peersAlive ? now.plus(LINGER) : now,
                            /* rejoin= */ false,
                            leaving.why()),
                    "all resources are stopped");
        }
    }

    void settleLeft(Moment now, Phase.Left left) {
        if (now.reached(left.until())) {
            outbox.add(new Action.Exit(left.why()));
        }
    }

    /** When the daemon exits after it has released everything. */
    Moment wakeAt() {
        return phase instanceof Phase.Left(Moment until, _, _) ? until : Moment.NEVER;
    }
}
