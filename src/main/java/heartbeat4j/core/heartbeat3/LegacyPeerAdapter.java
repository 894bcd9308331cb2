package heartbeat4j.core.heartbeat3;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.CommandResult;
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
import heartbeat4j.core.ownership.BundleTable;
import heartbeat4j.core.ownership.ForwardingOwnership;
import heartbeat4j.core.ownership.OwnershipProtocol;
import heartbeat4j.core.ownership.PeerAcknowledgements;
import heartbeat4j.core.ownership.PhaseTracker;
import heartbeat4j.core.ownership.RuleContext;
import heartbeat4j.core.ownership.VotingOwnership;
import heartbeat4j.core.placement.Move;
import heartbeat4j.core.placement.MoveReason;
import heartbeat4j.core.placement.Moves;
import heartbeat4j.core.placement.PingLimits;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.Wait;
import heartbeat4j.core.voting.Phase;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Adapts the ownership protocol to a peer that knows only local and foreign resource sets:
 * Heartbeat 3, or an earlier release. The peer's messages become ownership reports and votes, and
 * local decisions become Heartbeat's resource reports and standby exchanges.
 */
public final class LegacyPeerAdapter extends ForwardingOwnership {
    /** Joining, yielding, becoming stable and taking may follow from each other in one step. */
    private static final int ROUNDS_MAX = 5;

    /** When this changes, the peer's translated report may change too. */
    private record Progress(Phase phase, Holdings kept, Holdings releasing) {}

    private final Transmitter transmitter;
    private final Outbox outbox;
    private final ResourceTable resources;
    private final PhaseTracker stage;
    private final LegacyPeerState other;
    private final VotingOwnership rules;
    private final LegacyResourceSets sides;
    private final Reports reports;
    private final Heartbeat3Quirks quirks;
    private final LegacyVotes votes;
    private final Standby standby;
    private final CancelledHandover broken;
    private final Handovers handovers;
    private Moment now;
    private Optional<String> leaveLater = Optional.empty();

    public LegacyPeerAdapter(Policy policy, Peer peer, RuleContext context, Moment now) {
        this.now = now;
        this.transmitter = context.transmitter();
        this.outbox = context.outbox();
        this.resources = context.resources();
        this.stage = context.stage();
        this.other = new LegacyPeerState(peer);
        Map<GroupName, Move> offers = new TreeMap<>();
        BundleTable table =
                new BundleTable(
                        policy,
                        List.of(peer),
                        (claim, shared) -> new LegacyPlacement(claim, shared, offers),
                        context);
        table.voting().electorate().peer(peer.name()).translate(other);
        this.rules = new VotingOwnership(policy, table, context, now);
        this.sides =
                new LegacyResourceSets(rules.sides(), table.placementContext().health(), offers);
        this.reports = new Reports(transmitter, resources, other);
        this.quirks = new Heartbeat3Quirks(policy, other, transmitter, reports, resources, outbox);
        this.votes = new LegacyVotes(policy, sides, resources, other, quirks, this::report, now);
        this.broken = new CancelledHandover(other, transmitter, outbox);
        this.standby = new Standby(votes, broken::cancelled, transmitter, outbox);
        this.handovers = new Handovers(policy, context, other, standby, broken, sides);
    }

    @Override
    protected OwnershipProtocol rules() {
        return rules;
    }

    @Override
    public void setPolicy(Policy changed) {
        rules.setPolicy(changed);
        quirks.setPolicy(changed);
        votes.setPolicy(changed);
        handovers.setPolicy(changed);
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
        if (standby.owesStep()) {
            broken.cancelled();
        }
        cancelExchange("is dead");
        quirks.forget();
    }

    @Override
    public void peerGenerationChanged(Peer peer, Membership.PeerChange change) {
        rules.peerGenerationChanged(peer, change);
        switch (change) {
            case NONE -> {}
            case FIRST_SEEN, RESTARTED -> {
                cancelExchange("has restarted");
                other.forget();
                quirks.peerRestarted();
                broken.forget();
            }
            case RETURNED -> {
                cancelExchange("returned after a partition");
                other.forget();
                quirks.returned(now);
                broken.peerReturned();
                reports.again();
            }
        }
    }

    private void cancelExchange(String what) {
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
        cancelExchange(how);
        other.leave();
        quirks.forget();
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
                    other.markHeartbeat3();
                }
            }
            case Body.Starting _ -> {
                other.starting(sequence);
                quirks.peerStarting(phase());
                reports.again();
            }
            case Body.ResourceReport report -> {
                if (report.claim().isPresent()) {
                    claimed(sequence, report.claim().get());
                } else if (phase().joined() && !other.claims()) {
                    reported(sequence, report);
                }
            }
            case Body.AskResources words -> standbyStep(message, words);
            case Body.TakeoverRequest(String scope) -> {
                if (other.addressedToUs(sequence)) {
                    handovers.takeoverRequested(now, scope);
                }
            }
            case Body.ShutdownDone _ -> {
                if (other.informed() || !other.claims()) {
                    left();
                }
            }
            case Body.FenceReport(String node, _) -> {
                if (phase().joined()) {
                    quirks.fenced(now, node);
                }
            }
            case Body.Retransmit request -> {
                // Heartbeat 3 treats the report that arrives last as the newest.
                if (other.isHeartbeat3() && transmitter.repeatsReport(request)) {
                    reports.repeated(now);
                }
            }
            case Body.GroupRequest(String group) -> quirks.groupRequested(group);
            case Body.GroupRequestAnswer answer -> quirks.groupAnswered(sequence, answer);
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

    private void standbyStep(Message message, Body.AskResources request) {
        long sequence = message.header().sequence();
        boolean done = request.step() == Step.DONE;
        boolean ready = phase().stable() && (done || other.wasReadyAt(sequence));
        // A refusal is not a step: it may overtake the previous step.
        boolean step = request.step() != Step.NOT;
        boolean heard = step ? other.acceptsStep(sequence) : other.addressedToUs(sequence);

        if (heard) {
            boolean followed =
                    standby.receive(now, other, message, request, ready, handovers.weYield());
            if (step && followed) {
                other.followed(sequence);
            }
            if (request.step() == Step.ME && followed) {
                votes.expect(handovers.manualSets(request.scope().swapped(), message));
            }
        } else {
            standby.rejectStale(other, request);
        }
        if (standby.moves()) {
            broken.forget();
        } else {
            broken.ignoredStep(request);
        }
    }

    // ---- operator commands ----

    @Override
    public CommandResult begin(Holdings scope, MoveReason motive, String because) {
        return CommandResult.runUnless(
                handovers.legacyRefusal(), () -> handovers.begin(now, scope, motive, because));
    }

    @Override
    public CommandResult askForTakeover(String scope) {
        return CommandResult.runUnless(
                handovers.legacyRefusal(), () -> handovers.askForTakeover(scope));
    }

    @Override
    public CommandResult move(Event.OperatorCommand.Move order) {
        return CommandResult.refused(
                Moves.TOGETHER.formatted(
                        other.name() + " runs Heartbeat 3 or an earlier heartbeat4j"));
    }

    @Override
    public void leave(String why) {
        if (stage.shuttingDown()) {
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
    public void setPingLimits(PingLimits limits) {
        rules.setPingLimits(limits);
        handovers.setPingLimits(limits.allowsFailback(), limits.allowsHealthMove());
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
            quirks.settle(now, phase(), mine()).ifPresent(this::assumeTakenOver);
            if (!standby.binds(other)) {
                leaveLater.ifPresent(this::leave);
            }
            rules.applyLegacyReport(votes.translate(phase(), joins, standby));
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
        handovers.settle(now, !other.isHeartbeat3() || reports.reportedStable());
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
            if (quirks.sendsReports()) {
                transmitter.send(new Body.Starting());
                other.asked();
            }
        } else if (quirks.groupwise()) {
            votes.keepOnly(quirks.firstHoldings(mine()));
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
                Moment.earlier(rules.wakeAt(), Moment.earlier(standby.wakeAt(), quirks.wakeAt()));
        return reports() ? Moment.earlier(wake, reports.wakeAt()) : wake;
    }

    // ---- queries ----

    private void report(String info) {
        if (quirks.sendsReports()) {
            reports.report(mine(), phase(), standby.idle(), info);
        }
    }

    private boolean reports() {
        return phase().joined() && !leaving() && quirks.sendsReports();
    }

    @Override
    public Body.Status heartbeat(String state, Duration deadtime) {
        Holdings claimed = other.absent() ? mine().minus(sides.unstarted()) : mine();
        return new Body.Status(
                state,
                OptionalLong.of(deadtime.toMillis()),
                /* protocol= */ true,
                reports.claim(claimed, phase(), standby.idle()));
    }

    @Override
    public HealthReport healthReport(HealthReport alone) {
        HealthReport own = rules.healthReport(alone);
        return new HealthReport(
                own.health(),
                sides.startFailed(),
                own.tiebreakWait(),
                own.penalty(),
                own.undecided());
    }

    @Override
    public Holdings mine() {
        return leaving() ? Holdings.NONE : votes.mine();
    }

    @Override
    public List<GroupName> incomingGroups() {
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
                        : (other.ready() && !broken.pending()) || quirks.settled();
        return phase().stable()
                && standby.idle()
                && otherSettled
                && resources.settled(Holdings.ALL);
    }

    @Override
    public PeerAcknowledgements acknowledgements() {
        return other.absent() ? PeerAcknowledgements.NONE : other.acknowledgements();
    }

    @Override
    public boolean usesLegacyProtocol() {
        return true;
    }
}
