package heartbeat4j.core.heartbeat3;

import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Action;
import heartbeat4j.core.Body;
import heartbeat4j.core.Event;
import heartbeat4j.core.Failback;
import heartbeat4j.core.Fitness;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Message;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Outbox;
import heartbeat4j.core.Policy;
import heartbeat4j.core.Status;
import heartbeat4j.core.Wait;
import heartbeat4j.core.Words;
import heartbeat4j.core.groups.Accord;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.membership.OwnPulse;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.ownership.Electorate;
import heartbeat4j.core.ownership.Fences;
import heartbeat4j.core.ownership.Listeners;
import heartbeat4j.core.ownership.Motive;
import heartbeat4j.core.ownership.Moves;
import heartbeat4j.core.ownership.OnlyPeer;
import heartbeat4j.core.ownership.OwnCondition;
import heartbeat4j.core.ownership.Phase;
import heartbeat4j.core.ownership.Placement;
import heartbeat4j.core.ownership.Stage;
import heartbeat4j.core.ownership.Takeover;
import heartbeat4j.core.ownership.Tiebreak;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides which side of the groups this node holds beside one that knows only sides. After every
 * event the wanted holdings are derived anew from what is known, so that nothing depends on one
 * message having arrived.
 */
public final class Pair implements Takeover {
    private final Transmitter transmitter;
    private final Outbox outbox;
    private final ResourceTable resources;
    private final PeerSides other;
    private final Ownership ownership;
    private final Standby standby;
    private final PairRules rules;
    private final Requests requests;
    private final Reports reports;
    private final BesideHeartbeat beside;
    private final Conversation conversation;
    private final SideFence fencing;
    private final Tiebreak tiebreak;
    private final SideHealth sides;
    private final VoluntaryMoves moves;
    private Policy policy;
    private final Stage stage;

    private Moment now;
    private Optional<String> leaveLater = Optional.empty();

    public Pair(
            Policy policy,
            Transmitter transmitter,
            Outbox outbox,
            ResourceTable resources,
            Peer peer,
            Accord accord,
            OwnCondition condition,
            Stage stage,
            Moment now) {
        this.now = now;
        this.policy = policy;
        this.transmitter = transmitter;
        this.outbox = outbox;
        this.resources = resources;
        this.stage = stage;
        this.other = new PeerSides(peer);
        this.reports = new Reports(transmitter, resources, other);
        Electorate electorate =
                new Electorate(policy, List.of(peer), accord, transmitter, condition);
        this.fencing =
                new SideFence(
                        policy,
                        other,
                        electorate,
                        resources,
                        condition.health(),
                        transmitter,
                        outbox,
                        now);
        this.beside = new BesideHeartbeat(policy, other, transmitter, reports, resources, outbox);
        this.tiebreak =
                new Tiebreak(
                        policy,
                        Optional.of(other),
                        fencing::certain,
                        condition.tiebreaker(),
                        outbox,
                        now);
        this.sides = new SideHealth(condition, resources, other, now);
        this.moves = new VoluntaryMoves(policy, resources, condition.health(), sides, outbox);
        this.ownership =
                new Ownership(
                        policy, resources, other, beside, fencing, tiebreak, this::report, now);
        this.standby = new Standby(ownership, transmitter, outbox);
        this.rules = new PairRules(policy, outbox, resources, sides, moves);
        this.requests = new Requests(policy, transmitter, outbox, other, standby, sides);
        this.conversation =
                new Conversation(
                        other, standby, requests, rules, reports, transmitter, outbox, beside);
    }

    @Override
    public void setPolicy(Policy changed) {
        policy = changed;
        ownership.setPolicy(changed);
        rules.setPolicy(changed);
        tiebreak.setPolicy(changed);
        moves.setPolicy(changed);
        beside.setPolicy(changed);
        fencing.setPolicy(changed);
    }

    @Override
    public void beginStep(Moment moment, OwnPulse pulse, Event event) {
        now = moment;
        moves.beginStep();
        fencing.fences().beginStep(pulse);
        ownership.beginStep(moment, moment.reached(pulse.judgeFrom()));
    }

    @Override
    public boolean concerns(Peer peer) {
        return other.peer() == peer;
    }

    @Override
    public boolean retire() {
        standby.cancel("other rules hold from now on");
        fencing.fences().end();
        return mine().foreign() && !rules.owesFailback();
    }

    // ---- what happened ----

    @Override
    public void peerDied(Peer peer) {
        if (!leaving()) {
            // What we do not hold it may have begun to run after its last word, and in the
            // middle of a hand-over nobody can tell at all.
            boolean open = !standby.idle() || mine() != Holdings.ALL;
            fencing.died(now, open);
        }
        conversation.peerDied(peer);
    }

    @Override
    public void peerChangedLife(Peer peer, Membership.LifeChange change) {
        if (change != Membership.LifeChange.NONE) {
            fencing.heard();
            ownership.forgetUnstarted();
        }
        conversation.peerChangedLife(now, change);
    }

    @Override
    public List<GroupName> coming() {
        return resources.names(standby.coming().minus(mine()));
    }

    @Override
    public List<GroupName> inheritance(Peer silent) {
        return concerns(silent) && !leaving()
                ? resources.names(Holdings.ALL.minus(mine()))
                : List.of();
    }

    @Override
    public Moment inherited(Peer silent, Moment death) {
        return silent.addressesGone(policy)
                .map(lease -> Moment.later(death, silent.lastStatus().plus(lease)))
                .orElse(death);
    }

    @Override
    public void arrived(Message message) {
        conversation.arrived(now, phase(), message);
    }

    // ---- what operators want ----

    @Override
    public Optional<String> begin(Holdings scope, Motive motive, String because) {
        return Requests.legacyRefusal(policy)
                .or(() -> requests.begin(now, phase(), scope, motive, because));
    }

    @Override
    public Optional<String> askForTakeover(String scope) {
        return Requests.legacyRefusal(policy).or(() -> requests.askForTakeover(phase(), scope));
    }

    @Override
    public void leave(String why) {
        if (stage.leavesOpenly()) {
            return;
        }
        if (standby.binds(other)) {
            standby.delaysShutdown();
            leaveLater = Optional.of(why);
            return;
        }
        leaveLater = Optional.empty();
        standby.cancel("this node stops");
        fencing.fences().end();
        stage.enter(new Phase.Leaving(false, phase().joined(), why), why);
        ownership.release(Holdings.ALL);
        report("shutdown");
    }

    @Override
    public void assumeTakenOver(String why) {
        if (leaving()) {
            return;
        }
        standby.cancel(why);
        fencing.fences().end();
        stage.enter(new Phase.Leaving(true, phase().joined(), why), why);
        outbox.add(new Action.DropAddresses());
        ownership.release(Holdings.ALL);
    }

    // ---- what follows ----

    @Override
    public void heedPings(boolean home, boolean away) {
        rules.heedPings(home, away);
    }

    @Override
    public List<Wait> waits() {
        return ownership.waits(phase());
    }

    @Override
    public void settle(boolean communicationUp) {
        sides.compare(now);
        standby.settle(now, other);
        beside.settle(now, phase(), mine()).ifPresent(this::assumeTakenOver);
        if (!standby.binds(other)) {
            leaveLater.ifPresent(this::leave);
        }
        if (tiebreak.isolated(now) && holdsAnything()) {
            assumeTakenOver(tiebreak.isolation());
        }
        fencing.settle(now, leaving(), tiebreak.undecided(now));
        if (fencing.endedLife()) {
            conversation.fenced();
        }
        Phase before;
        do {
            before = phase();
            settlePhase(communicationUp);
        } while (phase() != before);
        if (phase().decided()) {
            ownership.want();
        }
        resources.settle(now);
        tiebreak.settle(now);
        moves.settle(now, mine(), phase().stable());
        if (reports()) {
            reports.settle(now, mine(), phase(), standby.idle());
        }
        fencing.tells(now, mine().plus(resources.held()));
    }

    /** A start that has failed would be tried again. */
    private boolean holdsAnything() {
        return !resources.names(mine()).isEmpty() || resources.runs(Holdings.ALL);
    }

    private void settlePhase(boolean communicationUp) {
        switch (phase()) {
            case Phase.Init _ -> settleInit(communicationUp);
            case Phase.Starting _ -> settleStarting();
            case Phase.Yielding(Holdings scope) -> settleYielding(scope);
            case Phase.Stable _ -> settleStable();
            case Phase.Leaving leaving ->
                    stage.settleLeaving(now, leaving, !ownership.otherAbsent());
            case Phase.Left left -> stage.settleLeft(now, left);
        }
    }

    private void settleInit(boolean communicationUp) {
        if (!communicationUp || !resources.probed()) {
            return;
        }
        Holdings found = resources.held();
        ownership.set(found);
        if (found.foreign() && !stage.keepsByOrder()) {
            rules.oweFailback();
        }
        stage.joins(new Phase.Starting());
        if (!ownership.otherAbsent() && tells()) {
            transmitter.send(new Body.Starting());
            other.asked();
        }
    }

    private void settleStarting() {
        if (ownership.otherAbsent()) {
            if (!ownership.awaitsTheDead()) {
                takeEverything();
            }
        } else if (ownership.groupwise()) {
            ownership.set(beside.firstHoldings(mine()));
            stage.enter(new Phase.Stable(), "the other node speaks of single groups only");
        } else if (ownership.mayTake() && other.frank()) {
            Holdings taken = rules.takenMeanwhile(mine(), other);
            if (taken == Holdings.NONE || ownership.blocked(taken)) {
                ownership.set(rules.firstHoldings(mine(), other));
                stage.enter(new Phase.Stable(), "%s told what it holds".formatted(other.name()));
            } else {
                ownership.release(taken);
                stage.enter(
                        new Phase.Yielding(taken), "%s holds it by now".formatted(other.name()));
            }
        }
    }

    private void settleYielding(Holdings scope) {
        boolean stuck = ownership.blocked(scope);
        if (stuck) {
            ownership.take(scope);
        }
        if (stuck || ownership.otherAbsent() || ownership.released(scope)) {
            stage.enter(new Phase.Starting(), "");
        }
    }

    private void takeEverything() {
        if (!mine().foreign()) {
            outbox.decide(
                    WARN,
                    "Resources being acquired from %s.".formatted(other.name()),
                    other.gone() ? "it has left" : "it is dead");
            rules.oweFailback();
        }
        ownership.take(Holdings.ALL);
        if (!phase().stable()) {
            stage.enter(new Phase.Stable(), "there is no other node");
        }
    }

    private void settleStable() {
        if (ownership.otherAbsent()) {
            if (mine() != Holdings.ALL && !ownership.awaitsTheDead()) {
                takeEverything();
            }
            return;
        }
        if (ownership.groupwise()) {
            ownership.set(beside.holdings(mine()));
            return;
        }
        boolean mayTake = standby.idle() && ownership.mayTake();
        ownership.set(rules.holdings(now, mine(), other, mayTake));
        boolean told = !other.plain() || reports.toldStable();
        if (standby.idle() && other.ready() && told) {
            rules.offer(now, mine(), other).ifPresent(it -> requests.begin(now, phase(), it));
            if (standby.idle() && rules.wantsHome(now, mine(), other)) {
                requests.askForTakeover(phase(), "local");
            }
        }
    }

    // ---- what others may know ----

    private void report(String info) {
        if (tells()) {
            reports.report(mine(), phase(), standby.idle(), info);
        }
    }

    private boolean reports() {
        return phase().joined() && !leaving() && tells();
    }

    private boolean tells() {
        return beside.tells();
    }

    @Override
    public Body.Status heartbeat(String state, Duration deadtime) {
        return new Body.Status(
                state,
                OptionalLong.of(deadtime.toMillis()),
                true,
                reports.claim(ownership.claimed(), phase(), standby.idle()));
    }

    @Override
    public Optional<String> move(Event.Order.Move order) {
        return Optional.of(
                Moves.TOGETHER.formatted(
                        other.name() + " runs Heartbeat 3, or an older heartbeat4j"));
    }

    @Override
    public boolean handOverIdle() {
        return standby.idle();
    }

    @Override
    public Holdings mine() {
        return ownership.mine();
    }

    @Override
    public Optional<OnlyPeer> other() {
        return Optional.of(other);
    }

    @Override
    public Optional<Holdings> heldBy(Peer peer) {
        return concerns(peer) && other.informed()
                ? Optional.of(other.holdings())
                : Optional.empty();
    }

    @Override
    public boolean settled() {
        boolean otherSettled =
                ownership.otherAbsent()
                        ? !ownership.awaitsTheDead()
                        : other.ready() || beside.settled();
        return phase().stable()
                && standby.idle()
                && otherSettled
                && resources.settled(Holdings.ALL);
    }

    @Override
    public Listeners listeners() {
        return other.absent() ? Listeners.NONE : other.listener();
    }

    @Override
    public Fences fences() {
        return fencing.fences();
    }

    @Override
    public Optional<String> holdsBack(Holdings scope, Motive motive) {
        return moves.refusal(now, scope, other, motive);
    }

    @Override
    public Fitness fitness(Fitness alone) {
        return new Fitness(
                alone.health(),
                moves.unfit(now),
                tiebreak.patience(),
                alone.points(),
                alone.undecided());
    }

    @Override
    public String tiebreakers() {
        return tiebreak.words(now);
    }

    @Override
    public List<Status.GroupView> explained(List<Status.GroupView> views) {
        Optional<Status.Wanted> local = wanted(Holdings.LOCAL);
        Optional<Status.Wanted> foreign = wanted(Holdings.FOREIGN);
        List<Status.GroupView> all = new ArrayList<>();
        for (Status.GroupView view : views) {
            String reason =
                    Words.clauses(view.reason(), sides.words(view), moves.words(now, view.name()));
            boolean own = view.preferred().equals(policy.self());
            all.add(view.because(reason).placed(Optional.empty(), own ? local : foreign));
        }
        return all;
    }

    private Optional<Status.Wanted> wanted(Holdings side) {
        return sides.placement(side, policy.self(), mine(), phase())
                .verdict(this::whyAway)
                .map(Placement.Verdict::wanted);
    }

    private Optional<String> whyAway(NodeName owner) {
        if (policy.failback() == Failback.OFF || !owner.equals(policy.self())) {
            return Optional.of(Placement.stays(policy.failback(), owner));
        }
        return rules.owesFailback() ? Optional.empty() : Optional.of("it was handed over to it");
    }

    @Override
    public boolean bySides() {
        return true;
    }

    @Override
    public Phase phase() {
        return stage.phase();
    }

    @Override
    public Moment wakeAt() {
        Moment wake = Moment.earlier(standby.wakeAt(), resources.wakeAt());
        wake = Moment.earlier(wake, beside.wakeAt());
        wake = Moment.earlier(wake, ownership.wakeAt());
        if (!leaving()) {
            wake = Moment.earlier(wake, Moment.earlier(moves.wakeAt(now), sides.wakeAt()));
            wake =
                    Moment.earlier(
                            wake, tiebreak.wakeAt(now, tiebreak.inForce() && holdsAnything()));
        }
        wake = reports() ? Moment.earlier(wake, reports.wakeAt()) : wake;
        return Moment.earlier(wake, stage.wakeAt());
    }
}
