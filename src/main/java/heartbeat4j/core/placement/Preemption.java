package heartbeat4j.core.placement;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.FlapDamping;
import heartbeat4j.core.groups.GroupRunner;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.message.OwnershipReport.Handover;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.voting.Candidacy;
import heartbeat4j.core.voting.ClaimState;
import heartbeat4j.core.voting.Electorate;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether a group that runs here should move to a healthier node or fail back. Forced
 * releases are decided in {@link Candidacy}.
 */
public final class Preemption {
    private final PlacementContext context;
    private final Ranking ranking;
    private final HealthComparison health;
    private final ClaimState claim;
    private final Electorate electorate;

    private final ManualPlacement stay = new ManualPlacement();
    private final FlapDamping damping = new FlapDamping();
    private int toleratedLead;

    /** Set when the group was handed over to this node; cleared once it runs here. */
    private boolean arriving;

    private Optional<NodeName> failback = Optional.empty();
    private Moment targetHealthySince = Moment.NEVER;
    private String holdReason = "";
    private Moment retryAt = Moment.LONG_AGO;

    Preemption(ClaimState claim, PlacementContext context) {
        this.claim = claim;
        this.context = context;
        this.electorate = context.voting().electorate();
        this.ranking = context.ranking();
        this.health = context.health();
    }

    /** Records a move to or from this node, for flap damping. */
    void moved(Moment now) {
        damping.moved(now, electorate.policy().flaps());
    }

    /** This node now owns the group, possibly through a handover. */
    public void begin(Moment now, Optional<Handover> given) {
        arriving = given.isPresent();
        boolean manual = given.filter(Handover::manual).isPresent();
        if (manual) {
            Duration limit = given.orElseThrow().left();
            stay.holdUntil(limit.isPositive() ? now.plus(limit) : Moment.NEVER);
        }
        toleratedLead = manual ? lead(now) : 0;
    }

    /** This node owns the group again, under a manual move that precedes a restart. */
    void resume(Moment now, Moment moveEnd) {
        arriving = true;
        stay.holdUntil(moveEnd);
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
    public boolean manual() {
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
        return here && isAutoFailbackOn()
                ? Optional.of(holdReason).filter(why -> !why.isEmpty())
                : Optional.of(Placement.stays(electorate.policy().failback(), owner));
    }

    /** The flap damping message; may be empty. */
    public String dampingMessage(Moment now) {
        return damping.describe(now, electorate.policy().flaps());
    }

    /** How much lower the penalty of the best other node is; 0 if it is not. */
    private int lead(Moment now) {
        if (electorate.penalty(electorate.self(), claim) == 0) {
            return 0;
        }
        return ranking.bestOther(now, claim)
                .map(other -> health.lead(other, claim))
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
            if (keptBefore.isEmpty() && !claim.bundle().empty()) {
                context.outbox()
                        .decide(
                                INFO,
                                "%s not handed over to %s"
                                        .formatted(claim.bundle().asSubject(), move.get().to()),
                                holdReason);
            }
            return Optional.empty();
        }
        return move;
    }

    private Optional<Move> toHealthiest(Moment now, int lead) {
        NodeName other = ranking.bestOther(now, claim).orElseThrow();
        // Leaving an unhealthy node is mandatory, so flap damping does not apply.
        String held =
                lead == HealthPenalty.UNHEALTHY
                        ? ""
                        : damping.describe(now, electorate.policy().flaps());
        holdReason =
                held.isEmpty()
                        ? health.unsure(now, other)
                                .or(() -> health.pingsAgainst(other, MoveReason.HEALTH))
                                .orElse("")
                        : held;
        return Optional.of(new Move(other, MoveReason.HEALTH, health.because(other, claim)));
    }

    /** Failback is optional: it waits while the group is flapping or the target is no better. */
    private Optional<Move> failback(Moment now) {
        Optional<NodeName> before = failback;
        failback = ranking.failbackTarget(now, claim);
        targetHealthySince =
                failback.isEmpty()
                        ? Moment.NEVER
                        : failback.equals(before) ? targetHealthySince : now;
        if (failback.isEmpty()) {
            return Optional.empty();
        }
        stay.expireIfDue(now);
        if (stay.manual() || !(stay.expired() || isAutoFailbackOn())) {
            return Optional.empty();
        }
        NodeName to = failback.get();
        String held = damping.describe(now, electorate.policy().flaps());
        holdReason =
                held.isEmpty()
                        ? health.worse(now, to)
                                .or(() -> health.pingsAgainst(to, MoveReason.FAILBACK))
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

    private boolean isAutoFailbackOn() {
        return electorate.policy().failback() != Failback.OFF;
    }

    private Optional<String> notYet(Moment now, NodeName to) {
        return context.failbackSchedule().held(now, to, targetHealthySince);
    }

    /** Whether a move is held back, for example until the target's health is known. */
    boolean undecided() {
        return !holdReason.isEmpty();
    }

    /** Why the group does not move to the node now, whatever favours the move. */
    Optional<String> heldBack(Moment now, NodeName to) {
        return held(now)
                ? Optional.of(damping.describe(now, electorate.policy().flaps()))
                : health.unready(now, to, claim);
    }

    public boolean held(Moment now) {
        return damping.held(now, electorate.policy().flaps());
    }

    Moment wakeAt(Moment now) {
        Moment wake = damping.wakeAt(now, electorate.policy().flaps());
        if (!claim.stance().occupies()) {
            return wake;
        }
        if (!now.reached(retryAt)) {
            wake = Moment.earlier(wake, retryAt);
        }
        Moment well = context.failbackSchedule().wakeAt(now, targetHealthySince);
        return Moment.earlier(Moment.earlier(wake, well), stay.wakeAt(now));
    }

    /** Why the group stays here, for status output; may be empty. */
    public String describe(Moment now) {
        String held = damping.describe(now, electorate.policy().flaps());
        String against = health.healthProblems(claim);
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
