package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.GroupRunner;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.groups.Wish;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.message.OwnershipReport.Handing;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Outbox;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * How this node stands to one group, or to several that move as one.
 *
 * <pre>
 * IDLE --should own it, nobody has it--> ASKING --votes of a majority--> OWNING
 * OWNING --lost the majority, hands it over, leaves--> RELEASING --all stopped--> IDLE
 * OWNING --does not start here, another node could--> UNFIT --after a while--> IDLE
 * found running at the start: FOUND --votes of a majority--> OWNING
 * </pre>
 */
final class Candidacy {
    /** How long the other nodes leave a group to the one to which it is handed over. */
    static final Duration HANDING_LIMIT = Duration.ofSeconds(10);

    private Bundle bundle;
    private final Electorate electorate;
    private final ResourceTable resources;
    private final Outbox outbox;

    /** Of these members only promises of that life or a later one count. */
    private final Map<NodeName, Long> countsFrom = new TreeMap<>();

    private Stance stance = Stance.IDLE;
    private Moment since;
    private long askedFrom;
    private Moment askAgainFrom = Moment.LONG_AGO;
    private Moment unownedSince = Moment.NEVER;
    private Optional<Handing> handing = Optional.empty();
    private Moment handingUntil = Moment.NEVER;
    private Optional<Preemption.Move> offer = Optional.empty();
    private final Preemption preemption;
    private boolean travels;
    private boolean had;
    private boolean regrouped;
    private boolean foundByOrder;
    private boolean leftToOthers;
    private boolean contested;
    private Moment lookAt = Moment.LONG_AGO;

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
        this.preemption = new Preemption(this, electorate);
    }

    Bundle bundle() {
        return bundle;
    }

    void redefine(Bundle changed) {
        if (stance == Stance.OWNING
                && electorate.onlyPeer().isPresent()
                && !changed.home().equals(bundle.home())) {
            preemption.rehomed(changed.home());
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

    /** Nothing of it runs here. */
    boolean released() {
        return bundle.all(resources::released);
    }

    /** This node owns it, and has yet to start some of its resources for the first time. */
    boolean incomplete() {
        return stance == Stance.OWNING && !bundle.all(resources::proven);
    }

    /** Its resources that may be active here. */
    List<Resource> activeResources() {
        return bundle.names().stream().flatMap(it -> resources.active(it).stream()).toList();
    }

    /** A previous daemon left it running, and this one does not own it yet. */
    boolean leftOver() {
        return stance == Stance.FOUND && !regrouped;
    }

    /** It did not start here, just now or lately. */
    boolean unfit() {
        return stance == Stance.UNFIT || leftToOthers || failedHere();
    }

    private boolean failedHere() {
        return bundle.any(resources::failedHere);
    }

    Stance stance() {
        return stance;
    }

    /**
     * A former daemon left it running here, or other rules did.
     *
     * @param ordered an operator wanted it here
     */
    void found(Moment now, boolean ordered) {
        foundByOrder = ordered;
        enter(now, Stance.FOUND);
    }

    /** What a peer owns is stopped at once, although this daemon still waits for absent nodes. */
    void yieldWhileStarting(Moment now) {
        if (!released()
                && electorate.any(it -> it.believed() && it.stance(now, name()) == Stance.OWNING)) {
            if (bundle.all(resources::wanted)) {
                tell("Giving up " + bundle, "another node has taken it meanwhile");
            }
            bundle.names().forEach(resources::release);
        }
    }

    /** What runs here under another name has got this one from a changed haresources. */
    void renamed(Moment now) {
        if ((stance == Stance.IDLE || stance == Stance.ASKING) && bundle.any(resources::holds)) {
            found(now, false);
            regrouped = true;
        }
    }

    private void enter(Moment now, Stance next) {
        if (next.inTheRace() && !stance.inTheRace()) {
            askedFrom = electorate.nextBeat();
        }
        // Where nobody has had it before, it has not moved.
        if (travels && (next == Stance.OWNING || stance == Stance.OWNING)) {
            preemption.moved(now);
        }
        travels |= next == Stance.OWNING;
        regrouped = false;
        stance = next;
        since = now;
        if (next != Stance.OWNING) {
            preemption.end();
        }
    }

    // ---- votes ----

    /** A member has told that it votes for this node, after it had heard that this one asks. */
    private boolean promised(PeerOwnershipState voter) {
        long life = countsFrom.getOrDefault(voter.name(), 0L);
        return stance.inTheRace() && voter.promised(name(), electorate.self(), askedFrom, life);
    }

    /**
     * A voter began a new life, and may vote for somebody else as soon as it has heard that this
     * node only asks. What it promised to an owner it keeps: it hears of the owner first.
     */
    void voterRestarted(PeerOwnershipState voter) {
        if (stance != Stance.OWNING) {
            countsFrom.put(voter.name(), voter.life());
        }
    }

    long promises() {
        return electorate.members().stream().filter(this::promised).count();
    }

    private Moment supportedUntil(boolean ownVote) {
        boolean has = stance == Stance.OWNING || stance == Stance.RELEASING;
        return has && !electorate.majority().decides()
                ? Moment.NEVER
                : electorate.majority().supportedUntil(this::promised, ownVote);
    }

    // ---- what follows ----

    /** Returns true when the stance has changed. */
    boolean settle(Moment now, boolean ownVote, boolean ends) {
        Stance before = stance;
        offer = Optional.empty();
        boolean occupied = electorate.occupiedByOther(now, name());
        travels |= occupied;
        // Before this node takes part, the others have not had their turn either.
        boolean takes =
                electorate.willing()
                        && electorate.admin().excludes(electorate.self(), this).isEmpty();
        boolean unowned = takes && !occupied && !stance.occupies();
        unownedSince = unowned ? Moment.earlier(unownedSince, now) : Moment.NEVER;
        contested = contested(now);
        had = had || stance.occupies() || takenByOther(now);
        settleHanding(now, occupied);
        boolean majority = stance.inTheRace() && !now.reached(supportedUntil(ownVote));
        switch (stance) {
            case IDLE -> settleIdle(now, occupied, ends);
            case ASKING -> settleAsking(now, occupied, majority, ends);
            case OWNING -> settleOwning(now, majority, ends);
            case FOUND -> settleFound(now, occupied, majority, ownVote, ends);
            case RELEASING -> settleReleasing(now, majority && !ends);
            case UNFIT -> {
                boolean last = !electorate.otherEligible(now, this);
                Moment until = since.plus(last ? GroupRunner.RETRY : HealthReport.UNFIT_FOR);
                boolean ordered = electorate.handedToUs(name()).filter(Handing::moved).isPresent();
                boolean again = now.reached(until) || ordered || !electorate.otherPresent(this);
                if (again || bundle.any(resources::cleared)) {
                    enter(now, Stance.IDLE);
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
            bundle.names().forEach(it -> resources.abort(it, "no majority votes for this node"));
        } else if (takenByOther(now)) {
            bundle.names().forEach(it -> resources.abort(it, "another node runs the group"));
        }
    }

    /**
     * After a partition both may own it: nothing more is started before the other one has ended.
     * For that its word is enough even before it is believed.
     */
    private boolean contested(Moment now) {
        return electorate.any(each -> each.stance(now, name()).occupies());
    }

    /**
     * It did not start here, and a node that is missed may live and go on with it: that is not held
     * against such a node, nor claimed when it is heard again.
     */
    boolean unstarted() {
        return notBegun() && failedHere();
    }

    private boolean notBegun() {
        return stance == Stance.OWNING && !electorate.majority().decides() && released();
    }

    /** Another node is heard again, and may have what does not run here. */
    void reconsider(Moment now) {
        if (notBegun() && !bundle.empty()) {
            enter(now, Stance.IDLE);
        }
    }

    /** Without a majority nothing may be started, whatever else happens; true when it is lost. */
    boolean lapse(Moment now, boolean ownVote) {
        boolean lost = stance == Stance.OWNING && now.reached(supportedUntil(ownVote));
        if (lost) {
            lose(now);
        }
        return lost;
    }

    /** A line that is gone here is handed to nobody, though others may still have it. */
    private void end(Moment now) {
        if (electorate.admin().evicts(this)) {
            release(now, nextOwner(now, false), "this node is in standby");
        } else if (electorate.willing()) {
            release(now, Optional.empty(), "haresources has changed");
        } else {
            release(
                    now,
                    nextOwner(now, false),
                    electorate.selfFence().unarmed().orElse("this node leaves"));
        }
    }

    private void lose(Moment now) {
        release(
                now,
                Optional.empty(),
                electorate.quorate(now)
                        ? "no majority votes for this node"
                        : electorate.majority().words(now));
    }

    private void settleHanding(Moment now, boolean occupied) {
        boolean done = !stance.occupies() && (occupied || now.reached(handingUntil));
        boolean vain = handing.filter(it -> !electorate.takes(now, it, this)).isPresent();
        if (done || vain) {
            endHanding();
        }
    }

    private void endHanding() {
        handing = Optional.empty();
        handingUntil = Moment.NEVER;
    }

    private boolean due(Moment now) {
        return electorate.eligible(now, electorate.self(), this) && now.reached(turn(now));
    }

    /** Each node that should take the group rather than this one has a while to do so. */
    private Moment turn(Moment now) {
        if (electorate.translated()) {
            return unownedSince;
        }
        Moment second = unownedSince.plus(electorate.patience());
        if (!had && !now.reached(second) && electorate.expected(now, bundle.home(), this)) {
            // Not before then: at a cold start that spares each node the order of all groups.
            return second;
        }
        int better =
                had ? electorate.eligibleBefore(now, this) : electorate.expectedBefore(now, this);
        if (better > 0 && electorate.peerMayLackLines()) {
            return Moment.NEVER;
        }
        return unownedSince.plus(Durations.times(electorate.patience(), better));
    }

    private void settleIdle(Moment now, boolean occupied, boolean ends) {
        boolean free = !ends && !occupied && now.reached(askAgainFrom);

        if (free && due(now) && winnable() && !electorate.betterAsks(now, this)) {
            enter(now, Stance.ASKING);
        }
    }

    private boolean winnable() {
        return electorate.votesElsewhere(name()) <= electorate.majority().votesToSpare();
    }

    private void settleAsking(Moment now, boolean occupied, boolean majority, boolean ends) {
        if (ends || !electorate.eligible(now, electorate.self(), this)) {
            enter(now, Stance.IDLE);
        } else if (majority && !occupied && objection(now).isEmpty()) {
            own(now, whyHere(now) + voters());
        } else if (occupied || electorate.betterAsks(now, this)) {
            enter(now, Stance.IDLE);
        } else if (now.reached(since.plus(electorate.patience()))) {
            // Votes may be split: the better one asks again earlier.
            int place = 1 + electorate.place(this);
            askAgainFrom =
                    now.plus(Durations.part(Durations.times(electorate.patience(), place), 4));
            enter(now, Stance.IDLE);
        }
    }

    Optional<String> objection(Moment now) {
        return electorate.selfFence().objection(now, electorate, this);
    }

    private String whyHere(Moment now) {
        return explanation()
                .wanted(now)
                .filter(it -> it.node().equals(electorate.self()))
                .map(Status.Wanted::because)
                .orElse("no better node has taken it");
    }

    private String voters() {
        return electorate.majority().decides() ? "; a majority votes for this node" : "";
    }

    private void own(Moment now, String because) {
        Optional<Handing> given = electorate.handedToUs(name());
        tell(
                "Taking " + bundle,
                given.isPresent() ? "it is handed over to this node" + voters() : because);
        // Whoever was to take it from here did not.
        endHanding();
        boolean ordered = stance == Stance.FOUND && foundByOrder;
        enter(now, Stance.OWNING);
        preemption.begin(
                now,
                ordered ? Optional.of(new Handing(electorate.self(), true, Duration.ZERO)) : given);
    }

    private void settleOwning(Moment now, boolean majority, boolean ends) {
        Optional<DualOwnership.Loss> loss = electorate.dualOwnership().loss(now, this);
        if (ends) {
            end(now);
        } else if (!majority) {
            lose(now);
        } else if (loss.isPresent()) {
            outbox.announce(ERROR, explanation().doubled(loss.get().to()));
            release(now, Optional.empty(), loss.get().because());
        } else if (electorate.admin().probed(this) && released()) {
            release(now, Optional.empty(), "nothing of it runs here after maintenance");
        } else if (failedHere()) {
            if (!preemption.held(now) && electorate.otherEligible(now, this)) {
                leaveToOthers(now);
            }
        } else {
            preemption.judge(now, running()).ifPresent(it -> handOn(now, it));
        }
    }

    private void handOn(Moment now, Preemption.Move move) {
        if (electorate.translated()) {
            offer = Optional.of(move);
        } else {
            release(now, Optional.of(new Handing(move.to(), false, Duration.ZERO)), move.because());
        }
    }

    /** A move that waits for the taker to agree; see {@link Electorate#translated}. */
    Optional<Preemption.Move> offer() {
        return offer;
    }

    /** The taker has agreed, or takes it unasked. */
    void cede(Moment now, Optional<Handing> to, String because) {
        leftToOthers = failedHere();
        release(now, to, because);
    }

    /** Nothing is said of a side without groups. */
    void tell(String line, String because) {
        if (!bundle.empty()) {
            outbox.decide(INFO, line, because);
        }
    }

    /** What moves with the group that failed may run, and is stopped first. */
    private void leaveToOthers(Moment now) {
        String failed =
                bundle.names().stream()
                        .filter(resources::failedHere)
                        .map(GroupName::text)
                        .collect(Collectors.joining(", "));
        if (electorate.translated()) {
            NodeName to = electorate.bestOther(now, this).orElseThrow();
            handOn(
                    now,
                    new Preemption.Move(
                            to,
                            Motive.FAILED_START,
                            "group %s does not start here".formatted(failed)));
            return;
        }
        String because = bundle.groups().size() == 1 ? "it does" : failed + " does";
        outbox.decide(WARN, bundle.are() + " left to another node", because + " not start here");
        leftToOthers = !released();
        enter(now, leftToOthers ? Stance.RELEASING : Stance.UNFIT);
    }

    private void settleFound(
            Moment now, boolean occupied, boolean majority, boolean ownVote, boolean ends) {
        Optional<DualOwnership.Loss> loss = electorate.dualOwnership().resourceLoss(this);
        if (ends) {
            end(now);
        } else if (!ranUnderAnotherName() && !electorate.mayOwn(electorate.self(), this)) {
            release(now, Optional.empty(), "this node may not own it");
        } else if (regrouped ? !electorate.quorate(now) : electorate.majority().expired(now)) {
            // Neither a new name nor a new daemon extends the votes that the group had.
            lose(now);
        } else if (loss.isPresent()) {
            release(now, Optional.empty(), loss.get().because());
        } else if (majority && !occupied && objection(now).isEmpty()) {
            own(now, "it runs here" + voters());
        } else if (!majority && takenByOther(now)) {
            settleFoundTwice(now, ownVote);
        } else if (now.reached(since.plus(electorate.patience()))
                && !electorate.selfFence().awaitsOwnVote(now, since, electorate, this)) {
            if (electorate.majority().decides()) {
                lose(now);
            } else if (!occupied && electorate.votesForUnheard(name())) {
                release(now, Optional.empty(), "a peer votes for a node that is not heard here");
            } else if (!occupied && !electorate.any(electorate::heardOnlyElsewhere)) {
                own(now, "it runs here, and no other node has it");
            }
        }
    }

    /** As opposed to a new line whose first status call found something, or failed. */
    private boolean ranUnderAnotherName() {
        return regrouped && bundle.any(resources::inherited);
    }

    /** Where both of two nodes have found it, or parts of a changed line, its own one goes on. */
    private void settleFoundTwice(Moment now, boolean ownVote) {
        if (regrouped && electorate.peerMayLackLines()) {
            return;
        }
        boolean atHome =
                electorate.onlyPeer().isPresent() && bundle.home().equals(electorate.self());
        boolean peerYields = atHome && ownVote && electorate.owners(now, this).isEmpty();
        if (atHome && regrouped) {
            own(now, "a part of it runs here, on its own node");
        } else if (!peerYields) {
            release(now, Optional.empty(), "another node has taken it meanwhile");
        }
    }

    private boolean takenByOther(Moment now) {
        return electorate.any(member -> member.hasTaken(now, name()));
    }

    private void settleReleasing(Moment now, boolean mayKeep) {
        if (released()) {
            handingUntil = now.plus(HANDING_LIMIT);
            enter(now, leftToOthers ? Stance.UNFIT : Stance.IDLE);
            leftToOthers = false;
        } else if (mayKeep && handing.isPresent() && bundle.any(resources::blocked)) {
            outbox.decide(WARN, bundle.are() + " kept here", "it does not stop");
            handing = Optional.empty();
            leftToOthers = false;
            enter(now, Stance.OWNING);
            preemption.stopFailed(now);
        }
    }

    /** Gives the group up, and names who should take it. */
    void release(Moment now, Optional<Handing> to, String because) {
        if (stance == Stance.RELEASING) {
            return;
        }
        tell(
                "Giving up %s%s".formatted(bundle, to.map(it -> " to " + it.to()).orElse("")),
                because);
        handing = to;
        handingUntil = Moment.NEVER;
        enter(now, Stance.RELEASING);
    }

    /** The best of the others, for a group that leaves this node. */
    Optional<Handing> nextOwner(Moment now, boolean moved) {
        Optional<NodeName> best = electorate.bestOther(now, this);
        return (moved ? best.or(() -> electorate.readyOther(this)) : best)
                .map(to -> new Handing(to, moved, Duration.ZERO));
    }

    /** An operator wants it here, although it did not start here lately. */
    void tryAgain(Moment now) {
        if (stance == Stance.UNFIT) {
            enter(now, Stance.IDLE);
        }
    }

    /** Why it stays here for now, although ping nodes speak for that node. */
    Optional<String> heldBack(Moment now, NodeName to) {
        return stance == Stance.OWNING ? preemption.heldBack(now, to) : Optional.empty();
    }

    Optional<Handing> handing() {
        return handing;
    }

    /**
     * The stance that others hear of.
     *
     * @param together a changed haresources may have given a group that runs here to this side
     */
    Stance told(Phase phase, boolean together) {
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

    Wish wish(GroupName group, boolean mayStart) {
        return bundle.excludes(electorate.self(), group)
                ? Wish.UNWANTED
                : electorate.admin().restrict(group, wish(mayStart));
    }

    Wish wish(boolean mayStart) {
        return switch (stance) {
            case OWNING -> contested || !mayStart ? Wish.UNDECIDED : Wish.WANTED;
            case FOUND -> Wish.UNDECIDED;
            case IDLE, ASKING, RELEASING, UNFIT -> Wish.UNWANTED;
        };
    }

    boolean settled() {
        return switch (stance) {
            case IDLE, OWNING, UNFIT -> handing.isEmpty();
            case ASKING, FOUND, RELEASING -> false;
        };
    }

    /** It may change with every heartbeat of another node, whatever that says. */
    boolean underWay() {
        boolean starts = stance == Stance.OWNING && !running();
        return !settled() || starts || preemption.undecided();
    }

    /** Plans when to look again if nothing happens. */
    void judged(Moment now, boolean ownVote) {
        lookAt = wakeAt(now, ownVote);
    }

    Moment lookAt() {
        return lookAt;
    }

    private Moment wakeAt(Moment now, boolean ownVote) {
        Moment wake = stance.occupies() ? Moment.NEVER : handingUntil;
        wake = Moment.earlier(wake, preemption.wakeAt(now, stance.occupies()));
        Moment limit =
                switch (stance) {
                    case IDLE -> idleUntil(now);
                    case ASKING, FOUND -> patienceEnd(now);
                    case OWNING -> supportedUntil(ownVote);
                    case RELEASING ->
                            now.reached(supportedUntil(ownVote))
                                    ? Moment.NEVER
                                    : supportedUntil(ownVote);
                    case UNFIT -> unfitUntil(now);
                };
        return Moment.earlier(wake, limit);
    }

    private Moment patienceEnd(Moment now) {
        Moment end = since.plus(electorate.patience());
        return now.reached(end) ? Moment.NEVER : end;
    }

    private Moment unfitUntil(Moment now) {
        Moment retry = since.plus(GroupRunner.RETRY);
        return now.reached(retry) ? since.plus(HealthReport.UNFIT_FOR) : retry;
    }

    private Moment idleUntil(Moment now) {
        if (unownedSince.equals(Moment.NEVER)
                || !electorate.eligible(now, electorate.self(), this)) {
            return Moment.NEVER;
        }
        Moment due = Moment.later(askAgainFrom, turn(now));
        // What is due already waits for something that another node has to tell.
        return now.reached(due) ? Moment.NEVER : due;
    }

    boolean staysByOrder() {
        return (stance == Stance.FOUND && foundByOrder) || preemption.staysByOrder();
    }

    CandidacyExplanation explanation() {
        return new CandidacyExplanation(this, electorate, preemption);
    }
}
