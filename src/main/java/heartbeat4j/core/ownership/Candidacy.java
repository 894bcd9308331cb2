package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.GroupRunner;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.groups.TargetState;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.message.OwnershipReport.Handover;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.OwnershipReason;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * This node's claim on one {@link Bundle}: it requests votes, owns the groups and releases them.
 * {@link Transition} lists every change of its {@link Stance}.
 */
final class Candidacy {
    /** How long the other nodes reserve a group for the target of a handover. */
    static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(10);

    private Bundle bundle;
    private final Electorate electorate;
    private final ResourceTable resources;
    private final Outbox outbox;

    /** For each listed peer, the oldest generation whose votes still count. */
    private final Map<NodeName, Long> countsFrom = new TreeMap<>();

    private Stance stance = Stance.IDLE;
    private Moment since;
    private long askedFrom;
    private Optional<Handover> handover = Optional.empty();
    private Moment handoverUntil = Moment.NEVER;
    private Optional<Preemption.Move> offer = Optional.empty();
    private final RequestSchedule schedule;
    private final Preemption preemption;
    private final OwnershipLog log;
    private boolean everOwned;
    private boolean regrouped;

    /** Applies in the stance FOUND: when the manual move that brought the bundle here ends. */
    private Optional<Moment> foundMoveEnd = Optional.empty();

    private boolean leftToOthers;
    private boolean contested;
    private Moment evaluateAt = Moment.LONG_AGO;

    Candidacy(
            Moment now,
            Bundle bundle,
            Electorate electorate,
            ResourceTable resources,
            Outbox outbox) {
        this.bundle = bundle;
        this.electorate = electorate;
        this.resources = resources;
        this.outbox = outbox;
        this.since = now;
        this.schedule = new RequestSchedule(this, electorate);
        this.preemption = new Preemption(this, electorate);
        this.log = new OwnershipLog(this, electorate, outbox);
    }

    Bundle bundle() {
        return bundle;
    }

    void redefine(Bundle changed) {
        if (stance == Stance.OWNING
                && electorate.onlyPeer().isPresent()
                && !changed.preferred().equals(bundle.preferred())) {
            preemption.preferredChanged(changed.preferred());
        }
        bundle = changed;
    }

    GroupName name() {
        return bundle.name();
    }

    private boolean running() {
        return bundle.all(
                it ->
                        resources.running(it)
                                || bundle.excludes(electorate.self(), it)
                                || electorate.admin().disabled(it));
    }

    /** Whether none of the bundle's resources runs here. */
    boolean released() {
        return bundle.all(resources::released);
    }

    /** Whether this node owns the bundle, but some resource has never started here. */
    boolean incomplete() {
        return stance == Stance.OWNING && !bundle.all(resources::proven);
    }

    /** The bundle's resources that may be active here. */
    List<Resource> activeResources() {
        return bundle.names().stream().flatMap(it -> resources.active(it).stream()).toList();
    }

    /** Whether a previous daemon left the bundle running and this one does not own it yet. */
    boolean leftOver() {
        return stance == Stance.FOUND && !regrouped;
    }

    /** Whether the bundle has failed to start here, now or recently. */
    boolean startFailed() {
        return stance == Stance.UNFIT || leftToOthers || failedHere();
    }

    private boolean failedHere() {
        return bundle.any(resources::failedHere);
    }

    Stance stance() {
        return stance;
    }

    /**
     * Records that a previous daemon or ownership protocol left the bundle running here.
     *
     * @param moveEnd until when it stays, if an operator had moved it here
     */
    void found(Moment now, Optional<Moment> moveEnd) {
        foundMoveEnd = moveEnd;
        enter(now, Transition.FIND);
    }

    /** Stops what a peer owns, even while this daemon still waits for absent nodes. */
    void yieldWhileStarting(Moment now) {
        if (!released()
                && electorate.any(it -> it.believed() && it.stance(now, name()) == Stance.OWNING)) {
            if (bundle.all(resources::wanted)) {
                log.released(
                        Optional.empty(), OwnershipReason.CONFLICT, "another node has taken over");
            }
            bundle.names().forEach(resources::release);
        }
    }

    /** Adopts running groups that a changed haresources has moved into this bundle. */
    void renamed(Moment now) {
        if ((stance == Stance.IDLE || stance == Stance.ASKING) && bundle.any(resources::holds)) {
            found(now, Optional.empty());
            regrouped = true;
        }
    }

    /** For {@code ha plan}: copies a failed start from the real cluster, whatever the stance. */
    void restoreFailedStart(Moment now) {
        setStance(now, Stance.UNFIT);
    }

    private void enter(Moment now, Transition transition) {
        setStance(now, transition.apply(stance));
    }

    private void setStance(Moment now, Stance next) {
        if (next.holdsVotes() && !stance.holdsVotes()) {
            askedFrom = electorate.nextBeat();
        }
        // The first acquisition of a group that never had an owner is not a move.
        if (everOwned && (next == Stance.OWNING || stance == Stance.OWNING)) {
            preemption.moved(now);
        }
        everOwned |= next == Stance.OWNING;
        regrouped = false;
        stance = next;
        since = now;
        if (next != Stance.OWNING) {
            preemption.end();
        }
    }

    // ---- votes ----

    /** Whether the peer voted for this node after it had received this node's request. */
    private boolean hasVoted(PeerOwnershipState voter) {
        long life = countsFrom.getOrDefault(voter.name(), 0L);
        return stance.holdsVotes() && voter.hasVoted(name(), electorate.self(), askedFrom, life);
    }

    /**
     * A restarted voter may vote for another node once it learns that this one is only a candidate.
     * Its vote for an owner stays valid, because it learns of the owner first.
     */
    void voterRestarted(PeerOwnershipState voter) {
        if (stance != Stance.OWNING) {
            countsFrom.put(voter.name(), voter.incarnation());
        }
    }

    long voteCount() {
        return electorate.members().stream().filter(this::hasVoted).count();
    }

    private Moment supportedUntil(boolean ownVote) {
        boolean has = stance == Stance.OWNING || stance == Stance.RELEASING;
        Majority majority = electorate.majority();
        Moment elected =
                has && !majority.decides()
                        ? Moment.NEVER
                        : majority.supportedUntil(this::hasVoted, ownVote);
        return stance.occupies() ? majority.retainedUntil(elected, this::hasVoted) : elected;
    }

    // ---- evaluation ----

    /** Advances the state machine; returns true if the stance has changed. */
    boolean settle(Moment now, boolean ownVote, boolean ends) {
        Stance before = stance;
        offer = Optional.empty();
        // The report of a silent peer may precede the reload that has merged or renamed the parts.
        boolean occupied =
                bundle.parts().stream().anyMatch(it -> electorate.occupiedByOther(now, it));
        everOwned |= occupied;
        log.observeOwner(now, occupied);
        schedule.observe(now, occupied);
        contested = contested(now);
        settleHandover(now, occupied);
        boolean majority = stance.holdsVotes() && !now.reached(supportedUntil(ownVote));
        switch (stance) {
            case IDLE -> settleIdle(now, occupied, ends);
            case ASKING -> settleAsking(now, occupied, majority, ends);
            case OWNING -> settleOwning(now, majority, ends);
            case FOUND -> settleFound(now, occupied, majority, ownVote, ends);
            case RELEASING -> settleReleasing(now, majority && !ends);
            case UNFIT -> {
                boolean last = !electorate.otherEligible(now, this);
                Moment until =
                        since.plus(last ? GroupRunner.RETRY : HealthReport.FAILED_START_TIMEOUT);
                boolean ordered =
                        electorate.handedToUs(name()).filter(Handover::manual).isPresent();
                boolean again = now.reached(until) || ordered || !electorate.otherPresent(this);
                if (again || bundle.any(resources::cleared)) {
                    enter(now, Transition.RETRY);
                }
            }
        }
        if (stance == Stance.RELEASING) {
            abortUnlessAwaited(now, ownVote);
        }
        return stance != before;
    }

    /** A running start may finish only while the other nodes wait for this node's stop. */
    private void abortUnlessAwaited(Moment now, boolean ownVote) {
        if (now.reached(supportedUntil(ownVote))) {
            bundle.names().forEach(it -> resources.abort(it, "no majority for this node"));
        } else if (takenByOther(now)) {
            bundle.names().forEach(it -> resources.abort(it, "another node runs the group"));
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
    boolean unstarted() {
        return notBegun() && failedHere();
    }

    private boolean notBegun() {
        return stance == Stance.OWNING && !electorate.majority().decides() && released();
    }

    /** Drops an unstarted bundle when a peer returns, since the peer may run it. */
    void reconsider(Moment now) {
        if (notBegun() && !bundle.empty()) {
            enter(now, Transition.DROP_UNSTARTED);
        }
    }

    /** Releases the bundle, so that nothing starts, if its votes have expired; true if so. */
    boolean expireVotes(Moment now, boolean ownVote) {
        boolean lost = stance == Stance.OWNING && now.reached(supportedUntil(ownVote));
        if (lost) {
            lose(now);
        }
        return lost;
    }

    /** A line that was removed here is handed over to no node, though peers may still have it. */
    private void end(Moment now) {
        if (electorate.admin().evicts(this)) {
            release(now, nextOwner(now, false), OwnershipReason.STANDBY, "this node is in standby");
        } else if (electorate.memberChange().evictsGroups()) {
            giveUp(now, OwnershipReason.CONFIGURATION, "this node is becoming a witness");
        } else if (electorate.willing()) {
            giveUp(now, OwnershipReason.CONFIGURATION, "haresources has changed");
        } else {
            Optional<String> unarmed = electorate.selfFence().unarmed();
            var reason = unarmed.isPresent() ? OwnershipReason.WATCHDOG : OwnershipReason.SHUTDOWN;
            release(now, nextOwner(now, false), reason, unarmed.orElse("this node is stopping"));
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
        boolean done = !stance.occupies() && (occupied || now.reached(handoverUntil));
        boolean futile = handover.filter(it -> !electorate.takes(now, it, this)).isPresent();
        if (done || futile) {
            endHandover();
        }
    }

    private void endHandover() {
        handover = Optional.empty();
        handoverUntil = Moment.NEVER;
    }

    private void settleIdle(Moment now, boolean occupied, boolean ends) {
        boolean free = !ends && !occupied;
        if (free && schedule.due(now) && winnable() && !electorate.betterNodeRequests(now, this)) {
            enter(now, Transition.REQUEST);
        }
    }

    private boolean winnable() {
        return electorate.votesElsewhere(name()) <= electorate.majority().votesToSpare();
    }

    private void settleAsking(Moment now, boolean occupied, boolean majority, boolean ends) {
        if (ends || !electorate.eligible(now, electorate.self(), this)) {
            enter(now, Transition.WITHDRAW);
        } else if (majority && !occupied && objection(now).isEmpty()) {
            own(now, Transition.WIN, log.whyHere(now) + log.voters());
        } else if (occupied || electorate.betterNodeRequests(now, this)) {
            enter(now, Transition.WITHDRAW);
        } else if (now.reached(since.plus(electorate.voteTimeout()))) {
            schedule.timedOut(now);
            enter(now, Transition.WITHDRAW);
        }
    }

    Optional<String> objection(Moment now) {
        return electorate.selfFence().objection(now, electorate, this);
    }

    private void own(Moment now, Transition transition, String because) {
        Optional<Handover> given = electorate.handedToUs(name());
        log.acquired(now, given, because);
        // The target of any earlier handover from this node did not take the bundle.
        endHandover();
        Optional<Moment> moveEnd = foundMoveEnd.filter(_ -> stance == Stance.FOUND);
        enter(now, transition);
        moveEnd.ifPresentOrElse(
                end -> preemption.resume(now, end), () -> preemption.begin(now, given));
    }

    private void settleOwning(Moment now, boolean majority, boolean ends) {
        Optional<DualOwnership.Loss> loss = electorate.dualOwnership().loss(now, this);
        if (ends) {
            end(now);
        } else if (!majority) {
            lose(now);
        } else if (loss.isPresent()) {
            outbox.announce(ERROR, explanation().dualOwnershipMessage(loss.get().to()));
            giveUp(now, OwnershipReason.CONFLICT, loss.get().because());
        } else if (electorate.admin().probed(this) && released()) {
            giveUp(now, OwnershipReason.MAINTENANCE, "not running here after maintenance");
        } else if (failedHere()) {
            if (!preemption.held(now) && electorate.otherEligible(now, this)) {
                leaveToOthers(now);
            }
        } else {
            preemption.evaluate(now, running()).ifPresent(it -> handOver(now, it));
        }
    }

    private void handOver(Moment now, Preemption.Move move) {
        if (electorate.translated()) {
            offer = Optional.of(move);
        } else {
            Handover to = new Handover(move.to(), false, Duration.ZERO);
            release(now, Optional.of(to), move.motive().released(), move.because());
        }
    }

    /** A move that waits for the target node to agree; see {@link Electorate#translated}. */
    Optional<Preemption.Move> offer() {
        return offer;
    }

    /** Releases the bundle to a peer that has agreed to take it, or takes it on its own. */
    void cede(Moment now, Optional<Handover> to, String because) {
        leftToOthers = failedHere();
        var reason = leftToOthers ? OwnershipReason.FAILED_START : OwnershipReason.LEGACY_PEER;
        release(now, to, reason, because);
    }

    /** Logs a decision, unless the bundle has no groups. */
    void logDecision(String line, String because) {
        if (!bundle.empty()) {
            outbox.decide(INFO, line, because);
        }
    }

    /** Releases after a failed start; other groups of the bundle are stopped first. */
    private void leaveToOthers(Moment now) {
        String failed =
                bundle.names().stream()
                        .filter(resources::failedHere)
                        .map(GroupName::text)
                        .collect(Collectors.joining(", "));
        if (electorate.translated()) {
            NodeName to = electorate.bestOther(now, this).orElseThrow();
            handOver(
                    now,
                    new Preemption.Move(
                            to,
                            MoveReason.FAILED_START,
                            "group %s failed to start on this node".formatted(failed)));
            return;
        }
        log.leftToOthers(failed);
        leftToOthers = !released();
        enter(now, leftToOthers ? Transition.RELEASE : Transition.FAIL);
    }

    private void settleFound(
            Moment now, boolean occupied, boolean majority, boolean ownVote, boolean ends) {
        Optional<DualOwnership.Loss> loss = electorate.dualOwnership().resourceLoss(this);
        boolean backed = majority && electorate.memberChange().reliesOnBacking();
        boolean mayAdopt = objection(now).isEmpty() && !mayBelongToSilentPeer(now);
        if (ends) {
            end(now);
        } else if (!ranUnderAnotherName() && !electorate.mayOwn(electorate.self(), this)) {
            giveUp(now, OwnershipReason.CONFIGURATION, "this node is not an allowed owner");
        } else if (regrouped
                ? !electorate.quorate(now) && !backed
                : electorate.majority().expired(now)) {
            // Neither a new name nor a new daemon extends the votes that the group had.
            lose(now);
        } else if (loss.isPresent()) {
            giveUp(now, OwnershipReason.CONFLICT, loss.get().because());
        } else if (majority && !occupied && mayAdopt) {
            own(now, Transition.ADOPT, "already running on this node" + log.voters());
        } else if (backed && !contested && mayAdopt) {
            own(
                    now,
                    Transition.ADOPT_BACKED,
                    "already running on this node while the cluster settings change");
        } else if (!majority && takenByOther(now)) {
            settleFoundTwice(now, ownVote);
        } else if (now.reached(since.plus(electorate.voteTimeout()))
                && !electorate.selfFence().awaitsOwnVote(now, since, electorate, this)) {
            if (electorate.majority().decides()
                    || (!majority && electorate.memberChange().isChanging())) {
                lose(now);
            } else if (!occupied && electorate.votesForUnreachable(name())) {
                giveUp(now, OwnershipReason.QUORUM, "a peer votes for an unreachable node");
            } else if (!occupied && !electorate.any(electorate::reachableOnlyElsewhere)) {
                own(
                        now,
                        Transition.ADOPT_UNOPPOSED,
                        "already running on this node, and no other node claims ownership");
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
        return regrouped && bundle.any(resources::inherited);
    }

    /** If both nodes of a pair found it, or parts of it, the preferred node keeps it. */
    private void settleFoundTwice(Moment now, boolean ownVote) {
        if (regrouped && electorate.peerMayLackLines()) {
            return;
        }
        boolean atHome =
                electorate.onlyPeer().isPresent() && bundle.preferred().equals(electorate.self());
        boolean peerYields = atHome && ownVote && electorate.owners(now, this).isEmpty();
        if (atHome && regrouped) {
            own(
                    now,
                    Transition.ADOPT_MERGED,
                    "already partly running on this node, which is the preferred node");
        } else if (!peerYields) {
            giveUp(now, OwnershipReason.CONFLICT, "another node has taken over");
        }
    }

    boolean takenByOther(Moment now) {
        return electorate.any(member -> member.hasTaken(now, name()));
    }

    private void settleReleasing(Moment now, boolean mayKeep) {
        if (released()) {
            handoverUntil = now.plus(HANDOVER_TIMEOUT);
            enter(now, leftToOthers ? Transition.FINISH_FAILED_RELEASE : Transition.FINISH_RELEASE);
            leftToOthers = false;
        } else if (mayKeep && handover.isPresent() && bundle.any(resources::blocked)) {
            outbox.decide(
                    WARN, bundle.asSubject() + " kept on this node", "a resource failed to stop");
            handover = Optional.empty();
            leftToOthers = false;
            enter(now, Transition.KEEP_BLOCKED);
            preemption.stopFailed(now);
        }
    }

    private void giveUp(Moment now, OwnershipReason reason, String because) {
        release(now, Optional.empty(), reason, because);
    }

    /** Releases the bundle, optionally naming the node that should take it. */
    void release(Moment now, Optional<Handover> to, OwnershipReason reason, String because) {
        if (stance == Stance.RELEASING) {
            return;
        }
        log.released(to, reason, because);
        handover = to;
        handoverUntil = Moment.NEVER;
        enter(now, Transition.RELEASE);
    }

    /** The handover to the best other node, for a bundle that leaves this node. */
    Optional<Handover> nextOwner(Moment now, boolean moved) {
        Optional<NodeName> best = electorate.bestOther(now, this);
        return (moved ? best.or(() -> electorate.readyOther(this)) : best)
                .map(to -> new Handover(to, moved, Duration.ZERO));
    }

    /** Ignores a recent start failure because the bundle is requested here. */
    void tryAgain(Moment now) {
        if (stance == Stance.UNFIT) {
            enter(now, Transition.RETRY);
        }
    }

    /** Why the bundle stays here for now, although the ping nodes favour the other node. */
    Optional<String> heldBack(Moment now, NodeName to) {
        return stance == Stance.OWNING ? preemption.heldBack(now, to) : Optional.empty();
    }

    Optional<Handover> handover() {
        return handover;
    }

    /**
     * The stance that this node reports to its peers.
     *
     * @param together a changed haresources may have moved a running group into this resource set
     */
    Stance reportedStance(Phase phase, boolean together) {
        if (!phase.joined() && !released()) {
            return Stance.FOUND;
        }
        if (stance == Stance.IDLE && together && !released()) {
            return Stance.RELEASING;
        }
        if (!stance.occupies() && bundle.any(resources::holds)) {
            // A reload has moved running resources into it; peers must never see them as stopped.
            return together || stance == Stance.UNFIT ? Stance.RELEASING : Stance.FOUND;
        }
        // An owner retries a failed start without a new vote, so with fencing it keeps its claim.
        boolean withdrawn =
                unstarted()
                        && !electorate.any(PeerOwnershipState::present)
                        && !electorate.reliesOnFences();
        return withdrawn ? Stance.UNFIT : stance;
    }

    TargetState wish(GroupName group, boolean mayStart) {
        return bundle.excludes(electorate.self(), group)
                ? TargetState.UNWANTED
                : electorate.admin().restrict(group, wish(mayStart));
    }

    TargetState wish(boolean mayStart) {
        return switch (stance) {
            case OWNING -> contested || !mayStart ? TargetState.UNDECIDED : TargetState.WANTED;
            case FOUND -> TargetState.UNDECIDED;
            case IDLE, ASKING, RELEASING, UNFIT -> TargetState.UNWANTED;
        };
    }

    boolean settled() {
        return switch (stance) {
            case IDLE, OWNING, UNFIT -> handover.isEmpty();
            case ASKING, FOUND, RELEASING -> false;
        };
    }

    /** Whether any peer heartbeat can change the state, even one with unchanged content. */
    boolean inProgress() {
        boolean starts = stance == Stance.OWNING && !running();
        return !settled() || starts || preemption.undecided();
    }

    /** Schedules the next evaluation, in case no event triggers one earlier. */
    void scheduleEvaluation(Moment now, boolean ownVote) {
        evaluateAt = wakeAt(now, ownVote);
    }

    Moment evaluateAt() {
        return evaluateAt;
    }

    private Moment wakeAt(Moment now, boolean ownVote) {
        Moment wake = stance.occupies() ? Moment.NEVER : handoverUntil;
        wake = Moment.earlier(wake, preemption.wakeAt(now, stance.occupies()));
        Moment limit =
                switch (stance) {
                    case IDLE -> schedule.wakeAt(now);
                    case ASKING, FOUND -> voteTimeoutEnd(now);
                    case OWNING -> supportedUntil(ownVote);
                    case RELEASING ->
                            now.reached(supportedUntil(ownVote))
                                    ? Moment.NEVER
                                    : supportedUntil(ownVote);
                    case UNFIT -> unfitUntil(now);
                };
        return Moment.earlier(wake, limit);
    }

    private Moment voteTimeoutEnd(Moment now) {
        Moment end = since.plus(electorate.voteTimeout());
        return now.reached(end) ? Moment.NEVER : end;
    }

    private Moment unfitUntil(Moment now) {
        Moment retry = since.plus(GroupRunner.RETRY);
        return now.reached(retry) ? since.plus(HealthReport.FAILED_START_TIMEOUT) : retry;
    }

    boolean manuallyPlaced() {
        return manualMoveEnd().filter(Moment.NEVER::equals).isPresent();
    }

    /** Until when a manual move keeps the bundle here. */
    Optional<Moment> manualMoveEnd() {
        return stance == Stance.FOUND ? foundMoveEnd : preemption.manualMoveEnd();
    }

    CandidacyExplanation explanation() {
        return new CandidacyExplanation(this, electorate, preemption);
    }
}
