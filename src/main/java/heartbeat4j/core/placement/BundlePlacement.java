package heartbeat4j.core.placement;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.GroupRunner;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.message.OwnershipReport.Handover;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.voting.Bundle;
import heartbeat4j.core.voting.ClaimState;
import heartbeat4j.core.voting.Electorate;
import heartbeat4j.core.voting.PlacementAdvisor;
import heartbeat4j.core.voting.Voting;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Advises where one bundle should run: on its preferred node, unless health or an operator differs.
 */
public class BundlePlacement implements PlacementAdvisor {
    private final ClaimState claim;
    private final Voting voting;
    private final Electorate electorate;
    private final Ranking ranking;
    private final RequestSchedule schedule;
    private final Preemption preemption;

    /** Set for good once any node may have run the bundle; its first acquisition is not a move. */
    private boolean everOwned;

    /** Applies in the stance FOUND: when the manual move that brought the bundle here ends. */
    private Optional<Moment> foundMoveEnd = Optional.empty();

    public BundlePlacement(ClaimState claim, PlacementContext context) {
        this.claim = claim;
        this.voting = context.voting();
        this.electorate = voting.electorate();
        this.ranking = context.ranking();
        this.schedule = new RequestSchedule(claim, ranking);
        this.preemption = new Preemption(claim, context);
    }

    // ---- advice ----

    @Override
    public List<NodeName> priority() {
        return ranking.order(claim);
    }

    @Override
    public boolean shouldRequest(Moment now) {
        return now.reached(schedule.retryFrom()) && now.reached(turnAt(now, schedule));
    }

    /** When the better nodes have had their chance to take the unowned bundle. */
    protected Moment turnAt(Moment now, RequestSchedule requests) {
        return requests.turnAt(now);
    }

    @Override
    public boolean shouldYield(Moment now) {
        return ranking.betterNodeRequests(now, claim);
    }

    @Override
    public Advice evaluateOwned(Moment now) {
        Optional<Move> move =
                claim.failedHere() ? moveAfterFailure(now) : preemption.evaluate(now, isRunning());
        return move.map(this::beginMove).orElseGet(Advice.Keep::new);
    }

    private Optional<Move> moveAfterFailure(Moment now) {
        if (preemption.held(now)) {
            return Optional.empty();
        }
        String detail = "group %s failed to start on this node".formatted(claim.failedGroupNames());
        return successor(now).map(to -> new Move(to, MoveReason.FAILED_START, detail));
    }

    /** Turns a move that is due into advice. */
    protected Advice beginMove(Move move) {
        return move.reason() == MoveReason.FAILED_START
                ? new Advice.LeaveToOthers()
                : new Advice.HandOver(move.to(), move.reason().released(), move.detail());
    }

    private boolean isRunning() {
        return claim.isRunningExcept(
                it ->
                        claim.bundle().excludes(electorate.self(), it)
                                || voting.admin().disabled(it));
    }

    @Override
    public Optional<NodeName> successor(Moment now) {
        return ranking.bestOther(now, claim);
    }

    @Override
    public boolean shouldRetry(Moment now) {
        Duration wait =
                voting.eligibility().otherEligible(now, claim)
                        ? HealthReport.FAILED_START_TIMEOUT
                        : GroupRunner.RETRY;
        return now.reached(claim.since().plus(wait))
                || electorate.handedToUs(claim.name()).filter(Handover::manual).isPresent()
                || !voting.eligibility().otherPresent(claim);
    }

    @Override
    public boolean isUndecided() {
        return (claim.stance() == Stance.OWNING && !isRunning()) || preemption.undecided();
    }

    @Override
    public Moment wakeAt(Moment now) {
        Moment due =
                switch (claim.stance()) {
                    case IDLE -> nextRequestAt(now);
                    case UNFIT -> nextRetryAt(now);
                    case ASKING, FOUND, OWNING, RELEASING -> Moment.NEVER;
                };
        return Moment.earlier(due, preemption.wakeAt(now));
    }

    private Moment nextRequestAt(Moment now) {
        if (schedule.unownedSince().equals(Moment.NEVER)
                || !voting.eligibility().eligible(now, electorate.self(), claim)) {
            return Moment.NEVER;
        }
        Moment due = Moment.later(schedule.retryFrom(), turnAt(now, schedule));
        // A request that is already due waits for a peer's report, not for a timer.
        return now.reached(due) ? Moment.NEVER : due;
    }

    private Moment nextRetryAt(Moment now) {
        Moment retry = claim.since().plus(GroupRunner.RETRY);
        return now.reached(retry) ? claim.since().plus(HealthReport.FAILED_START_TIMEOUT) : retry;
    }

    // ---- notifications ----

    @Override
    public void observe(Moment now, boolean occupied) {
        everOwned |= occupied;
        schedule.observe(now, occupied);
    }

    @Override
    public void onStanceChanged(Moment now, Stance previous) {
        boolean owns = claim.stance() == Stance.OWNING;
        if (everOwned && (owns || previous == Stance.OWNING)) {
            preemption.moved(now);
        }
        everOwned |= owns;
        if (!owns) {
            preemption.end();
        } else if (previous == Stance.RELEASING) {
            preemption.stopFailed(now);
        } else if (foundMoveEnd.isPresent()) {
            preemption.resume(now, foundMoveEnd.get());
        } else {
            preemption.begin(now, electorate.handedToUs(claim.name()));
        }
        foundMoveEnd = Optional.empty();
    }

    @Override
    public void onRedefined(Bundle previous) {
        NodeName preferred = claim.bundle().preferred();
        if (claim.stance() == Stance.OWNING
                && electorate.onlyPeer().isPresent()
                && !preferred.equals(previous.preferred())) {
            preemption.preferredChanged(preferred);
        }
    }

    @Override
    public void onRequestTimedOut(Moment now) {
        schedule.timedOut(now);
    }

    // ---- manual moves and explanations ----

    /** Records that an operator had moved the bundle, which has just been found running, here. */
    public void inheritManualMove(Moment end) {
        foundMoveEnd = Optional.of(end);
    }

    /** Until when a manual move keeps the bundle here. */
    public Optional<Moment> manualMoveEnd() {
        return foundMoveEnd.or(preemption::manualMoveEnd);
    }

    /** Why the bundle stays here for now, although the ping nodes favour the other node. */
    public Optional<String> heldBack(Moment now, NodeName to) {
        return claim.stance() == Stance.OWNING ? preemption.heldBack(now, to) : Optional.empty();
    }

    /** The node on which the bundle belongs, and why. */
    public Optional<Status.Wanted> wanted(Moment now) {
        return ranking.handover(claim)
                .map(it -> new Status.Wanted(it.to(), "a handover is in progress"))
                .or(
                        () ->
                                ranking.verdict(now, claim, preemption::whyAway)
                                        .map(Placement.Verdict::wanted));
    }

    public Preemption preemption() {
        return preemption;
    }
}
