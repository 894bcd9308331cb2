package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.CommandResult;
import heartbeat4j.core.Durations;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.fencing.Fences;
import heartbeat4j.core.fencing.SelfFence;
import heartbeat4j.core.groups.Checks;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.StallDetector;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.placement.MoveReason;
import heartbeat4j.core.placement.Moves;
import heartbeat4j.core.placement.PingLimits;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.StateChange;
import heartbeat4j.core.step.Wait;
import heartbeat4j.core.voting.Candidacies;
import heartbeat4j.core.voting.Candidacy;
import heartbeat4j.core.voting.Election;
import heartbeat4j.core.voting.Electorate;
import heartbeat4j.core.voting.LegacyPeerReport;
import heartbeat4j.core.voting.OnlyPeer;
import heartbeat4j.core.voting.PeerOwnershipState;
import heartbeat4j.core.voting.Phase;
import heartbeat4j.core.voting.Tiebreak;
import heartbeat4j.core.voting.Voting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Connects voting, fencing and placement to the node: it passes each event to them, and evaluates
 * them in a fixed order. The rules themselves are in their own packages.
 */
public final class VotingOwnership implements OwnershipProtocol {
    /** The batching delay per answer that one peer reads from another; 16 nodes have 210. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(1);

    private final RuleContext context;
    private final Transmitter transmitter;
    private final Outbox outbox;
    private final ResourceTable resources;
    private final Electorate electorate;
    private final Checks checks;
    private final BundleTable table;
    private final Voting voting;
    private final Election election;
    private final SelfFence selfFence;
    private final Moves moves;
    private final ResourceSets sides;
    private final HeartbeatReader heartbeats;
    private final Fences fences;
    private final Tiebreak tiebreak;
    private final DirtyGroups dirty = new DirtyGroups();
    private final Candidacies candidacies;
    private Policy policy;
    private final PhaseTracker stage;
    private Moment now;

    /** The quorum state that was logged last. */
    private boolean wasQuorate;

    private List<OwnershipReport.Entry> entries = List.of();
    private Predicate<GroupName> mayStart = _ -> true;

    /** Creates the protocol, which first waits for the local resources to be probed. */
    public VotingOwnership(Policy policy, Collection<Peer> peers, RuleContext context, Moment now) {
        this(policy, new BundleTable(policy, peers, context.placement(), context), context, now);
    }

    /** Creates the protocol around a table that the caller has adapted to its peer. */
    public VotingOwnership(Policy policy, BundleTable table, RuleContext context, Moment now) {
        LocalCondition own = context.condition();
        this.policy = policy;
        this.context = context;
        this.outbox = context.outbox();
        this.transmitter = context.transmitter();
        this.resources = context.resources();
        this.checks = own.checks();
        this.now = now;
        this.stage = context.stage();
        this.table = table;
        this.voting = table.voting();
        this.electorate = voting.electorate();
        this.selfFence = own.selfFence();
        this.candidacies = table.candidacies();
        this.sides = new ResourceSets(electorate, candidacies.all(), resources, outbox);
        this.election = new Election(now, voting, candidacies, resources);
        this.moves = new Moves(table.placementContext(), candidacies::of, transmitter, outbox);
        this.heartbeats = new HeartbeatReader(voting, sides, moves, dirty, context);
        this.fences =
                new Fences(
                        policy, voting, this::groupsHeldBy, own.health(), transmitter, outbox, now);
        BooleanSupplier certain = () -> fences.runsNothing(electorate.onlyPeer().orElseThrow());
        this.tiebreak = new Tiebreak(policy, other(), certain, own.tiebreaker(), outbox, now);
        bundle();
    }

    /** Applies changes of haresources. */
    private void bundle() {
        if (candidacies.syncWithConfig(now, policy, phase())) {
            checks.colocate(policy);
            dirty.all();
            updateFences();
        }
    }

    @Override
    public void setPolicy(Policy changed) {
        policy = changed;
        electorate.setPolicy(changed);
        fences.setPolicy(changed);
        tiebreak.setPolicy(changed);
        bundle();
    }

    @Override
    public void beginStep(Moment moment, StallDetector pulse, Event event) {
        now = moment;
        fences.beginStep(pulse);
        dirty.onEvent(event);
        if (event instanceof Event.ScriptEnds) {
            dirty.of(
                    entries.stream()
                            .filter(word -> word.stance() != Stance.IDLE)
                            .map(OwnershipReport.Entry::group)
                            .toList());
        }
        // Expire votes first: the end of one script must not start the next without a majority.
        if (election.expireVotes(now)) {
            applyTargets();
        }
    }

    @Override
    public boolean concerns(Peer peer) {
        return electorate.member(peer.name()).isPresent();
    }

    @Override
    public boolean retire() {
        fences.end();
        return sides.within(Holdings.FOREIGN).stream()
                .flatMap(it -> table.placementOf(it).manualMoveEnd().stream())
                .anyMatch(Moment.NEVER::equals);
    }

    // ---- events ----

    @Override
    public void peerDied(Peer peer) {
        // The takeover itself is derived from the peer's state, not from this event.
        if (!leaving()) {
            electorate.onlyPeer().ifPresent(fences::died);
        }
        if (electorate.onlyPeer().filter(PeerOwnershipState::left).isPresent()) {
            outbox.announce(INFO, "Dead node %s gave up resources.".formatted(peer.name()));
        }
    }

    @Override
    public void peerGenerationChanged(Peer peer, Membership.PeerChange change) {
        if (change != Membership.PeerChange.NONE) {
            candidacies.all().forEach(each -> each.reconsider(now));
        }
        switch (change) {
            case NONE -> {}
            case RETURNED -> {
                electorate.member(peer.name()).orElseThrow().returned();
                // The peer may still be serving groups that this node has taken over.
                voting.renewal().answerWith(electorate.nextBeat());
            }
            case FIRST_SEEN, RESTARTED -> {
                PeerOwnershipState member = electorate.member(peer.name()).orElseThrow();
                member.beginGeneration();
                candidacies.all().forEach(each -> each.voterRestarted(member));
            }
        }
    }

    @Override
    public List<GroupName> incomingGroups() {
        return candidacies.bundles().groupsOf(electorate.handedToUs());
    }

    @Override
    public List<GroupName> takeoverGroups(Peer silent) {
        return candidacies.all().stream()
                .filter(
                        each ->
                                concerns(silent)
                                        && !leaving()
                                        && table.ranking()
                                                .isSuccessor(now, each.claim(), silent.name()))
                .flatMap(each -> each.bundle().names().stream())
                .toList();
    }

    @Override
    public Moment takeoverAt(Peer silent, Moment death) {
        return electorate
                .member(silent.name())
                .map(member -> Moment.later(death, member.goneAt()))
                .orElse(death);
    }

    @Override
    public void arrived(Message message) {
        PeerOwnershipState member = electorate.member(message.header().source()).orElseThrow();
        switch (message.body()) {
            case Body.Status status ->
                    heartbeats.read(
                            policy,
                            candidacies.bundles(),
                            member,
                            message.header().sequence(),
                            status);
            case Body.MoveRequest request -> {
                moves.moveRequested(now, phase(), member.name(), request);
                dirty.all();
            }
            case Body.TakeoverRequest(String scope) -> takeoverRequested(scope);
            case Body.ShutdownDone _ -> left(member);
            case Body.Ack _,
                    Body.Retransmit _,
                    Body.CannotRetransmit _,
                    Body.PingStatus _,
                    Body.RequestNodes _,
                    Body.ReplyNodes _,
                    Body.Starting _,
                    Body.ResourceReport _,
                    Body.AskResources _,
                    Body.FenceReport _,
                    Body.GroupRequest _,
                    Body.GroupRequestAnswer _,
                    Body.ClientQuery _,
                    Body.ClientAnswer _,
                    Body.Custom _,
                    Body.Unreadable _ -> {}
        }
    }

    /** Applies the translated report of a peer that uses Heartbeat 3's protocol. */
    public void applyLegacyReport(LegacyPeerReport translation) {
        electorate.onlyPeer().orElseThrow().applyReport(now, translation);
        mayStart = translation.mayStart();
        dirty.all();
    }

    /** Handles hb_takeover in a pair; larger clusters request each group by name. */
    private void takeoverRequested(String scope) {
        Optional<Holdings> theirs = Holdings.parseRequest(scope);
        if (theirs.isPresent() && electorate.onlyPeer().isPresent()) {
            moves.takeoverRequested(now, phase(), sides.within(theirs.get().swapped()));
            dirty.all();
        }
    }

    private void left(PeerOwnershipState member) {
        if (member.generation().compareTo(member.peer().generation()) > 0) {
            // The notice is delayed: another node has relayed the report of a later generation.
            return;
        }
        outbox.decide(
                INFO,
                "Received shutdown notice from '%s'.".formatted(member.name()),
                "it has stopped all its resources");
        member.leave();
    }

    // ---- operator commands ----

    @Override
    public CommandResult begin(Holdings scope, MoveReason motive, String because) {
        dirty.all();
        return scope == Holdings.NONE
                ? CommandResult.refused(Moves.NOTHING)
                : moves.giveAway(now, phase(), sides.within(scope), motive, because);
    }

    @Override
    public Optional<String> holdsBack(Holdings scope) {
        return electorate
                .onlyPeer()
                .flatMap(
                        other ->
                                sides.within(scope).stream()
                                        .flatMap(
                                                it ->
                                                        table
                                                                .placementOf(it)
                                                                .heldBack(now, other.name())
                                                                .stream())
                                        .findFirst());
    }

    @Override
    public CommandResult askForTakeover(String scope) {
        List<Candidacy> groups = sides.within(Holdings.parseRequest(scope).orElse(Holdings.NONE));
        return CommandResult.runUnless(
                Moves.unknown(scope),
                () ->
                        policy.nodes().size() <= 2
                                ? moves.requestTakeover(now, phase(), scope, groups)
                                : moves.requestTakeover(phase(), groups));
    }

    @Override
    public CommandResult move(Event.OperatorCommand.Move order) {
        return moves.order(now, phase(), order);
    }

    @Override
    public void leave(String why) {
        if (stage.shuttingDown()) {
            return;
        }
        stage.enter(new Phase.Leaving(/* rejoin= */ false, phase().joined(), why), why);
    }

    @Override
    public void assumeTakenOver(String why) {
        resources.abortAll(why);
        if (leaving()) {
            return;
        }
        stage.enter(new Phase.Leaving(/* rejoin= */ true, phase().joined(), why), why);
        outbox.add(new Action.DropAddresses());
        fences.stopReporting();
        electorate.updateSelf(/* willing= */ false, checks.points());
        election.releaseAll(now);
        applyTargets();
    }

    @Override
    public void setPingLimits(PingLimits limits) {
        // Ping nodes affect placement only in a pair.
        if (electorate.onlyPeer().isPresent()) {
            table.placementContext().health().setPingLimits(limits);
        }
    }

    // ---- evaluation ----

    @Override
    public void settle(boolean communicationUp) {
        bundle();
        settlePhase(communicationUp);
        electorate.updateSelf(willing(), checks.points());
        settleTiebreak();
        settleAdmin();
        if (phase() instanceof Phase.Init
                && electorate.majority().expired(now)
                && resources.held() != Holdings.NONE) {
            assumeTakenOver("this node lost quorum during startup");
        }
        fences.settle(now, tiebreak.undecided(now));
        voting.relay().settle(now);
        Optional<PeerOwnershipState> partner = electorate.onlyPeer().filter(_ -> phase().stable());
        partner.ifPresent(other -> sides.logPeerLoss(now, other));
        logQuorum();
        evaluate();
        applyTargets();
        partner.filter(other -> !other.translated())
                .ifPresent(other -> sides.logHandover(other, this::settledHere));
        resources.settle(now);
        selfFence.settle(now, electorate, candidacies.claims());
        table.forgetRemoved();
        switch (phase()) {
            case Phase.Leaving leaving ->
                    stage.settleLeaving(
                            now,
                            leaving,
                            electorate.members().stream().anyMatch(PeerOwnershipState::present));
            case Phase.Left left -> stage.settleLeft(now, left);
            case Phase.Init _, Phase.Starting _, Phase.Stable _ -> {}
        }
    }

    /** An isolated node releases the groups that its peer may take over. */
    private void settleTiebreak() {
        if (tiebreak.isolated(now) && holdsAnything()) {
            assumeTakenOver(tiebreak.isolation());
        }
        electorate.onlyPeer().ifPresent(it -> it.awaitTiebreak(tiebreak.awaited(now)));
        tiebreak.settle(now);
        voting.settle(now, tiebreak, candidacies.claims());
    }

    /** What a probe after maintenance has found is treated as if found at daemon start. */
    private void settleAdmin() {
        for (Candidacy each : candidacies.all()) {
            if (voting.admin().pinned(each.claim())
                    && each.bundle().any(resources::takeDiscovered)
                    && phase().stable()
                    && !each.stance().occupies()) {
                each.found(now);
                dirty.all();
            }
        }
        if (voting.admin().settle(now, leaving())) {
            dirty.all();
        }
    }

    /** Includes owned groups that do not run, because a failed start would be retried. */
    private boolean holdsAnything() {
        return resources.runs(Holdings.ALL)
                || candidacies.all().stream()
                        .anyMatch(it -> it.stance() == Stance.OWNING && !it.bundle().empty());
    }

    /** Updates the votes and candidacies of the groups that may have changed. */
    private void evaluate() {
        boolean all = dirty.begin(now, globalInputs(), policy.timing());
        Set<GroupName> groups = new LinkedHashSet<>(dirty.changed());
        if (all) {
            groups.addAll(election.names());
        } else {
            candidacies.all().stream()
                    .filter(each -> each.inProgress() || now.reached(each.evaluateAt()))
                    .forEach(each -> groups.add(each.name()));
        }
        if (groups.isEmpty() && phase().joined()) {
            return;
        }
        List<OwnershipReport.Entry> current = election.evaluate(now, phase(), groups);
        checks.setFailedStarts(candidacies.bundles().groupsOf(current, Stance.UNFIT::equals));
        if (!current.equals(entries)) {
            entries = List.copyOf(current);
            updateFences();
        }
    }

    private DirtyGroups.GlobalInputs globalInputs() {
        return new DirtyGroups.GlobalInputs(
                phase(),
                willing(),
                electorate.quorate(now),
                election.mayElect(now, phase()),
                electorate.memberChange().holdsStarts(),
                electorate.memberChange().evictsGroups(),
                electorate.ownPenalty(),
                electorate.members().stream().map(member -> member.summary(now)).toList());
    }

    private int groupsHeldBy(PeerOwnershipState member) {
        return candidacies.bundles().groupsOf(member.occupied()).size();
    }

    private void updateFences() {
        boolean all = candidacies.all().stream().allMatch(each -> each.stance() == Stance.OWNING);
        fences.holds(now, candidacies.bundles().groupsOf(entries, Stance::occupies), all);
    }

    /** Whether this node takes groups, given a majority. */
    private boolean willing() {
        return phase().stable()
                && !policy.quorum().witnesses().contains(policy.self())
                && selfFence.unarmed().isEmpty();
    }

    private void applyTargets() {
        election.applyTargets(now, phase(), mayStart.and(sides.stoppedByPeer(now, policy.moves())));
    }

    @Override
    public List<Wait> waits() {
        if (!phase().stable()) {
            return List.of();
        }
        List<Wait> waits = new ArrayList<>(GroupWaits.of(now, table));
        waits.addAll(fences.waits(now));
        voting.admin().waits().ifPresent(waits::add);
        electorate
                .onlyPeer()
                .map(other -> "Groups of %s are not acquired".formatted(other.name()))
                .flatMap(what -> tiebreak.waits(now, what))
                .ifPresent(waits::add);
        return waits;
    }

    private void settlePhase(boolean communicationUp) {
        if (!(phase() instanceof Phase.Init) || !communicationUp || !resources.probed()) {
            return;
        }
        for (Candidacy each : candidacies.all()) {
            if (!each.claim().released()) {
                each.found(now);
                stage.manualMoveEnd(each.bundle())
                        .ifPresent(table.placementOf(each)::inheritManualMove);
            }
        }
        stage.joins(electorate.translated() ? new Phase.Starting() : new Phase.Stable());
    }

    private void logQuorum() {
        boolean quorate = electorate.quorate(now);
        if (phase().joined() && quorate != wasQuorate && policy.nodes().size() > 2) {
            String votes = electorate.majority().describe(now);
            outbox.decide(
                    quorate ? INFO : ERROR,
                    quorate ? "This node has quorum." : "This node has lost quorum.",
                    votes);
            outbox.record(new StateChange.QuorumChanged(quorate, votes));
            wasQuorate = quorate;
        }
    }

    @Override
    public Moment wakeAt() {
        Moment wake = Moment.earlier(resources.wakeAt(), election.wakeAt(now));
        wake = Moment.earlier(wake, selfFence.wakeAt());
        wake = Moment.earlier(wake, fences.wakeAt());
        wake = Moment.earlier(wake, tiebreak.wakeAt(now, holdsAnything()));
        return Moment.earlier(wake, stage.wakeAt());
    }

    // ---- queries ----

    @Override
    public Duration batchDelay() {
        long peers = electorate.members().size();
        return Durations.shorter(
                Durations.times(BATCH_DELAY, peers * (peers - 1)),
                Durations.part(policy.timing().keepalive(), 2));
    }

    @Override
    public Moment extraBeatAt(Moment lastBeat) {
        return Moment.later(
                voting.renewal().dueAt(now, lastBeat, transmitter.lastBeat()),
                lastBeat.plus(batchDelay()));
    }

    @Override
    public Body.Status heartbeat(String state, Duration deadtime) {
        return new Body.Status(
                state,
                OptionalLong.of(deadtime.toMillis()),
                /* protocol= */ true,
                reportablePhase().flatMap(_ -> sides.claim(settledHere())),
                reportablePhase().map(_ -> voting.ownReport(now, entries)));
    }

    /** Nothing is reported before the resources have been probed. */
    private Optional<Phase> reportablePhase() {
        return phase().joined() || resources.probed() ? Optional.of(phase()) : Optional.empty();
    }

    @Override
    public Phase phase() {
        return stage.phase();
    }

    @Override
    public HealthReport healthReport(HealthReport alone) {
        return new HealthReport(
                alone.health(),
                alone.failedStarts(),
                tiebreak.advertisedWait(),
                alone.penalty(),
                alone.undecided());
    }

    @Override
    public String tiebreakers() {
        return tiebreak.describe(now);
    }

    @Override
    public Holdings mine() {
        return sides.mine(phase());
    }

    @Override
    public Optional<Holdings> heldBy(Peer peer) {
        return sides.heldBy(now, peer);
    }

    @Override
    public boolean settled() {
        return settledHere() && sides.peerSettled(now);
    }

    private boolean settledHere() {
        return phase().stable() && handOverIdle() && resources.settled(Holdings.ALL);
    }

    @Override
    public boolean handOverIdle() {
        return candidacies.all().stream().allMatch(Candidacy::settled);
    }

    @Override
    public Optional<Status.Quorate> quorum() {
        return policy.nodes().size() > 2
                ? Optional.of(
                        new Status.Quorate(
                                electorate.quorate(now), electorate.majority().describe(now)))
                : Optional.empty();
    }

    @Override
    public List<Status.GroupView> explained(List<Status.GroupView> views) {
        return table.explained(now, views);
    }

    @Override
    public Map<GroupName, List<NodeName>> ownersByGroup() {
        return table.ownersByGroup(now);
    }

    @Override
    public PeerAcknowledgements acknowledgements() {
        return PeerAcknowledgements.of(electorate);
    }

    @Override
    public Optional<OnlyPeer> other() {
        return electorate.onlyPeer().map(PeerOwnershipState::asOnlyPeer);
    }

    @Override
    public Fences fences() {
        return fences;
    }

    @Override
    public RestartRules restartRules() {
        return new RestartRules(policy, table, fences, context);
    }

    @Override
    public Optional<OwnershipState> state() {
        return Optional.of(new OwnershipState(this, policy, table, context));
    }

    public ResourceSets sides() {
        return sides;
    }
}
