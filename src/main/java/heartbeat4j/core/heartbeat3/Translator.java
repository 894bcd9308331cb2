package heartbeat4j.core.heartbeat3;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.StallDetector;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Body.AskResources.Step;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.ownership.ForwardingOwnership;
import heartbeat4j.core.ownership.Motive;
import heartbeat4j.core.ownership.Moves;
import heartbeat4j.core.ownership.OwnershipProtocol;
import heartbeat4j.core.ownership.PeerAcknowledgements;
import heartbeat4j.core.ownership.Phase;
import heartbeat4j.core.ownership.RuleContext;
import heartbeat4j.core.ownership.Sides;
import heartbeat4j.core.ownership.Stage;
import heartbeat4j.core.ownership.VotingOwnership;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.Wait;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Adapts the ownership protocol to a peer that knows only local and foreign resource sets:
 * Heartbeat 3, or an earlier release. The peer's messages become ownership reports and votes, and
 * local decisions become Heartbeat's resource reports and standby exchanges.
 */
public final class Translator extends ForwardingOwnership {
    /** Joining, yielding, becoming stable and taking may follow from each other in one step. */
    private static final int ROUNDS_MAX = 5;

    /** When this changes, the peer's translated report may change too. */
    private record Progress(Phase phase, Holdings kept, Holdings releasing) {}

    private final Transmitter transmitter;
    private final Outbox outbox;
    private final ResourceTable resources;
    private final Stage stage;
    private final PeerSides other;
    private final VotingOwnership rules;
    private final Sides sides;
    private final Reports reports;
    private final BesideHeartbeat beside;
    private final SideVotes votes;
    private final Standby standby;
    private final BrokenHandOver broken;
    private final HandOvers handOvers;
    private Moment now;
    private Optional<String> leaveLater = Optional.empty();

    public Translator(Policy policy, Peer peer, RuleContext context, Moment now) {
        this.now = now;
        this.transmitter = context.transmitter();
        this.outbox = context.outbox();
        this.resources = context.resources();
        this.stage = context.stage();
        this.other = new PeerSides(peer);
        this.rules = new VotingOwnership(policy, List.of(peer), Optional.of(other), context, now);
        this.sides = rules.sides();
        this.reports = new Reports(transmitter, resources, other);
        this.beside = new BesideHeartbeat(policy, other, transmitter, reports, resources, outbox);
        this.votes = new SideVotes(policy, sides, resources, other, beside, this::report, now);
        this.broken = new BrokenHandOver(other, transmitter, outbox);
        this.standby = new Standby(votes, broken::calledOff, transmitter, outbox);
        this.handOvers = new HandOvers(policy, context, other, standby, broken, sides);
    }

    @Override
    protected OwnershipProtocol rules() {
        return rules;
    }

    @Override
    public void setPolicy(Policy changed) {
        rules.setPolicy(changed);
        beside.setPolicy(changed);
        votes.setPolicy(changed);
        handOvers.setPolicy(changed);
    }

    @Override
    public void beginStep(Moment moment, StallDetector pulse, Event event) {
        now = moment;
        votes.beginStep(moment, pulse);
        rules.beginStep(moment, pulse, event);
    }

    @Override
    public boolean retire() {
        standby.cancel("the ownership protocol has changed");
        return rules.retire();
    }

    // ---- peer state changes ----

    @Override
    public void peerDied(Peer peer) {
        if (!standby.idle()) {
            other.unsettle();
        }
        rules.peerDied(peer);
        if (standby.owesAWord()) {
            broken.calledOff();
        }
        breakOff("is dead");
        beside.forget();
    }

    @Override
    public void peerChangedLife(Peer peer, Membership.LifeChange change) {
        rules.peerChangedLife(peer, change);
        switch (change) {
            case NONE -> {}
            case FIRST_HEARD, RESTARTED -> {
                breakOff("has restarted");
                other.forget();
                beside.otherBeganLife();
                broken.forget();
            }
            case RETURNED -> {
                breakOff("returned after a partition");
                other.forget();
                beside.returned(now);
                broken.peerReturned();
                reports.again();
            }
        }
    }

    private void breakOff(String what) {
        standby.cancel(other.name() + " " + what);
        votes.forget();
    }

    private void left() {
        outbox.decide(
                INFO,
                "Received shutdown notice from '%s'.".formatted(other.name()),
                "it has stopped all its resources");
        ended("has shut down");
    }

    private void ended(String how) {
        breakOff(how);
        other.leave();
        beside.forget();
    }

    // ---- peer messages ----

    @Override
    public void arrived(Message message) {
        long sequence = message.header().sequence();
        switch (message.body()) {
            case Body.Status status -> {
                if (status.claim().isPresent()) {
                    claimed(sequence, status.claim().get());
                } else if (status.state().equals(Peer.ACTIVE)) {
                    other.heardPlain();
                }
            }
            case Body.Starting _ -> {
                other.starting(sequence);
                beside.otherStarts(phase());
                reports.again();
            }
            case Body.ResourceReport report -> {
                if (report.claim().isPresent()) {
                    claimed(sequence, report.claim().get());
                } else if (phase().joined() && !other.claims()) {
                    reported(sequence, report);
                }
            }
            case Body.AskResources words -> said(message, words);
            case Body.TakeoverRequest(String scope) -> {
                if (other.speaksToUs(sequence)) {
                    handOvers.otherWants(now, scope);
                }
            }
            case Body.ShutdownDone _ -> {
                if (other.informed() || !other.claims()) {
                    left();
                }
            }
            case Body.FenceReport(String node, _) -> {
                if (phase().joined()) {
                    beside.fenced(now, node);
                }
            }
            case Body.Retransmit request -> {
                // Heartbeat 3 treats the report that arrives last as the newest.
                if (other.plain() && transmitter.repeatsReport(request)) {
                    reports.repeated(now);
                }
            }
            case Body.GroupRequest(String group) -> beside.groupAsked(group);
            case Body.GroupRequestAnswer answer -> beside.groupAnswered(sequence, answer);
            case Body.Ack _,
                    Body.CannotRetransmit _,
                    Body.PingStatus _,
                    Body.RequestNodes _,
                    Body.ReplyNodes _,
                    Body.ClientQuery _,
                    Body.ClientAnswer _,
                    Body.MoveRequest _,
                    Body.Custom _,
                    Body.Unreadable _ -> {}
        }
    }

    private void claimed(long sequence, Body.Claim claim) {
        boolean wasStable = other.stable();
        other.claimed(now, sequence, claim, transmitter);
        becameStable(wasStable);
    }

    private void reported(long sequence, Body.ResourceReport report) {
        boolean wasStable = other.stable();
        other.reported(sequence, report);
        becameStable(wasStable);
        // The peer may have received reports out of order and be waiting for a response. It
        // responds to a response only in that case.
        reports.again();
    }

    private void becameStable(boolean wasStable) {
        if (!wasStable && other.stable()) {
            outbox.announce(INFO, "remote resource transition completed.");
            reports.again();
        }
    }

    private void said(Message message, Body.AskResources words) {
        long sequence = message.header().sequence();
        boolean done = words.step() == Step.DONE;
        boolean ready = phase().stable() && (done || other.wasReadyAt(sequence));
        // A refusal is not a step: it may overtake the previous step.
        boolean step = words.step() != Step.NOT;
        boolean heard = step ? other.nextWord(sequence) : other.speaksToUs(sequence);

        if (heard) {
            boolean followed = standby.said(now, other, message, words, ready, handOvers.weYield());
            if (step && followed) {
                other.followed(sequence);
            }
            if (words.step() == Step.ME && followed) {
                votes.expect(handOvers.ordered(words.scope().swapped(), message));
            }
        } else {
            standby.unheard(other, words);
        }
        if (standby.moves()) {
            broken.forget();
        } else {
            broken.inVain(words);
        }
    }

    // ---- operator commands ----

    @Override
    public Optional<String> begin(Holdings scope, Motive motive, String because) {
        return handOvers.legacyRefusal().or(() -> handOvers.begin(now, scope, motive, because));
    }

    @Override
    public Optional<String> askForTakeover(String scope) {
        return handOvers.legacyRefusal().or(() -> handOvers.askForTakeover(scope));
    }

    @Override
    public Optional<String> move(Event.Order.Move order) {
        return Optional.of(
                Moves.TOGETHER.formatted(
                        other.name() + " runs Heartbeat 3 or an earlier heartbeat4j"));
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
        standby.cancel("this node is shutting down");
        rules.leave(why);
        report("shutdown");
    }

    @Override
    public void assumeTakenOver(String why) {
        standby.cancel(why);
        rules.assumeTakenOver(why);
    }

    @Override
    public void heedPings(boolean home, boolean away) {
        rules.heedPings(home, away);
        handOvers.heedPings(home, away);
    }

    // ---- evaluation ----

    @Override
    public void settle(boolean communicationUp) {
        if (sides.peerOff() && !other.absent()) {
            ended("has been fenced");
        }
        if (phase().stable() && standby.idle()) {
            broken.settle();
        }
        boolean joins = !phase().decided();
        for (int round = 0; round < ROUNDS_MAX; round++) {
            Progress before = progress();
            standby.settle(now, other);
            beside.settle(now, phase(), mine()).ifPresent(this::assumeTakenOver);
            if (!standby.binds(other)) {
                leaveLater.ifPresent(this::leave);
            }
            rules.hear(votes.translate(phase(), joins, standby));
            rules.settle(communicationUp);
            if (phase() instanceof Phase.Starting) {
                join(before.phase());
            }
            if (leaving() || progress().equals(before)) {
                break;
            }
        }
        if (silent()) {
            standby.cancel("this node is releasing all resources");
        }
        handOvers.settle(now, !other.plain() || reports.toldStable());
        if (reports()) {
            reports.settle(now, mine(), phase(), standby.idle());
        }
    }

    private Progress progress() {
        return new Progress(phase(), sides.kept(), sides.releasing());
    }

    /** Queries the peer's resources, and becomes stable once none of them is left running here. */
    private void join(Phase before) {
        if (other.absent()) {
            stage.enter(new Phase.Stable(), "no peer is available");
        } else if (before instanceof Phase.Init) {
            if (beside.tells()) {
                transmitter.send(new Body.Starting());
                other.asked();
            }
        } else if (beside.groupwise()) {
            votes.keepOnly(beside.firstHoldings(mine()));
            stage.enter(
                    new Phase.Stable(),
                    "the peer uses legacy failback and requests groups individually");
        } else if (votes.introduced()
                && (sides.releasing() == Holdings.NONE || votes.blocked(sides.releasing()))) {
            if (other.holdings().foreign()) {
                outbox.decide(
                        INFO,
                        "Local Resource acquisition completed. (none)",
                        other.name() + " holds the local groups of this node");
            }
            stage.enter(new Phase.Stable(), other.name() + " has reported its resources");
        }
    }

    @Override
    public List<Wait> waits() {
        boolean asks = phase() instanceof Phase.Starting && !votes.introduced();
        return asks
                ? List.of(
                        Wait.atMostUntil(
                                Moment.NEVER,
                                "Groups are not acquired",
                                other.name() + " has not reported its resources"))
                : rules.waits();
    }

    @Override
    public Moment wakeAt() {
        Moment wake =
                Moment.earlier(rules.wakeAt(), Moment.earlier(standby.wakeAt(), beside.wakeAt()));
        return reports() ? Moment.earlier(wake, reports.wakeAt()) : wake;
    }

    // ---- queries ----

    private void report(String info) {
        if (beside.tells()) {
            reports.report(mine(), phase(), standby.idle(), info);
        }
    }

    private boolean reports() {
        return phase().joined() && !leaving() && beside.tells();
    }

    @Override
    public Body.Status heartbeat(String state, Duration deadtime) {
        Holdings claimed = other.absent() ? mine().minus(sides.unstarted()) : mine();
        return new Body.Status(
                state,
                OptionalLong.of(deadtime.toMillis()),
                true,
                reports.claim(claimed, phase(), standby.idle()));
    }

    @Override
    public HealthReport fitness(HealthReport alone) {
        HealthReport own = rules.fitness(alone);
        return new HealthReport(
                own.health(), sides.unfit(), own.patience(), own.points(), own.undecided());
    }

    @Override
    public Holdings mine() {
        return leaving() ? Holdings.NONE : votes.mine();
    }

    @Override
    public List<GroupName> coming() {
        return resources.names(standby.coming().minus(mine()));
    }

    @Override
    public Optional<Holdings> heldBy(Peer peer) {
        return Optional.of(other.holdings())
                .filter(_ -> concerns(peer) && !peer.dead() && other.informed());
    }

    @Override
    public boolean handOverIdle() {
        return standby.idle();
    }

    @Override
    public boolean settled() {
        boolean otherSettled =
                other.absent()
                        ? sides.peerGone(now)
                        : (other.ready() && !broken.pending()) || beside.settled();
        return phase().stable()
                && standby.idle()
                && otherSettled
                && resources.settled(Holdings.ALL);
    }

    @Override
    public PeerAcknowledgements listeners() {
        return other.absent() ? PeerAcknowledgements.NONE : other.listener();
    }

    @Override
    public boolean bySides() {
        return true;
    }
}
