package heartbeat4j.core.ownership;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.FlapDamping;
import heartbeat4j.core.groups.GroupRunner;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.message.OwnershipReport.Handover;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether a group that runs here should move to a healthier node or fail back. Forced
 * releases are decided in {@link Candidacy}.
 */
final class Preemption {
    /** A decision to move the group to a node. */
    record Move(NodeName to, MoveReason motive, String because) {}

    private final Candidacy candidacy;
    private final Electorate electorate;

    private final ManualPlacement stay = new ManualPlacement();
    private final FlapDamping damping = new FlapDamping();
    private int toleratedLead;
    private boolean arriving;
    private Optional<NodeName> failback = Optional.empty();
    private Moment targetHealthySince = Moment.NEVER;
    private String holdReason = "";
    private Moment retryAt = Moment.LONG_AGO;

    Preemption(Candidacy candidacy, Electorate electorate) {
        this.candidacy = candidacy;
        this.electorate = electorate;
    }

    /** Records a move to or from this node, for flap damping. */
    void moved(Moment now) {
        damping.moved(now, electorate.flaps());
    }

    /** This node now owns the group, possibly through a handover. */
    void begin(Moment now, Optional<Handover> given) {
        arriving = given.isPresent();
        boolean manual = given.filter(Handover::manual).isPresent();
        stay.begin(now, manual, given.map(Handover::left).orElse(Duration.ZERO));
        toleratedLead = manual ? lead(now) : 0;
    }

    /** This node owns the group again, under a manual move that precedes a restart. */
    void resume(Moment now, Moment moveEnd) {
        arriving = true;
        stay.resume(moveEnd);
        toleratedLead = lead(now);
    }

    /** A handover has failed at a stop: the group is restarted here before the next attempt. */
    void stopFailed(Moment now) {
        retryAt = now.plus(GroupRunner.RETRY);
    }

    /** This node no longer owns the group. */
    void end() {
        stay.end();
        holdReason = "";
        failback = Optional.empty();
        targetHealthySince = Moment.NEVER;
    }

    /** A reload has changed the group's preferred node in a pair. */
    void preferredChanged(NodeName to) {
        if (to.equals(electorate.self())) {
            stay.end();
        } else {
            stay.expire();
        }
    }

    /** Whether a manual move keeps the group here, with or without a time limit. */
    boolean manual() {
        return stay.manual();
    }

    Optional<Moment> manualMoveEnd() {
        return stay.until();
    }

    /** Why the owner keeps the group although the preferred node could take it. */
    Optional<String> whyAway(NodeName owner) {
        boolean here = owner.equals(electorate.self());
        if (here && stay.manual()) {
            return Optional.of("moved there by an operator");
        }
        return here && electorate.failsBack()
                ? Optional.of(holdReason).filter(why -> !why.isEmpty())
                : Optional.of(Placement.stays(electorate.failback(), owner));
    }

    /** The flap damping message; may be empty. */
    String dampingMessage(Moment now) {
        return damping.describe(now, electorate.flaps());
    }

    /** How much lower the penalty of the best other node is; 0 if it is not. */
    private int lead(Moment now) {
        if (electorate.penalty(electorate.self(), candidacy) == 0) {
            return 0;
        }
        return electorate
                .bestOther(now, candidacy)
                .map(other -> electorate.lead(other, candidacy))
                .filter(lead -> lead > 0)
                .orElse(0);
    }

    /**
     * Returns the move that is due. A group that was handed over must run here before it moves on,
     * because the previous owner waits for that.
     */
    Optional<Move> evaluate(Moment now, boolean runs) {
        arriving &= !runs;
        if (arriving) {
            return Optional.empty();
        }
        String keptBefore = holdReason;
        holdReason = "";
        int lead = lead(now);
        toleratedLead = Math.min(toleratedLead, lead);
        Optional<Move> move = lead > toleratedLead ? toHealthiest(now, lead) : failback(now);
        if (holdReason.isEmpty() && move.isPresent() && !now.reached(retryAt)) {
            holdReason = "its last stop failed";
        }
        if (move.isPresent() && !holdReason.isEmpty()) {
            if (keptBefore.isEmpty()) {
                candidacy.logDecision(
                        "%s not handed over to %s"
                                .formatted(candidacy.bundle().asSubject(), move.get().to()),
                        holdReason);
            }
            return Optional.empty();
        }
        return move;
    }

    private Optional<Move> toHealthiest(Moment now, int lead) {
        NodeName other = electorate.bestOther(now, candidacy).orElseThrow();
        // Leaving an unhealthy node is mandatory, so flap damping does not apply.
        String held =
                lead == HealthPenalty.UNHEALTHY ? "" : damping.describe(now, electorate.flaps());
        holdReason =
                held.isEmpty()
                        ? electorate
                                .unsure(now, other)
                                .or(() -> electorate.pingsAgainst(other, false))
                                .orElse("")
                        : held;
        return Optional.of(
                new Move(other, MoveReason.HEALTH, electorate.because(other, candidacy)));
    }

    /** Failback is optional: it waits while the group is flapping or the target is no better. */
    private Optional<Move> failback(Moment now) {
        Optional<NodeName> before = failback;
        failback = electorate.failbackTarget(now, candidacy);
        targetHealthySince =
                failback.isEmpty()
                        ? Moment.NEVER
                        : failback.equals(before) ? targetHealthySince : now;
        if (failback.isEmpty() || stay.holds(now) || !(stay.expired() || electorate.failsBack())) {
            return Optional.empty();
        }
        NodeName to = failback.get();
        String held = damping.describe(now, electorate.flaps());
        holdReason =
                held.isEmpty()
                        ? electorate
                                .worse(now, to)
                                .or(() -> electorate.pingsAgainst(to, true))
                                .or(() -> stay.expired() ? Optional.empty() : notYet(now, to))
                                .orElse("")
                        : held;
        return Optional.of(
                new Move(
                        to,
                        MoveReason.FAILBACK,
                        stay.expired()
                                ? "its placement on this node has expired"
                                : "auto_failback: preferred node %s is available again"
                                        .formatted(to)));
    }

    private Optional<String> notYet(Moment now, NodeName to) {
        return electorate.failbackSchedule().held(now, to, targetHealthySince);
    }

    /** Whether a move is held back, for example until the target's health is known. */
    boolean undecided() {
        return !holdReason.isEmpty();
    }

    /** Why the group does not move to the node now, whatever favours the move. */
    Optional<String> heldBack(Moment now, NodeName to) {
        return held(now)
                ? Optional.of(damping.describe(now, electorate.flaps()))
                : electorate.unready(now, to, candidacy);
    }

    boolean held(Moment now) {
        return damping.held(now, electorate.flaps());
    }

    Moment wakeAt(Moment now, boolean occupied) {
        Moment wake = damping.wakeAt(now, electorate.flaps());
        if (!occupied) {
            return wake;
        }
        if (!now.reached(retryAt)) {
            wake = Moment.earlier(wake, retryAt);
        }
        Moment well = electorate.failbackSchedule().wakeAt(now, targetHealthySince);
        return Moment.earlier(Moment.earlier(wake, well), stay.wakeAt(now));
    }

    /** Why the group stays here, for status output; may be empty. */
    String describe(Moment now) {
        String held = damping.describe(now, electorate.flaps());
        String against = electorate.healthProblems(candidacy);
        String why = held.isEmpty() ? holdReason : held;
        if (against.isEmpty() || !why.isEmpty()) {
            return against.isEmpty() ? why : against + "; " + why;
        }
        return against
                + (lead(now) > 0
                        ? "; an operator moved it to this node"
                        : "; no other node is healthier");
    }
}
