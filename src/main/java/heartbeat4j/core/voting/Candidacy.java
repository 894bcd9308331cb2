package heartbeat4j.core.voting;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.groups.TargetState;
import heartbeat4j.core.memberchange.MemberChange;
import heartbeat4j.core.message.OwnershipReport.Handover;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.OwnershipReason;
import heartbeat4j.core.voting.ClaimState.Cause;
import heartbeat4j.core.voting.PlacementAdvisor.Advice;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * This node's claim on one {@link Bundle}: it requests votes, owns the groups and releases them.
 * {@link Transition} lists every change of its {@link Stance}.
 */
public final class Candidacy {
    /** How long the other nodes reserve a group for the target of a handover. */
    static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(10);

    private final ClaimState claim;
    private final Voting voting;
    private final Electorate electorate;
    private final ResourceTable resources;
    private final PlacementAdvisor placement;
    private final ClaimListener listener;

    /** For each listed peer, the oldest generation whose votes still count. */
    private final Map<NodeName, Long> countsFrom = new TreeMap<>();

    /** The first heartbeat that carried the present request; earlier votes do not count. */
    private long askedFrom;

    /** Derived in each evaluation: a peer reports the bundle too, so nothing more may start. */
    private boolean contested;

    private Moment handoverUntil = Moment.NEVER;
    private Moment evaluateAt = Moment.LONG_AGO;

    public Candidacy(
            ClaimState claim,
            Voting voting,
            ResourceTable resources,
            PlacementAdvisor placement,
            ClaimListener listener) {
        this.claim = claim;
        this.voting = voting;
        this.electorate = voting.electorate();
        this.resources = resources;
        this.placement = placement;
        this.listener = listener;
    }

    public ClaimState claim() {
        return claim;
    }

    public Bundle bundle() {
        return claim.bundle();
    }

    public GroupName name() {
        return claim.name();
    }

    public Stance stance() {
        return claim.stance();
    }

    /** The allowed owners by priority. A voter must see them all, whatever placement advises. */
    List<NodeName> priority() {
        List<NodeName> advised = placement.priority();
        List<NodeName> allowed = bundle().order();
        check(
                advised.size() == allowed.size() && advised.containsAll(allowed),
                "the priority %s is not an order of %s",
                advised,
                allowed);
        return advised;
    }

    void redefine(Bundle changed) {
        Bundle previous = bundle();
        claim.setBundle(changed);
        placement.onRedefined(previous);
    }

    /**
     * Records that a previous daemon, ownership protocol or operator left the bundle running here.
     */
    public void found(Moment now) {
        enter(now, Transition.FIND);
    }

    /** Adopts running groups that a changed haresources has moved into this bundle. */
    void renamed(Moment now) {
        if ((stance() == Stance.IDLE || stance() == Stance.ASKING)
                && bundle().any(resources::holds)) {
            enter(now, Transition.FIND, Cause.REGROUPED);
        }
    }

    private boolean isRegrouped() {
        return claim.cause() == Cause.REGROUPED;
    }

    /** For {@code ha plan}: copies a failed start from the real cluster, whatever the stance. */
    public void restoreFailedStart(Moment now) {
        setStance(now, Stance.UNFIT, Cause.ORDINARY);
    }

    private void enter(Moment now, Transition transition) {
        enter(now, transition, Cause.ORDINARY);
    }

    private void enter(Moment now, Transition transition, Cause cause) {
        setStance(now, transition.apply(stance()), cause);
    }

    private void setStance(Moment now, Stance next, Cause cause) {
        Stance previous = stance();
        if (next.holdsVotes() && !previous.holdsVotes()) {
            askedFrom = electorate.nextBeat();
        }
        claim.setStance(now, next, cause);
        placement.onStanceChanged(now, previous);
    }

    /** Stops what a peer owns, even while this daemon still waits for absent nodes. */
    void yieldWhileStarting(Moment now) {
        if (!claim.released()
                && electorate.any(it -> it.believed() && it.stance(now, name()) == Stance.OWNING)) {
            if (bundle().all(resources::wanted)) {
                listener.onReleasing(
                        Optional.empty(), OwnershipReason.CONFLICT, "another node has taken over");
            }
            bundle().names().forEach(resources::release);
        }
    }

    // ---- votes ----

    /** Whether the peer voted for this node after it had received this node's request. */
    private boolean hasVoted(PeerOwnershipState voter) {
        long life = countsFrom.getOrDefault(voter.name(), 0L);
        return stance().holdsVotes() && voter.hasVoted(name(), electorate.self(), askedFrom, life);
    }

    /**
     * A restarted voter may vote for another node once it learns that this one is only a candidate.
     * Its vote for an owner stays valid, because it learns of the owner first.
     */
    public void voterRestarted(PeerOwnershipState voter) {
        if (stance() != Stance.OWNING) {
            countsFrom.put(voter.name(), voter.incarnation());
        }
    }

    public long voteCount() {
        return electorate.members().stream().filter(this::hasVoted).count();
    }

    private Moment supportedUntil(boolean ownVote) {
        boolean has = stance() == Stance.OWNING || stance() == Stance.RELEASING;
        Majority majority = electorate.majority();
        Moment elected =
                has && !majority.decides()
                        ? Moment.NEVER
                        : majority.supportedUntil(this::hasVoted, ownVote);
        return stance().occupies() ? majority.retainedUntil(elected, this::hasVoted) : elected;
    }

    // ---- evaluation ----

    /** Advances the state machine; returns true if the stance has changed. */
    boolean settle(Moment now, boolean ownVote, boolean ends) {
        Stance before = stance();
        // The report of a silent peer may precede the reload that has merged or renamed the parts.
        boolean occupied =
                bundle().parts().stream().anyMatch(it -> electorate.occupiedByOther(now, it));
        if (occupied) {
            listener.onOccupied(now);
        }
        placement.observe(now, occupied);
        contested = contested(now);
        settleHandover(now, occupied);
        boolean majority = stance().holdsVotes() && !now.reached(supportedUntil(ownVote));
        switch (stance()) {
            case IDLE -> settleIdle(now, occupied, ends);
            case ASKING -> settleAsking(now, occupied, majority, ends);
            case OWNING -> settleOwning(now, majority, ends);
            case FOUND -> settleFound(now, occupied, majority, ownVote, ends);
            case RELEASING -> settleReleasing(now, majority && !ends);
            case UNFIT -> {
                if (placement.shouldRetry(now) || bundle().any(resources::cleared)) {
                    enter(now, Transition.RETRY);
                }
            }
        }
        if (stance() == Stance.RELEASING) {
            abortUnlessAwaited(now, ownVote);
        }
        return stance() != before;
    }

    /** A running start may finish only while the other nodes wait for this node's stop. */
    private void abortUnlessAwaited(Moment now, boolean ownVote) {
        if (now.reached(supportedUntil(ownVote))) {
            bundle().names().forEach(it -> resources.abort(it, "no majority for this node"));
        } else if (electorate.takenByOther(now, name())) {
            bundle().names().forEach(it -> resources.abort(it, "another node runs the group"));
        }
    }

    /**
     * After a partition two nodes may own the bundle: nothing more is started until the other one
     * has stopped it. The peer's report suffices for this even before it is known to be current.
     */
    private boolean contested(Moment now) {
        return electorate.any(each -> each.stance(now, name()).occupies());
    }

    /**
     * Whether the start failed here while an unreachable node may still be running the bundle. Such
     * a bundle is not claimed against that node, even when its heartbeats resume.
     */
    public boolean unstarted() {
        return notBegun() && claim.failedHere();
    }

    private boolean notBegun() {
        return stance() == Stance.OWNING && !electorate.majority().decides() && claim.released();
    }

    /** Drops an unstarted bundle when a peer returns, since the peer may run it. */
    public void reconsider(Moment now) {
        if (notBegun() && !bundle().empty()) {
            enter(now, Transition.DROP_UNSTARTED);
        }
    }

    /** Releases the bundle, so that nothing starts, if its votes have expired; true if so. */
    boolean expireVotes(Moment now, boolean ownVote) {
        boolean lost = stance() == Stance.OWNING && now.reached(supportedUntil(ownVote));
        if (lost) {
            lose(now);
        }
        return lost;
    }

    /** A line that was removed here is handed over to no node, though peers may still have it. */
    private void end(Moment now) {
        if (voting.admin().evicts(claim)) {
            release(now, nextOwner(now), OwnershipReason.STANDBY, "this node is in standby");
        } else if (electorate.memberChange().evictsGroups()) {
            giveUp(now, OwnershipReason.CONFIGURATION, "this node is becoming a witness");
        } else if (electorate.willing()) {
            giveUp(now, OwnershipReason.CONFIGURATION, "haresources has changed");
        } else {
            Optional<String> unarmed = voting.watchdog().unarmed();
            var reason = unarmed.isPresent() ? OwnershipReason.WATCHDOG : OwnershipReason.SHUTDOWN;
            release(now, nextOwner(now), reason, unarmed.orElse("this node is stopping"));
        }
    }

    private void lose(Moment now) {
        giveUp(
                now,
                OwnershipReason.QUORUM,
                electorate.quorate(now)
                        ? "no majority for this node"
                        : electorate.majority().describe(now));
    }

    private void settleHandover(Moment now, boolean occupied) {
        boolean done = !stance().occupies() && (occupied || now.reached(handoverUntil));
        boolean futile =
                claim.handover()
                        .filter(it -> !voting.eligibility().takes(now, it, claim))
                        .isPresent();
        if (done || futile) {
            endHandover();
        }
    }

    private void endHandover() {
        claim.setHandover(Optional.empty());
        handoverUntil = Moment.NEVER;
    }

    private void settleIdle(Moment now, boolean occupied, boolean ends) {
        boolean free = !ends && !occupied;
        if (free
                && isEligible(now)
                && placement.shouldRequest(now)
                && winnable()
                && !placement.shouldYield(now)) {
            enter(now, Transition.REQUEST);
        }
    }

    private boolean isEligible(Moment now) {
        return voting.eligibility().eligible(now, electorate.self(), claim);
    }

    private boolean winnable() {
        return electorate.votersElsewhere(name()).count() <= electorate.majority().votesToSpare();
    }

    private void settleAsking(Moment now, boolean occupied, boolean majority, boolean ends) {
        if (ends || !isEligible(now)) {
            enter(now, Transition.WITHDRAW);
        } else if (majority && !occupied && objection(now).isEmpty()) {
            own(now, Transition.WIN);
        } else if (occupied || placement.shouldYield(now)) {
            enter(now, Transition.WITHDRAW);
        } else if (now.reached(claim.since().plus(electorate.voteTimeout()))) {
            placement.onRequestTimedOut(now);
            enter(now, Transition.WITHDRAW);
        }
    }

    public Optional<String> objection(Moment now) {
        return voting.watchdog().objection(now, electorate, claim);
    }

    private void settleOwning(Moment now, boolean majority, boolean ends) {
        Optional<DualOwnership.Loss> loss = voting.dualOwnership().loss(now, claim);
        if (ends) {
            end(now);
        } else if (!majority) {
            lose(now);
        } else if (loss.isPresent()) {
            listener.onDualOwnership(loss.get().to());
            giveUp(now, OwnershipReason.CONFLICT, loss.get().because());
        } else if (voting.admin().probed(claim) && claim.released()) {
            giveUp(now, OwnershipReason.MAINTENANCE, "not running here after maintenance");
        } else {
            follow(now, placement.evaluateOwned(now));
        }
    }

    private void follow(Moment now, Advice advice) {
        switch (advice) {
            case Advice.Keep _ -> {}
            case Advice.HandOver(NodeName to, OwnershipReason reason, String detail) ->
                    release(now, Optional.of(automaticHandover(to)), reason, detail);
            case Advice.LeaveToOthers _ -> {
                listener.onLeftToOthers();
                if (claim.released()) {
                    enter(now, Transition.FAIL);
                } else {
                    enter(now, Transition.RELEASE, Cause.FAILED_START);
                }
            }
        }
    }

    private static Handover automaticHandover(NodeName to) {
        return new Handover(to, /* manual= */ false, Duration.ZERO);
    }

    private Optional<Handover> nextOwner(Moment now) {
        return placement.successor(now).map(Candidacy::automaticHandover);
    }

    private void own(Moment now, Transition transition) {
        listener.onAcquiring(now, transition);
        // The target of any earlier handover from this node did not take the bundle.
        endHandover();
        enter(now, transition);
    }

    private void settleFound(
            Moment now, boolean occupied, boolean majority, boolean ownVote, boolean ends) {
        Optional<DualOwnership.Loss> loss = voting.dualOwnership().resourceLoss(claim);
        boolean backed = majority && electorate.memberChange().reliesOnBacking();
        boolean mayAdopt = objection(now).isEmpty() && !mayBelongToSilentPeer(now);
        if (ends) {
            end(now);
        } else if (!ranUnderAnotherName() && !claim.mayBeOwnedBy(electorate.self())) {
            giveUp(now, OwnershipReason.CONFIGURATION, "this node is not an allowed owner");
        } else if (isRegrouped()
                ? !electorate.quorate(now) && !backed
                : electorate.majority().expired(now)) {
            // Neither a new name nor a new daemon extends the votes that the group had.
            lose(now);
        } else if (loss.isPresent()) {
            giveUp(now, OwnershipReason.CONFLICT, loss.get().because());
        } else if (majority && !occupied && mayAdopt) {
            own(now, Transition.ADOPT);
        } else if (backed && !contested && mayAdopt) {
            own(now, Transition.ADOPT_BACKED);
        } else if (!majority && electorate.takenByOther(now, name())) {
            settleFoundTwice(now, ownVote);
        } else if (now.reached(claim.since().plus(electorate.voteTimeout()))
                && !voting.watchdog().awaitsOwnVote(now, claim.since(), electorate, claim)) {
            if (electorate.majority().decides()
                    || (!majority && electorate.memberChange().isChanging())) {
                lose(now);
            } else if (!occupied && electorate.votesForUnreachable(name())) {
                giveUp(now, OwnershipReason.QUORUM, "a peer votes for an unreachable node");
            } else if (!occupied && !electorate.any(electorate::reachableOnlyElsewhere)) {
                own(now, Transition.ADOPT_UNOPPOSED);
            }
        }
    }

    /** Without quorum, no vote shows that a peer which changed first has not adopted the bundle. */
    private boolean mayBelongToSilentPeer(Moment now) {
        MemberChange change = electorate.memberChange();
        return !electorate.majority().decides()
                && electorate.any(it -> !it.gone(now) && change.isSilentForeignOwner(it.name()));
    }

    /** As opposed to a new line whose first status call found something, or failed. */
    private boolean ranUnderAnotherName() {
        return isRegrouped() && bundle().any(resources::inherited);
    }

    /** If both nodes of a pair found it, or parts of it, the preferred node keeps it. */
    private void settleFoundTwice(Moment now, boolean ownVote) {
        if (isRegrouped() && electorate.peerMayLackLines()) {
            return;
        }
        boolean atHome =
                electorate.onlyPeer().isPresent() && bundle().preferred().equals(electorate.self());
        boolean peerYields = atHome && ownVote && electorate.owners(now, claim).isEmpty();
        if (atHome && isRegrouped()) {
            own(now, Transition.ADOPT_MERGED);
        } else if (!peerYields) {
            giveUp(now, OwnershipReason.CONFLICT, "another node has taken over");
        }
    }

    private void settleReleasing(Moment now, boolean mayKeep) {
        if (claim.released()) {
            handoverUntil = now.plus(HANDOVER_TIMEOUT);
            enter(
                    now,
                    claim.cause() == Cause.FAILED_START
                            ? Transition.FINISH_FAILED_RELEASE
                            : Transition.FINISH_RELEASE);
        } else if (mayKeep && claim.handover().isPresent() && bundle().any(resources::isBlocked)) {
            listener.onKeptAfterFailedStop();
            claim.setHandover(Optional.empty());
            enter(now, Transition.KEEP_BLOCKED);
        }
    }

    private void giveUp(Moment now, OwnershipReason reason, String because) {
        release(now, Optional.empty(), reason, because);
    }

    /** Releases the bundle, optionally naming the node that should take it. */
    public void release(Moment now, Optional<Handover> to, OwnershipReason reason, String because) {
        if (stance() == Stance.RELEASING) {
            return;
        }
        listener.onReleasing(to, reason, because);
        claim.setHandover(to);
        handoverUntil = Moment.NEVER;
        enter(
                now,
                Transition.RELEASE,
                reason == OwnershipReason.FAILED_START ? Cause.FAILED_START : Cause.ORDINARY);
    }

    /** Ignores a recent start failure because the bundle is requested here. */
    public void tryAgain(Moment now) {
        if (stance() == Stance.UNFIT) {
            enter(now, Transition.RETRY);
        }
    }

    /**
     * The stance that this node reports to its peers.
     *
     * @param together a changed haresources may have moved a running group into this resource set
     */
    Stance reportedStance(Phase phase, boolean together) {
        if (!phase.joined() && !claim.released()) {
            return Stance.FOUND;
        }
        if (stance() == Stance.IDLE && together && !claim.released()) {
            return Stance.RELEASING;
        }
        if (!stance().occupies() && bundle().any(resources::holds)) {
            // A reload has moved running resources into it; peers must never see them as stopped.
            return together || stance() == Stance.UNFIT ? Stance.RELEASING : Stance.FOUND;
        }
        // An owner retries a failed start without a new vote, so with fencing it keeps its claim.
        boolean withdrawn =
                unstarted()
                        && !electorate.any(PeerOwnershipState::present)
                        && !electorate.reliesOnFences();
        return withdrawn ? Stance.UNFIT : stance();
    }

    TargetState wish(GroupName group, boolean mayStart) {
        return bundle().excludes(electorate.self(), group)
                ? TargetState.UNWANTED
                : voting.admin().restrict(group, wish(mayStart));
    }

    TargetState wish(boolean mayStart) {
        return switch (stance()) {
            case OWNING -> contested || !mayStart ? TargetState.UNDECIDED : TargetState.WANTED;
            case FOUND -> TargetState.UNDECIDED;
            case IDLE, ASKING, RELEASING, UNFIT -> TargetState.UNWANTED;
        };
    }

    public boolean settled() {
        return switch (stance()) {
            case IDLE, OWNING, UNFIT -> claim.handover().isEmpty();
            case ASKING, FOUND, RELEASING -> false;
        };
    }

    /** Whether any peer heartbeat can change the state, even one with unchanged content. */
    public boolean inProgress() {
        return !settled() || placement.isUndecided();
    }

    /** Schedules the next evaluation, in case no event triggers one earlier. */
    void scheduleEvaluation(Moment now, boolean ownVote) {
        evaluateAt = wakeAt(now, ownVote);
    }

    public Moment evaluateAt() {
        return evaluateAt;
    }

    private Moment wakeAt(Moment now, boolean ownVote) {
        Moment wake = stance().occupies() ? Moment.NEVER : handoverUntil;
        wake = Moment.earlier(wake, placement.wakeAt(now));
        Moment limit =
                switch (stance()) {
                    case IDLE, UNFIT -> Moment.NEVER;
                    case ASKING, FOUND -> voteTimeoutEnd(now);
                    case OWNING -> supportedUntil(ownVote);
                    case RELEASING ->
                            now.reached(supportedUntil(ownVote))
                                    ? Moment.NEVER
                                    : supportedUntil(ownVote);
                };
        return Moment.earlier(wake, limit);
    }

    private Moment voteTimeoutEnd(Moment now) {
        Moment end = claim.since().plus(electorate.voteTimeout());
        return now.reached(end) ? Moment.NEVER : end;
    }
}
