package heartbeat4j.protocol.ownership;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.model.step.Wait;
import heartbeat4j.protocol.placement.MoveReason;
import heartbeat4j.protocol.placement.Moves;
import heartbeat4j.protocol.placement.PingLimits;
import heartbeat4j.protocol.resources.Checks;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.fencing.Fences;
import heartbeat4j.protocol.safety.fencing.SelfFence;
import heartbeat4j.protocol.safety.voting.Candidacies;
import heartbeat4j.protocol.safety.voting.Candidacy;
import heartbeat4j.protocol.safety.voting.Election;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.LegacyPeerReport;
import heartbeat4j.protocol.safety.voting.OnlyPeer;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.Phase;
import heartbeat4j.protocol.safety.voting.Tiebreak;
import heartbeat4j.protocol.safety.voting.Voting;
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
  /**
   * The batching delay for each ordered pair of peers, because every peer answers a change and all
   * others read that answer. With 16 nodes, there are 210 such pairs.
   */
  private static final Duration BATCH_DELAY = Duration.ofMillis(1);

  private final CurrentPolicy policy;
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
  private final ResourceSets resourceSets;
  private final HeartbeatReader heartbeatReader;
  private final Fences fences;
  private final Tiebreak tiebreak;
  private final DirtyGroups dirtyGroups = new DirtyGroups();
  private final Candidacies candidacies;
  private final PhaseTracker phaseTracker;
  private Moment now;

  /** The quorum state that was logged last. */
  private boolean wasQuorate;

  private List<OwnershipReport.Entry> entries = List.of();
  private Predicate<GroupName> mayStart = _ -> true;

  /** Creates the protocol, which first waits for the local resources to be probed. */
  public VotingOwnership(
      CurrentPolicy policy, Collection<Peer> peers, RuleContext context, Moment now) {
    this(policy, new BundleTable(policy, peers, context.placementFactory(), context), context, now);
  }

  /** Creates the protocol around a table that the caller has adapted to its peer. */
  public VotingOwnership(CurrentPolicy policy, BundleTable table, RuleContext context, Moment now) {
    LocalCondition condition = context.condition();
    this.policy = policy;
    this.context = context;
    this.outbox = context.outbox();
    this.transmitter = context.transmitter();
    this.resources = context.resources();
    this.checks = condition.checks();
    this.now = now;
    this.phaseTracker = context.phaseTracker();
    this.table = table;
    this.voting = table.voting();
    this.electorate = voting.electorate();
    this.selfFence = condition.selfFence();
    this.candidacies = table.candidacies();
    this.resourceSets = new ResourceSets(electorate, candidacies.all(), resources, outbox);
    this.election = new Election(now, voting, candidacies, resources);
    this.moves =
        new Moves(
            table.placementContext(),
            candidacies::find,
            it -> table.placementOf(it).preemption(),
            transmitter,
            outbox);
    this.heartbeatReader = new HeartbeatReader(voting, resourceSets, moves, dirtyGroups, context);
    this.fences =
        new Fences(
            policy, voting, this::countGroupsHeldBy, condition.health(), transmitter, outbox, now);
    BooleanSupplier peerRunsNothing =
        () -> fences.isKnownToRunNothing(electorate.onlyPeer().orElseThrow());
    this.tiebreak =
        new Tiebreak(policy, onlyPeer(), peerRunsNothing, condition.tiebreaker(), outbox, now);
    syncBundles();
  }

  /** Applies changes of haresources. */
  private void syncBundles() {
    if (candidacies.syncWithConfig(now, policy.get(), phase())) {
      checks.updateColocation(policy.get());
      dirtyGroups.markAll();
      reportHeldGroupsToFences();
    }
  }

  @Override
  public void onPolicyChanged() {
    electorate.onPolicyChanged();
    fences.onPolicyChanged();
    syncBundles();
  }

  @Override
  public void beginStep(Moment moment, StallDetector stallDetector, Event event) {
    now = moment;
    fences.beginStep(stallDetector);
    dirtyGroups.onEvent(event);
    if (event instanceof Event.ScriptEnds) {
      dirtyGroups.mark(
          entries.stream()
              .filter(entry -> entry.stance() != Stance.IDLE)
              .map(OwnershipReport.Entry::group)
              .toList());
    }
    // Expire votes first: the end of one script must not start the next without a majority.
    if (election.releaseIfVotesExpired(now)) {
      applyTargetStates();
    }
  }

  @Override
  public boolean hasAcknowledgedSince(NodeName member, Moment moment) {
    return electorate.findPeer(member).filter(it -> it.hasAcknowledgedSince(moment)).isPresent();
  }

  @Override
  public Optional<String> findStartObstacleAfterReload() {
    return GroupWaits.findStartObstacleAfterReload(now, phase(), voting);
  }

  @Override
  public boolean isMember(Peer peer) {
    return electorate.findPeer(peer.name()).isPresent();
  }

  @Override
  public boolean stopForProtocolSwitch() {
    fences.cancelAll();
    return resourceSets.candidaciesIn(Holdings.FOREIGN).stream()
        .flatMap(it -> table.placementOf(it).manualMoveEnd().stream())
        .anyMatch(Moment.NEVER::equals);
  }

  // ---- events ----

  @Override
  public void onPeerDied(Peer peer) {
    // The takeover itself is derived from the peer's state, not from this event.
    if (!isLeaving()) {
      electorate.onlyPeer().ifPresent(fences::onPeerDied);
    }
    if (electorate.onlyPeer().filter(PeerOwnershipState::hasShutDown).isPresent()) {
      outbox.log(INFO, "Dead node %s gave up resources.".formatted(peer.name()));
    }
  }

  @Override
  public void onPeerGenerationChanged(Peer peer, Membership.PeerChange change) {
    if (change != Membership.PeerChange.NONE) {
      candidacies.all().forEach(each -> each.dropIfUnstarted(now));
    }
    switch (change) {
      case NONE -> {}
      case RETURNED -> {
        electorate.findPeer(peer.name()).orElseThrow().clearConfirmedOff();
        // The peer may still be serving groups that this node has taken over.
        voting.voteRenewal().scheduleReplyHeartbeat(electorate.nextMessageSequence());
      }
      case FIRST_SEEN, RESTARTED -> {
        PeerOwnershipState member = electorate.findPeer(peer.name()).orElseThrow();
        member.beginGeneration();
        candidacies.all().forEach(each -> each.onVoterRestarted(member));
      }
    }
  }

  @Override
  public List<GroupName> incomingHandoverGroups() {
    return candidacies.bundles().groupsOf(electorate.incomingHandoverBundles());
  }

  @Override
  public List<GroupName> groupsToTakeOverFrom(Peer silent) {
    return candidacies.all().stream()
        .filter(each ->
            isMember(silent)
                && !isLeaving()
                && table.ranking().isNextInLineAfter(now, each.claim(), silent.name()))
        .flatMap(each -> each.bundle().groupNames().stream())
        .toList();
  }

  @Override
  public Moment takeoverAt(Peer silent, Moment deadAt) {
    return electorate
        .findPeer(silent.name())
        .map(member -> Moment.later(deadAt, member.goneAt()))
        .orElse(deadAt);
  }

  @Override
  public void onMessage(Message message, Acknowledgement acknowledgement) {
    PeerOwnershipState member = electorate.findPeer(message.header().source()).orElseThrow();
    switch (message.body()) {
      case Body.Status status ->
          heartbeatReader.applyOwnershipReport(
              policy.get(),
              candidacies.bundles(),
              member,
              message.header().sequence(),
              status,
              acknowledgement);
      case Body.MoveRequest request -> {
        moves.onMoveRequested(now, phase(), member.name(), request);
        dirtyGroups.markAll();
      }
      case Body.TakeoverRequest(String scope) -> onTakeoverRequested(scope);
      case Body.ShutdownDone _ -> onShutdownNotice(member);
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
          Body.ClearRequest _,
          Body.CommandAnswer _,
          Body.Custom _,
          Body.Unreadable _ -> {}
    }
  }

  /** Applies the translated report of a peer that uses Heartbeat 3's protocol. */
  public void applyLegacyReport(LegacyPeerReport report) {
    electorate.onlyPeer().orElseThrow().applyReport(now, report);
    mayStart = report.mayStart();
    dirtyGroups.markAll();
  }

  /** Handles hb_takeover in a pair; larger clusters request each group by name. */
  private void onTakeoverRequested(String scope) {
    Optional<Holdings> requested = Holdings.parseTakeoverScope(scope);
    if (requested.isPresent() && electorate.onlyPeer().isPresent()) {
      moves.onTakeoverRequested(
          now, phase(), resourceSets.candidaciesIn(requested.get().fromOtherViewpoint()));
      dirtyGroups.markAll();
    }
  }

  private void onShutdownNotice(PeerOwnershipState member) {
    if (member.newestKnownGeneration().compareTo(member.peer().generation()) > 0) {
      // The notice is delayed: another node has relayed the report of a later generation.
      return;
    }
    outbox.logDecision(
        INFO,
        "Received shutdown notice from '%s'.".formatted(member.name()),
        "it has stopped all its resources",
        "Node %s has shut down".formatted(member.name()));
    member.recordShutdown();
  }

  // ---- operator commands ----

  @Override
  public CommandResult beginHandover(Holdings scope, MoveReason moveReason, String reason) {
    dirtyGroups.markAll();
    return scope == Holdings.NONE
        ? CommandResult.refused(Moves.NO_RESOURCES_SPECIFIED)
        : moves.beginHandover(now, phase(), resourceSets.candidaciesIn(scope), moveReason, reason);
  }

  @Override
  public Optional<String> moveDeferralReason(Holdings scope) {
    return electorate
        .onlyPeer()
        .flatMap(other ->
            resourceSets.candidaciesIn(scope).stream()
                .flatMap(it -> table.placementOf(it).moveDeferralReason(now, other.name()).stream())
                .findFirst());
  }

  @Override
  public CommandResult requestTakeover(String scope) {
    List<Candidacy> groups =
        resourceSets.candidaciesIn(Holdings.parseTakeoverScope(scope).orElse(Holdings.NONE));
    return CommandResult.runUnless(
        Moves.unknownScopeRefusal(scope),
        () ->
            policy.get().nodes().size() <= 2
                ? moves.requestTakeover(now, phase(), scope, groups)
                : moves.requestTakeover(phase(), groups));
  }

  @Override
  public CommandResult move(Event.OperatorCommand.Move command) {
    dirtyGroups.markAll();
    return moves.executeMove(now, phase(), command);
  }

  @Override
  public void beginShutdown(String reason) {
    if (phaseTracker.isShuttingDown()) {
      return;
    }
    phaseTracker.transitionTo(
        new Phase.Leaving(/* rejoin= */ false, phase().joined(), reason), reason);
  }

  @Override
  public void releaseAndRejoin(String reason) {
    resources.abortAllScripts(reason);
    if (isLeaving()) {
      return;
    }
    phaseTracker.transitionTo(
        new Phase.Leaving(/* rejoin= */ true, phase().joined(), reason), reason);
    outbox.add(new Action.DropAddresses());
    fences.stopReporting();
    electorate.updateLocalView(/* willing= */ false, checks.penalty());
    election.releaseAll(now);
    applyTargetStates();
  }

  @Override
  public void setPingLimits(PingLimits limits) {
    // Ping nodes affect placement only in a pair.
    if (electorate.onlyPeer().isPresent()) {
      table.placementContext().health().setPingLimits(limits);
    }
  }

  // ---- evaluation ----

  /**
   * Updates the inputs of the election, runs it, and then acts on its result: the claims give the
   * target states, and those start and stop the scripts.
   */
  @Override
  public void evaluate(boolean communicationUp) {
    syncBundles();
    joinIfReady(communicationUp);
    // After joining, on which the willingness depends. The outdated nodes use this penalty.
    electorate.updateLocalView(isWillingToOwnGroups(), checks.penalty());
    electorate.setOutdatedNodes(
        context.condition().missedChanges().evaluate(now, candidacies::ownedGroups));
    // Before the election: a silent peer must not count as gone while the tie-breaker is undecided.
    evaluateTiebreak();
    // Before fencing, which maintenance defers, and before the election, which obeys the settings.
    applyAdminSettings();
    if (phase() instanceof Phase.Init
        && electorate.majority().hasQuorumExpired(now)
        && resources.heldSets() != Holdings.NONE) {
      releaseAndRejoin("this node lost quorum during startup");
    }
    // Before the election, which would otherwise take over from a dead peer that is not fenced yet.
    fences.evaluate(now, tiebreak.mayThisNodeBeIsolated(now));
    voting.reportRelay().updateAbsentPeerVerification(now);
    Optional<PeerOwnershipState> onlyPeer = electorate.onlyPeer().filter(_ -> phase().isStable());
    // Before the election, because the takeover is logged only while groups remain to be acquired.
    onlyPeer.ifPresent(other -> resourceSets.logPeerLoss(now, other));
    logQuorumChange();
    boolean continued = moves.continueWaitingMoves(now, phase());
    if (moves.completeHandoverOfOutdatedNode(now, candidacies.all()) || continued) {
      dirtyGroups.markAll();
    }
    stopStrayCopies();
    runElection();
    applyTargetStates();
    onlyPeer
        .filter(other -> !other.usesLegacyProtocol())
        .ifPresent(other -> resourceSets.logHandover(other, this::isSettledLocally));
    resources.evaluate(now);
    // After the election, so that this feed already depends on the votes for newly acquired groups.
    selfFence.evaluate(now, electorate, candidacies.claims());
    table.dropRemovedBundles();
    // After the resources, because a shutdown or a rejoin advances only when they have stopped.
    switch (phase()) {
      case Phase.Leaving leaving ->
          phaseTracker.advanceLeaving(
              now, leaving, electorate.peers().stream().anyMatch(PeerOwnershipState::isLiveMember));
      case Phase.Left left -> phaseTracker.exitIfDue(now, left);
      case Phase.Init _, Phase.Starting _, Phase.Stable _ -> {}
    }
  }

  /** An isolated node releases the groups that its peer may take over. */
  private void evaluateTiebreak() {
    if (tiebreak.isIsolated(now) && holdsAnything()) {
      context.condition().tiebreaker().recordIsolation();
      releaseAndRejoin(tiebreak.isolationReason());
    } else if (phase() instanceof Phase.Init && tiebreak.isStillIsolated()) {
      // The peer's wait is already running, so what a probe finds now gets no hold time.
      resources.requestStopOfRunningGroups(_ -> true);
    }
    electorate.onlyPeer().ifPresent(it -> it.setAwaitsTiebreak(tiebreak.blocksTakeover(now)));
    tiebreak.updateTakeoverDelay(now);
    voting.updateConnectivityState(now, tiebreak, candidacies.claims());
  }

  /** What a probe after maintenance has found is treated as if found at daemon start. */
  private void applyAdminSettings() {
    for (Candidacy each : candidacies.all()) {
      if (voting.adminRules().isPinnedByMaintenance(each.claim())
          && each.bundle().anyGroupMatches(resources::consumeFoundRunningFlag)
          && phase().isStable()
          && !each.stance().mayBeRunning()) {
        each.onFoundRunning(now);
        dirtyGroups.markAll();
      }
    }
    if (voting.adminRules().updateRestrictions(now, isLeaving())) {
      dirtyGroups.markAll();
    }
  }

  /** With another haresources, the owner may not know the resource, which then runs only here. */
  private void stopStrayCopies() {
    if (!resources.localServices().hasStrayCopyToStop()
        || !phase().isStable()
        || !electorate.hasSameHaresources()) {
      return;
    }
    for (Candidacy each : candidacies.all()) {
      if (each.stopStrayCopies(now)) {
        dirtyGroups.markAll();
      }
    }
  }

  /** Includes owned groups that do not run, because a failed start would be retried. */
  private boolean holdsAnything() {
    return resources.isAnyRunning(Holdings.ALL)
        || candidacies.all().stream()
            .anyMatch(it -> it.stance() == Stance.OWNING && !it.bundle().isEmpty());
  }

  /** Updates the votes and candidacies of the groups that may have changed. */
  private void runElection() {
    if (!context.placementFactory().allowsIncrementalEvaluation()) {
      dirtyGroups.markAll();
    }
    for (GroupName cleared : resources.takeClearedGroups()) {
      candidacies.find(cleared).ifPresent(it -> dirtyGroups.mark(List.of(it.name())));
    }
    boolean evaluateAll =
        dirtyGroups.beginFullEvaluationIfDue(
            now, inputsAffectingAllGroups(), policy.get().timing());
    Set<GroupName> groups = new LinkedHashSet<>(dirtyGroups.takeMarked());
    if (evaluateAll) {
      groups.addAll(election.namesToVoteOn());
    } else {
      candidacies.all().stream()
          .filter(each -> each.needsEvaluationEachStep() || now.hasReached(each.nextEvaluationAt()))
          .forEach(each -> groups.add(each.name()));
    }
    if (groups.isEmpty() && phase().joined()) {
      return;
    }
    List<OwnershipReport.Entry> current = election.evaluate(now, phase(), groups);
    checks.setFailedStarts(candidacies.bundles().groupsOf(current, Stance.UNFIT::equals));
    if (!current.equals(entries)) {
      entries = List.copyOf(current);
      reportHeldGroupsToFences();
    }
  }

  private DirtyGroups.GlobalInputs inputsAffectingAllGroups() {
    return new DirtyGroups.GlobalInputs(
        phase(),
        isWillingToOwnGroups(),
        electorate.hasQuorum(now),
        election.mayVoteForNewOwner(now, phase()),
        electorate.memberChange().blocksStarts(),
        electorate.memberChange().mustReleaseAllGroups(),
        electorate.ownPenalty(),
        electorate.outdatedNodes(),
        electorate.groupsOfPeersWithOtherHaresources(),
        electorate.peers().stream().map(member -> member.summaryForChangeDetection(now)).toList());
  }

  private int countGroupsHeldBy(PeerOwnershipState member) {
    return candidacies.bundles().groupsOf(member.report().heldBundles()).size();
  }

  private void reportHeldGroupsToFences() {
    boolean ownsAll = candidacies.all().stream().allMatch(each -> each.stance() == Stance.OWNING);
    fences.recordHeldGroups(
        now, candidacies.bundles().groupsOf(entries, Stance::mayBeRunning), ownsAll);
  }

  /** Whether this node takes groups, given a majority. */
  private boolean isWillingToOwnGroups() {
    return phase().isStable()
        && !policy.get().quorum().isWitness(policy.get().self())
        && selfFence.unarmedReason().isEmpty();
  }

  private void applyTargetStates() {
    election.applyTargetStates(
        now,
        phase(),
        mayStart
            .and(resourceSets.linkedGroupStartFilter(now, policy.get().moves()))
            .and(group -> !checks.delaysStartOf(group)));
  }

  @Override
  public List<Wait> acquisitionWaits() {
    if (!phase().isStable()) {
      return List.of();
    }
    List<Wait> waits = new ArrayList<>(GroupWaits.of(now, table));
    waits.addAll(fences.waitsAfterLocalStall(now));
    takeoverObstacles()
        .forEach(
            it -> waits.add(Wait.atMostUntil(Moment.NEVER, "Groups are not acquired", it.text())));
    voting.adminRules().maintenanceEndWait().ifPresent(waits::add);
    electorate
        .onlyPeer()
        .map(other -> "Groups of %s are not acquired".formatted(other.name()))
        .flatMap(subject -> tiebreak.pendingTakeoverWait(now, subject))
        .ifPresent(waits::add);
    return List.copyOf(waits);
  }

  private void joinIfReady(boolean communicationUp) {
    if (!(phase() instanceof Phase.Init) || !communicationUp || !resources.isInitialProbeDone()) {
      return;
    }
    for (Candidacy each : candidacies.all()) {
      if (!each.claim().areAllGroupsStopped()) {
        each.onFoundRunning(now);
        phaseTracker
            .manualMoveEnd(each.bundle())
            .ifPresent(table.placementOf(each)::inheritManualMove);
      } else {
        phaseTracker.inheritedFailedStart(each.bundle()).ifPresent(each::restoreFailedStart);
      }
    }
    phaseTracker.markJoined(electorate.hasLegacyPeer() ? new Phase.Starting() : new Phase.Stable());
  }

  private void logQuorumChange() {
    boolean quorate = electorate.hasQuorum(now);
    if (phase().joined() && quorate != wasQuorate && policy.get().nodes().size() > 2) {
      String votes = electorate.majority().describeQuorum(now);
      outbox.logDecision(
          quorate ? INFO : ERROR,
          quorate ? "This node has quorum." : "This node has lost quorum.",
          votes);
      outbox.recordStateChange(new StateChange.QuorumChanged(quorate, votes));
      wasQuorate = quorate;
    }
  }

  @Override
  public Moment wakeAt() {
    Moment wake = Moment.earlier(resources.wakeAt(), election.wakeAt(now));
    wake = Moment.earlier(wake, selfFence.wakeAt());
    wake = Moment.earlier(wake, fences.wakeAt());
    wake = Moment.earlier(wake, tiebreak.wakeAt(now, holdsAnything()));
    return Moment.earlier(wake, phaseTracker.wakeAt());
  }

  @Override
  public boolean isAtRest() {
    return context.placementFactory().allowsIncrementalEvaluation()
        && isSettledLocally()
        && !resources.hasPendingReclaim()
        && electorate.isConfigIdenticalOnAllPeers()
        && candidacies.all().stream().allMatch(Candidacy::isAtRest)
        && acquisitionWaits().isEmpty();
  }

  // ---- queries ----

  @Override
  public Duration batchDelay() {
    long peers = electorate.peers().size();
    return Durations.shorter(
        Durations.multiply(BATCH_DELAY, peers * (peers - 1)),
        Durations.divide(policy.get().timing().keepalive(), 2));
  }

  @Override
  public Moment extraHeartbeatAt(Moment lastSentAt) {
    return Moment.later(
        voting
            .voteRenewal()
            .extraHeartbeatDueAt(now, lastSentAt, transmitter.lastHeartbeatSequence()),
        lastSentAt.plus(batchDelay()));
  }

  @Override
  public Body.Status buildHeartbeat(String state, Duration deadtime) {
    return new Body.Status(
        state,
        OptionalLong.of(deadtime.toMillis()),
        /* protocol= */ true,
        phaseOnceProbed().flatMap(_ -> resourceSets.buildClaim(isSettledLocally())),
        phaseOnceProbed().map(_ -> voting.buildReport(now, entries)));
  }

  /** Nothing is reported before the resources have been probed. */
  private Optional<Phase> phaseOnceProbed() {
    return phase().joined() || resources.isInitialProbeDone()
        ? Optional.of(phase())
        : Optional.empty();
  }

  @Override
  public Phase phase() {
    return phaseTracker.phase();
  }

  @Override
  public HealthReport completeHealthReport(HealthReport base) {
    return new HealthReport(
        base.health(),
        base.failedStarts(),
        tiebreak.advertisedTakeoverWait(),
        base.penalty(),
        base.undecided());
  }

  @Override
  public String describeTiebreakers() {
    return tiebreak.describeReachability(now);
  }

  @Override
  public Holdings ownHoldings() {
    return resourceSets.ownHoldings(phase());
  }

  @Override
  public Optional<Holdings> holdingsOf(Peer peer) {
    return resourceSets.holdingsOf(now, peer);
  }

  @Override
  public boolean isSettled() {
    return isSettledLocally() && resourceSets.isPeerSettled(now);
  }

  private boolean isSettledLocally() {
    return phase().isStable() && isHandoverIdle() && resources.hasNoPendingWork(Holdings.ALL);
  }

  @Override
  public boolean isHandoverIdle() {
    return candidacies.all().stream().allMatch(Candidacy::isSettled);
  }

  @Override
  public Optional<Status.Quorate> quorum() {
    return policy.get().nodes().size() > 2
        ? Optional.of(
            new Status.Quorate(
                electorate.hasQuorum(now), electorate.majority().describeQuorum(now)))
        : Optional.empty();
  }

  @Override
  public List<Status.GroupView> withExplanations(List<Status.GroupView> views) {
    return table.withExplanations(now, views);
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
  public Optional<OnlyPeer> onlyPeer() {
    return electorate.onlyPeer().map(PeerOwnershipState::asOnlyPeer);
  }

  @Override
  public Optional<NodeName> findUnconfirmedSilentPeer() {
    return electorate.peers().stream()
        .filter(it -> it.peer().isDead() && !it.state().hasEnded())
        .map(PeerOwnershipState::name)
        .filter(it -> !electorate.policy().quorum().isWitness(it))
        .findFirst();
  }

  @Override
  public List<MemberObstacle> takeoverObstacles() {
    List<MemberObstacle> obstacles = new ArrayList<>(fences.takeoverObstacles(now));
    if (obstacles.isEmpty() && phase().isStable()) {
      obstacles.addAll(GroupWaits.storageObstacles(now, table));
    }
    return obstacles;
  }

  @Override
  public Fences fences() {
    return fences;
  }

  @Override
  public CleanStops cleanStops() {
    return new CleanStops(policy.get(), table);
  }

  @Override
  public RestartRules restartRules() {
    return new RestartRules(policy.get(), table, fences, context);
  }

  @Override
  public Optional<OwnershipState> ownershipState() {
    return Optional.of(new OwnershipState(this, policy.get(), table, context));
  }

  public ResourceSets resourceSets() {
    return resourceSets;
  }
}
