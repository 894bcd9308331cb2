package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Invariants.check;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.assessment.ClusterAssessment;
import heartbeat4j.protocol.heartbeat3.Ipfail;
import heartbeat4j.protocol.membership.AwaitedPeers;
import heartbeat4j.protocol.membership.ClientPrograms;
import heartbeat4j.protocol.membership.CommonSilence;
import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PingMonitor;
import heartbeat4j.protocol.membership.PreviousGeneration;
import heartbeat4j.protocol.membership.RestartState;
import heartbeat4j.protocol.membership.RollbackDetector;
import heartbeat4j.protocol.membership.Roster;
import heartbeat4j.protocol.membership.SilentNodes;
import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.BuiltInAddresses;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.GroupPlacement;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.AdminState;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.HostEvidence;
import heartbeat4j.protocol.model.step.LoadedChange;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.NewerChange;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.ownership.ConfigMismatches;
import heartbeat4j.protocol.ownership.LocalCondition;
import heartbeat4j.protocol.ownership.OwnershipProtocol;
import heartbeat4j.protocol.ownership.OwnershipState;
import heartbeat4j.protocol.ownership.PhaseTracker;
import heartbeat4j.protocol.ownership.ReportCompactor;
import heartbeat4j.protocol.ownership.RestartRules;
import heartbeat4j.protocol.ownership.RuleContext;
import heartbeat4j.protocol.ownership.VotingOwnership;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.protocol.resources.Isolation;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.resources.RoleNotifier;
import heartbeat4j.protocol.resources.StopFailures;
import heartbeat4j.protocol.resources.address.ClusterView;
import heartbeat4j.protocol.safety.fencing.FenceLog;
import heartbeat4j.protocol.safety.memberchange.MemberChange;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import heartbeat4j.protocol.safety.resourcechange.ResourceExclusion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * One generation of a cluster node, as a deterministic function: pass it the time and one event,
 * perform the actions that it returns, and deliver {@link Event.TimePassed} at {@link #wakeAt()},
 * after all queued input.
 */
public final class Node implements ClusterView {
  private final CurrentPolicy policy;
  private final NodeUuid uuid;
  private final Outbox outbox = new Outbox();
  private final Transmitter transmitter;
  private final Membership membership;
  private final AwaitedPeers awaitedPeers;
  private final PingMonitor pingMonitor;
  private final Roster roster;
  private final ConfigConsistency consistency;
  private final ResourceExclusion exclusion;
  private final ResourceTable resources;
  private final StopFailures stopFailures;
  private final RuleContext context;
  private final OwnershipProtocol ownership;
  private final Ipfail ipfail;
  private final StallDetector stallDetector;
  private final StallResponse stallResponse;
  private final CommonSilence commonSilence;
  private final LocalCondition condition;
  private final Isolation isolation;
  private final ClientPrograms clients;
  private final PlannedRestart plannedRestart;
  private final HeartbeatBuilder heartbeatBuilder;
  private final HeartbeatSender heartbeatSender;
  private final ScriptMessages scriptMessages;
  private final PeerCommands peerCommands;
  private final OperatorRequests operatorRequests;
  private final ReportCompactor compactor;
  private final RoleNotifier roleNotifier;
  private final TakeoverPredictor predictor;
  private final Waits waits = new Waits(outbox);
  private final SilentNodes silentNodes;
  private final RollbackDetector rollbackDetector;
  private final ClusterAssessment assessment;
  private final DrbdGuard drbd;
  private final SteadyState steadyState;
  private final EvaluationBatch batch = new EvaluationBatch();

  private Moment wake;

  /** As {@link #wake}, but without the regular heartbeat. */
  private Moment nextTimer;

  private Moment nodeListLoadedAt = Moment.LONG_AGO;

  /**
   * Begins a generation.
   *
   * @param generation higher than every earlier one, and stored durably
   * @param leftRunning the groups that a previous daemon on this machine marked as running
   * @param former the state carried over from this process's previous generation
   */
  public Node(
      Moment now,
      Policy policy,
      NodeUuid uuid,
      Generation generation,
      List<Group> leftRunning,
      PreviousGeneration former) {
    this(now, policy, uuid, generation, leftRunning, former, PlacementFactory.STANDARD);
  }

  /** Begins a generation with another placement than the standard one. */
  public Node(
      Moment now,
      Policy configured,
      NodeUuid uuid,
      Generation generation,
      List<Group> leftRunning,
      PreviousGeneration former,
      PlacementFactory placement) {
    this.policy = new CurrentPolicy(configured);
    this.uuid = uuid;
    this.transmitter = new Transmitter(policy, uuid, generation, outbox);
    Duration initialTimeout = former.joined() ? Duration.ZERO : configured.timing().initdead();
    this.membership =
        new Membership(policy, transmitter, outbox, now, initialTimeout, former.peers());
    this.awaitedPeers = new AwaitedPeers(membership.peers());
    this.rollbackDetector = new RollbackDetector(configured.self(), transmitter);
    this.silentNodes = new SilentNodes(outbox, rollbackDetector);
    this.roster = new Roster(configured, membership, outbox);
    this.pingMonitor = new PingMonitor(configured.pings(), outbox, now, initialTimeout);
    this.stallDetector = new StallDetector(now);
    this.commonSilence = new CommonSilence(membership, pingMonitor, stallDetector);
    membership.setLocalHealth(stallDetector.localHealth());
    this.consistency = new ConfigConsistency(policy, membership.peers());
    this.exclusion = new ResourceExclusion(consistency);
    this.resources = new ResourceTable(policy, leftRunning, exclusion, outbox);
    this.stopFailures = new StopFailures(policy, resources, membership.peers(), outbox);
    this.condition = newLocalCondition(now);
    condition.selfFence().restorePreviousState(leftRunning, former.takeoverWait());
    this.isolation = new Isolation(membership.peers(), condition.checks());
    this.context =
        new RuleContext(
            transmitter,
            outbox,
            resources,
            consistency,
            new ConfigMismatches(consistency),
            condition,
            new PhaseTracker(transmitter, resources, outbox),
            placement);
    this.ownership = newOwnership(now);
    this.stallResponse = new StallResponse(stallDetector, ownership, outbox);
    this.compactor = new ReportCompactor(configured);
    this.ipfail = new Ipfail(policy, transmitter, outbox, pingMonitor, ownership);
    this.clients = new ClientPrograms(outbox);
    this.plannedRestart =
        new PlannedRestart(policy, ownership, condition.selfFence(), transmitter, outbox);
    this.heartbeatBuilder = newHeartbeatBuilder();
    this.assessment = new ClusterAssessment(policy, membership, pingMonitor, ownership, context);
    this.drbd = new DrbdGuard(peers(), ownership, assessment, context);
    this.heartbeatSender = newHeartbeatSender(now);
    this.scriptMessages = newScriptMessages();
    this.peerCommands = new PeerCommands(membership, resources, transmitter, outbox);
    this.operatorRequests = newOperatorRequests();
    this.predictor = new TakeoverPredictor(membership, outbox);
    this.roleNotifier = new RoleNotifier(policy, resources, condition.checks(), outbox);
    this.steadyState = new SteadyState(now, membership, ownership, condition);
    this.wake = now;
    this.nextTimer = now;
    stallDetector.expectWakeAt(now);
  }

  private OperatorRequests newOperatorRequests() {
    return new OperatorRequests(
        ownership, /* fencing= */ ownership, context, ipfail, peerCommands, drbd);
  }

  private LocalCondition newLocalCondition(Moment now) {
    return LocalCondition.of(
        now, policy, stallDetector.localHealth(), peers(), resources, transmitter, outbox);
  }

  private HeartbeatSender newHeartbeatSender(Moment now) {
    return new HeartbeatSender(
        now,
        heartbeatBuilder,
        ownership,
        context,
        membership,
        rollbackDetector,
        compactor,
        stallDetector,
        assessment);
  }

  private ScriptMessages newScriptMessages() {
    return new ScriptMessages(
        policy.get().self(), transmitter, outbox, membership, roster, resources, ownership, ipfail);
  }

  private HeartbeatBuilder newHeartbeatBuilder() {
    return new HeartbeatBuilder(
        membership, ownership, condition, stopFailures, plannedRestart, exclusion, resources);
  }

  private OwnershipProtocol newOwnership(Moment now) {
    List<Peer> peers = membership.peers();
    return peers.size() == 1
        ? new TwoNodes(policy, peers.getFirst(), context, now)
        : new VotingOwnership(policy, peers, context, now);
  }

  /** Restores the persistent state; call before the first step. */
  public void restorePersistentState(
      Moment now, SortedMap<NodeName, Generation> peers, AdminState admin, MemberState members) {
    condition.memberChange().restore(members);
    ownership.fences().restore(condition.memberChange().withUnaccountedGenerations(peers));
    condition.admin().restore(now, admin);
  }

  /** Restores what earlier generations have learnt about a change; call before the first step. */
  public void restoreNewerChange(Optional<NewerChange> stored) {
    condition.missedChanges().restore(stored);
  }

  /**
   * Continues a planned restart; call after {@link #restorePersistentState} and before the first
   * step.
   */
  public void resumeAfterPlannedRestart(RestartState state) {
    restartRules().restoreState(state);
    if (state.clusterFormed()) {
      awaitedPeers.onClusterFormed();
    }
    pingMonitor.skipInitialTimeout();
    roleNotifier.inheritRoles(state.roles());
  }

  public RestartState captureRestartState(Moment now, Moment until) {
    return restartRules()
        .captureState(now, until, awaitedPeers.hasClusterFormed(), roleNotifier.notifiedRoles());
  }

  public RestartRules restartRules() {
    return ownership.restartRules();
  }

  /** Processes one event; the time must not go backwards. */
  public List<Action> step(Moment now, Event event) {
    outbox.beginStep(now);
    StallDetector.Lateness lateness =
        stallDetector.detectStall(now, policy.get(), ownership.areHeartbeatsSuspended());
    ownership.beginStep(now, stallDetector, event);
    stallResponse.warnOrRejoin(
        lateness, policy.get().nodes().size() > 1 || condition.memberChange().isChanging());
    steadyState.onEvent(now, policy.get(), event);
    // An action at this point stems from a stall or from expired votes, which must not wait.
    boolean deferred =
        batch.mayDefer(now, event, wake, ownership.batchDelay(), policy.get())
            && outbox.pendingActions().isEmpty();
    dispatch(now, event);
    if (deferred) {
      wake = Moment.earlier(wake, EvaluationBatch.evaluationDueAt(now, ownership.batchDelay()));
    } else {
      evaluateUnlessSteady(now);
      batch.onEvaluated(now);
      nextTimer = computeNextTimer();
      wake =
          ownership.areHeartbeatsSuspended()
              ? nextTimer
              : Moment.earlier(nextTimer, heartbeatSender.dueAt());
    }
    steadyState.onActions(outbox.pendingActions());
    // A timer that this step has moved into the past is no sign of a stall.
    stallDetector.expectWakeAt(Moment.later(wake, now));
    checkInvariants();
    return outbox.drainActions();
  }

  private void dispatch(Moment now, Event event) {
    switch (event) {
      case Event.TimePassed _ -> onTimePassed(now);
      case Event.MessageArrived it -> onMessageArrived(now, it);
      case Event.PingReplied(NodeName node, List<Message.Text> echo) -> {
        pingMonitor.onReply(now, node);
        condition.tiebreaker().onReply(node, PingMonitor.parseEchoedSendTime(now, echo));
      }
      case Event.CarrierChanged(LinkName link, boolean present) ->
          stallDetector.localHealth().setCarrier(link, present, policy.get().links());
      case Event.HostSeen(NodeName host, HostEvidence evidence, String detail) -> {
        silentNodes.recordEvidence(now, host, evidence, detail);
        if (evidence == HostEvidence.OTHER_KEY) {
          awaitedPeers.onPacketRejected(host);
        }
      }
      case Event.LinksUnresolved(boolean unresolved) -> awaitedPeers.setLinksUnresolved(unresolved);
      case Event.PeerReportedOff(NodeName peer) -> awaitedPeers.onReportedOff(peer);
      case Event.BuiltInCheck result -> condition.checks().onBuiltInCheck(now, result);
      case Event.AddressInterfaces interfaces ->
          condition.checks().setInterfaceChecks(now, interfaces);
      case Event.AddressesBuiltIn(BuiltInAddresses addresses) ->
          resources.setBuiltInAddresses(addresses);
      case Event.CheckFinished checkResult -> condition.checks().recordResult(now, checkResult);
      case Event.CheckNotRun run -> condition.checks().recordNotRun(now, run);
      case Event.ChecksReplaced replaced -> {
        condition.checks().forgetResults(now, replaced.checks());
        resources.forgetMonitorResults(replaced.monitors());
      }
      case Event.HostExamined result -> assessment.onHostExamined(result);
      case Event.DrbdSampled sample -> drbd.onSampled(now, sample.states());
      case Event.FailbackWindow(boolean open) -> condition.failbackSchedule().setWindowOpen(open);
      case Event.WatchdogReport report -> condition.selfFence().onWatchdogReport(now, report);
      case Event.ScriptEnds ends -> resources.onScriptsFinished(now, ends.all());
      case Event.AddressLost lost -> resources.onAddressLost(lost);
      case Event.AddressScanPending(boolean pending) -> heartbeatBuilder.setScanPending(pending);
      case Event.StartUnblocked unblocked -> resources.onStartUnblocked(unblocked);
      case Event.FenceFinished(FenceId attempt, FenceResult result) ->
          ownership.fences().onAttemptEnded(now, attempt, result);
      case Event.CommandReceived(RequestId request, Event.OperatorCommand command) ->
          operatorRequests.executeAndReply(now, policy.get(), request, command);
      case Event.RestartRequested(RequestId request, int seconds) -> {
        plannedRestart.begin(now, request, seconds);
        heartbeatSender.makeDue(now);
      }
      case Event.RestartWithdrawn(RequestId request) -> plannedRestart.withdraw(request);
      case Event.ScriptMessage(List<Message.Text> texts) ->
          scriptMessages.onLocalMessage(now, texts);
      case Event.ClientsChanged(List<String> names) -> clients.setSignedOn(names);
      case Event.ClientQueried(NodeName node, String client, String asker) ->
          membership.sendTo(node, new Body.ClientQuery(client, asker));
      case Event.PolicyChanged(Policy changed) -> changePolicy(now, changed);
      case Event.ChangeLoaded(LoadedChange change) ->
          condition.missedChanges().onFilesLoaded(change);
      case Event.NodeListChanging _ -> {}
      case Event.ShutdownRequested(String reason) -> ownership.beginShutdown(reason);
    }
  }

  private void evaluateUnlessSteady(Moment now) {
    boolean heartbeatDue = heartbeatSender.isDue(now);
    if (now.hasReached(nextTimer)
        || !steadyState.maySkipEvaluation(
            now, policy.get(), outbox.pendingActions(), heartbeatDue)) {
      evaluate(now);
      return;
    }
    assessment.sampleIfDue(now);
    if (heartbeatDue) {
      heartbeatSender.repeat(now, policy.get());
      pingAll(now);
    }
  }

  /**
   * Derives all decisions again from the current state: first the inputs of the ownership protocol,
   * then that protocol, then everything that acts on its result or reports it.
   */
  private void evaluate(Moment now) {
    // Fencing, voting and mayJoin read which peers are awaited.
    awaitedPeers.update(policy.get());
    // An overdue feed must make this node unwilling to own groups before it requests any.
    condition.selfFence().checkPendingFeed(now);
    // Sets required checks, which the ownership protocol obeys.
    drbd.evaluate(now);
    // The ownership protocol builds its bundles from the result of this regrouping.
    resources.regroup(isolation.isolatedGroups(now, policy.get(), ownership.usesLegacyProtocol()));
    ownership.setPingLimits(ipfail.updatePingLimits(now));
    // Before the ownership protocol, which may let a blocked group continue to run.
    stopFailures.evaluate();
    // Decides whether starts are blocked, and whether the next lines find a change in progress.
    condition
        .memberChange()
        .evaluate(now, stallDetector.stallFreeSince(), localStateForMemberChange());
    membership.updateCommunicationUp();
    // A list that is not in force yet may omit the very peer that is missing.
    if (membership.isCommunicationUp() && !condition.memberChange().isChanging()) {
      awaitedPeers.onClusterFormed();
    }
    // Waiting initdead for a ping node is harmless only while a peer runs the groups.
    if (membership.isCommunicationUp()
        && !pingMonitor.haveAllRepliedOrDied()
        && membership.peers().stream().noneMatch(it -> it.state().equals(Peer.ACTIVE))) {
      pingMonitor.skipInitialTimeout();
    }
    pingMonitor.updateAllRepliedOrDied();
    ownership.evaluate(mayJoin());
    // The roles, and whether a restart may begin, depend on the scripts that have just been
    // started.
    roleNotifier.notifyChanges(ownership.isLeaving() && !ownership.phase().isRejoining());
    plannedRestart.evaluate(now);
    // After the planned restart, which may end the process: waiting commands then get their reply.
    peerCommands.replyIfDue(now, ownership.areHeartbeatsSuspended());
    if (!outbox.isProcessEnding()) {
      ipfail.evaluate(now);
    }
    stallResponse.updateHealth(now, policy.get());
    if (!ownership.areHeartbeatsSuspended()) {
      silentNodes.logDiagnoses(now, membership.peers(), policy.get().timing());
    }
    context.mismatches().logChanges(outbox);
    membership.updateCommunicationUp();
    waits.trackAndLogLongWaits(now, Waits.currentWaits(membership, ownership));
    assessment.sampleIfDue(now);
    // Last, so that the heartbeat has this step's claims, votes, member report and health score.
    if (heartbeatSender.sendIfDue(now, policy.get())) {
      pingAll(now);
      steadyState.onHeartbeatBuilt(now, policy.get(), heartbeatSender.hasRepeatedHeartbeat());
    } else {
      steadyState.evaluateUntilNextHeartbeat();
    }
  }

  private void pingAll(Moment now) {
    pingMonitor.pingAll(now);
    condition.tiebreaker().pingAll(now);
  }

  private MemberChange.LocalState localStateForMemberChange() {
    if (!ownership.hasJoined() || ownership.isLeaving()) {
      return MemberChange.LocalState.IN_TRANSITION;
    }
    return resources.isReleased(Holdings.ALL)
        ? MemberChange.LocalState.IDLE
        : MemberChange.LocalState.HOLDING_GROUPS;
  }

  /**
   * Ping nodes affect placement only in a pair, so a voter does not wait for them. A node that
   * changes its members starts nothing, and has to keep its groups meanwhile. However, it must not
   * join during {@code wait_for_all}, because that would end the wait of its peers.
   */
  private boolean mayJoin() {
    boolean peersKnown = membership.isCommunicationUp();
    return (peersKnown && pingMonitor.haveAllRepliedOrDied())
        || (peersKnown && policy.get().requiresMajority())
        || (condition.memberChange().isChanging() && !awaitedPeers.isWaitingForAll());
  }

  private void onTimePassed(Moment now) {
    if (ownership.areHeartbeatsSuspended()) {
      return;
    }
    commonSilence.recordIfAllSilent(now);
    for (Peer deadPeer : membership.detectFailures(now, stallDetector)) {
      if (ownership.isMember(deadPeer)) {
        ownership.onPeerDied(deadPeer);
        ipfail.resetPeerState();
      }
      clients.onNodeDied(deadPeer.name());
    }
    predictor.prepareLikelyTakeovers(now, policy.get(), stallDetector, ownership);
    pingMonitor.detectFailures(now, stallDetector);
    membership.requestRetransmissions(now);
  }

  private void onMessageArrived(Moment now, Event.MessageArrived event) {
    processMessage(now, event.message(), event.link());
    for (Peer peer : peers()) {
      if (event.sender().isPresent() && peer.name().equals(event.message().header().source())) {
        peer.recordSourceAddress(event.message().header(), event.sender().get());
        condition.memberChange().recordAddresses(peer.name(), peer.endpoints().sources());
      }
    }
  }

  private void processMessage(Moment now, Message wireMessage, LinkName link) {
    if (ownership.areHeartbeatsSuspended()) {
      return;
    }
    Acknowledgement acknowledgement =
        Acknowledgement.in(wireMessage.body(), policy.get().self(), transmitter.generation());
    condition.memberChange().onMessage(now, wireMessage, acknowledgement);
    if (!condition.memberChange().passesShutdownReplayCheck(wireMessage)) {
      return;
    }
    switch (membership.receive(now, wireMessage, link)) {
      case Membership.Arrival.Ignored _ ->
          silentNodes.onMessageRejected(now, wireMessage, membership.peers());
      case Membership.Arrival.Accepted(Peer peer, boolean toUs, Membership.PeerChange change) -> {
        if (toUs && rejoinIfRolledBack(now, peer, wireMessage)) {
          // Otherwise a shutdown of its former generation would be reported for this one.
          if (ownership.isMember(peer)) {
            ownership.onPeerGenerationChanged(peer, change);
          }
          return;
        }
        Message message = compactor.decode(wireMessage);
        consistency.onMessage(peer, message, acknowledgement);
        if (ownership.isMember(peer)) {
          ownership.onPeerGenerationChanged(peer, change);
          ipfail.onPeerGenerationChanged(change);
          condition.missedChanges().onMessage(now, peer, message);
          peer.adminReport().ifPresent(report -> condition.admin().mergePeerSettings(now, report));
        }
        if (toUs) {
          ipfail.onMessage(now, message);
          dispatchByType(now, peer, message, acknowledgement);
          clients.onMessage(wireMessage);
          if (!steadyState.isSteady()) {
            predictor.prepareIncomingHandover(ownership);
          }
        }
      }
    }
  }

  /**
   * Rejoins if this node's generation has been rolled back; returns whether it does. A rollback
   * that is only suspected causes a rejoin only while no resource runs here.
   */
  private boolean rejoinIfRolledBack(Moment now, Peer peer, Message message) {
    Optional<String> reason = rollbackDetector.detectRollback(now, peer, message);
    if (reason.isEmpty()
        && rollbackDetector.suspectsRollback(now, peer, policy.get().timing())
        && resources.isReleased(Holdings.ALL)) {
      reason = rollbackDetector.assumeRollback(message.header());
    }
    if (reason.isEmpty() || ownership.isLeaving()) {
      return false;
    }
    outbox.logDecision(
        WARN,
        "Rejoining with a generation above %s.".formatted(rollbackDetector.generationFloor()),
        reason.get());
    ownership.releaseAndRejoin("peers do not accept generation " + generation());
    return true;
  }

  /** Dispatches a message by its type. */
  private void dispatchByType(
      Moment now, Peer peer, Message message, Acknowledgement acknowledgement) {
    switch (message.body()) {
      case Body.Ack(long sequence) ->
          peer.recordAcknowledgement(sequence, transmitter.lastSentSequence());
      case Body.Retransmit request -> {
        // Its earlier messages claim groups that other nodes may own by now.
        if (!ownership.phase().isRejoining()) {
          transmitter.retransmit(now, peer, request);
        }
        forwardToOwnership(peer, message, Acknowledgement.NONE);
      }
      case Body.CannotRetransmit(long sequence, _) -> peer.receiveWindow().stopRequesting(sequence);
      case Body.ClearRequest request -> peerCommands.onRequest(policy.get(), peer, request);
      case Body.CommandAnswer answer -> peerCommands.onAnswer(peer, answer);
      case Body.MoveRequest move when move.request().isPresent() ->
          operatorRequests.answerForwardedMove(policy.get(), peer, move);
      case Body.RequestNodes _ -> transmitter.sendTo(peer, roster.nodeListReply());
      case Body.ClientQuery query ->
          transmitter.sendTo(peer, ipfail.answerClientQuery(query, clients));
      case Body.Status _,
          Body.Starting _,
          Body.ResourceReport _,
          Body.AskResources _,
          Body.MoveRequest _,
          Body.ShutdownDone _ ->
          forwardToOwnership(peer, message, acknowledgement);
      case Body.TakeoverRequest _ -> runHandlerAndForward("hb_takeover", peer, message);
      case Body.FenceReport _ -> runHandlerAndForward("stonith", peer, message);
      case Body.GroupRequest _ -> runHandlerAndForward("ip-request", peer, message);
      case Body.GroupRequestAnswer _ -> runHandlerAndForward("ip-request-resp", peer, message);
      case Body.Custom(String type) -> scriptMessages.dispatch(now, type, message);
      case Body.ReplyNodes _, Body.PingStatus _, Body.ClientAnswer _, Body.Unreadable _ -> {}
    }
  }

  private void runHandlerAndForward(String handler, Peer peer, Message message) {
    outbox.add(new Action.RunHandler(handler, message));
    forwardToOwnership(peer, message, Acknowledgement.NONE);
  }

  /** Nodes that are not in ha.cf take no part in the ownership protocol. */
  private void forwardToOwnership(Peer peer, Message message, Acknowledgement acknowledgement) {
    if (ownership.isMember(peer)) {
      ownership.onMessage(message, acknowledgement);
    }
  }

  /** Replaces the policy, and updates the state that is derived from it. */
  private void changePolicy(Moment now, Policy changed) {
    Policy previous = policy.configured();
    check(
        changed.self().equals(previous.self()) && changed.nodes().equals(previous.nodes()),
        "the nodes changed from %s to %s",
        previous.nodes(),
        changed.nodes());
    policy.replace(changed, ownership.movesAfterReload(changed.moves()));
    pingMonitor.setPingNodes(now, changed.pings());
    compactor.indexGroups(changed);
    // The groups need the new checksums, and the ownership protocol needs the new groups.
    exclusion.onPolicyChanged(previous);
    resources.onPolicyChanged();
    ownership.onPolicyChanged();
    ipfail.onPolicyChanged();
    condition.onPolicyChanged(now, changed.health());
    roleNotifier.onPolicyChanged();
    assessment.onPolicyChanged();
    outbox.logDecision(INFO, "Configuration reloaded.", "an operator requested it");
  }

  /** The peer for which a rejected packet from this address would be a sign of life. */
  public Optional<NodeName> findUnseenPeerAt(String address) {
    return awaitedPeers.findUnseenPeerAt(
        policy.get(), address, condition.memberChange()::addressesOf);
  }

  /** Whether heartbeats are suspended while this node releases groups that were taken over. */
  public boolean areHeartbeatsSuspended() {
    return ownership.areHeartbeatsSuspended();
  }

  /** The lease to grant after a heartbeat, which may advertise a longer one. */
  public OptionalInt addressLeaseSeconds() {
    return heartbeatBuilder.addressLeaseSeconds();
  }

  /** What the last step has changed, for the history. */
  public List<StateChange> lastStepChanges() {
    return outbox.lastStepChanges();
  }

  /** Whether nothing has changed for a vote timeout, so that the groups are where they were. */
  public boolean isSteady() {
    return steadyState.isSteady();
  }

  /** The deadline for the next step. */
  public Moment wakeAt() {
    return wake;
  }

  private Moment computeNextTimer() {
    if (ownership.areHeartbeatsSuspended()) {
      return ownership.wakeAt();
    }
    Moment next = Moment.earlier(membership.wakeAt(stallDetector), predictor.wakeAt(policy.get()));
    next = Moment.earlier(next, pingMonitor.wakeAt(stallDetector));
    next = Moment.earlier(next, ipfail.wakeAt());
    next = Moment.earlier(next, plannedRestart.wakeAt());
    next = Moment.earlier(next, peerCommands.wakeAt());
    next = Moment.earlier(next, commonSilence.wakeAt());
    next = Moment.earlier(next, condition.admin().wakeAt());
    next = Moment.earlier(next, condition.memberChange().wakeAt());
    next = Moment.earlier(next, stallDetector.localHealth().wakeAt(policy.get().timing()));
    return Moment.earlier(next, ownership.wakeAt());
  }

  /**
   * The state to carry into the next generation.
   *
   * @param joined see {@link Action.Rejoin}
   */
  public PreviousGeneration asPreviousGeneration(boolean joined) {
    return new PreviousGeneration(
        joined, membership.peerSnapshotsForRejoin(), condition.selfFence().storedTakeoverWait());
  }

  /** See {@link InterruptingReload}. */
  public Optional<String> findReloadObstacle(Policy changed, Moment requestedAt) {
    return new InterruptingReload(policy.get(), peers(), ownership, resources)
        .findObstacle(changed, requestedAt);
  }

  /** Why this generation cannot pass its groups on to one with other nodes right now. */
  public Optional<CommandResult> nodeListChangeRefusal(Policy changed) {
    return NodeListReload.refusal(
        policy.get(), changed, ownership, resources, condition.selfFence());
  }

  /** The groups that the next generation of this process must treat as left running. */
  public List<Group> possiblyActiveGroups() {
    return resources.possiblyActiveGroups();
  }

  /**
   * Continues from the generation that a reload with other nodes replaces; call before the first
   * step.
   */
  public void adoptGroupsFrom(Moment now, Node previous) {
    resources.adoptGroups(previous.resources);
    nodeListLoadedAt = now;
    resumeAfterPlannedRestart(previous.captureRestartState(now, now));
  }

  /** Continues the waits, role notifications and checks of this process's previous generation. */
  public void continueFrom(Node previous) {
    awaitedPeers.continueFrom(previous.awaitedPeers);
    ownership.fences().continueFrom(previous.ownership.fences());
    resources.continueFrom(previous.resources);
    assessment.continueFrom(previous.assessment);
    drbd.continueFrom(previous.drbd);
    peerCommands.continueFrom(previous.peerCommands);
    roleNotifier.continueFrom(previous.roleNotifier);
    condition.tiebreaker().continueFrom(previous.condition.tiebreaker());
    condition.selfFence().continueFrom(previous.condition.selfFence());
  }

  /** Call before the first step of a generation that follows an {@link Action.Rejoin}. */
  public void onRejoined(Moment now) {
    transmitter.markRejoined();
    stallDetector.localHealth().beginWarmUp(now);
  }

  /** The last actions of a daemon that exits because it cannot begin its next generation. */
  public List<Action> abandonRejoin() {
    roleNotifier.notifyExit();
    return outbox.drainActions();
  }

  /** Groups may be running, so the watchdog must stay armed if the daemon ends now. */
  public boolean mustKeepWatchdogArmed() {
    return condition.selfFence().mustStayArmed();
  }

  /** Why self-fencing lets this node own nothing. */
  public Optional<String> watchdogUnarmedReason() {
    return condition.selfFence().unarmedReason();
  }

  public NodeUuid uuid() {
    return uuid;
  }

  /** Call for a daemon's first generation only: it acts on a suspected rollback, and warms up. */
  public void onDaemonStarted(Moment now, long unixSeconds) {
    stallDetector.localHealth().beginWarmUp(now);
    rollbackDetector.setDaemonStartTime(unixSeconds);
  }

  /** The next generation must also be higher than this one, which peers may have seen. */
  public Generation generationFloor() {
    return rollbackDetector.generationFloor();
  }

  /** False while a peer is not alive: it may return as an earlier release. */
  public boolean allPeersAcceptSegments() {
    return membership.peers().stream().allMatch(p -> p.isAlive() && p.sendsReceptionReports());
  }

  public Generation generation() {
    return transmitter.generation();
  }

  /** Unknown until a message from that node is received. */
  public NodeUuid uuidOf(NodeName node) {
    return membership.uuidOf(node);
  }

  /** Whether so many messages are unacknowledged that client programs should pause. */
  public boolean hasAckBacklog() {
    return membership.peers().stream()
        .anyMatch(p -> p.isBehindWithAcks(transmitter.lastSentSequence()));
  }

  /** The messages that this generation has discarded, by reason; all are harmless. */
  public SortedMap<String, Long> ignoredMessageCounts() {
    return membership.ignoredMessageCounts();
  }

  /** What hb_setweight has set; nothing depends on it. */
  public int weightOf(NodeName node) {
    return roster.weight(node);
  }

  /** What hb_setsite has set; nothing depends on it. */
  public String siteOf(NodeName node) {
    return roster.site(node);
  }

  /** The status that peers and scripts see: up or active. */
  public String advertisedState() {
    return ownership.hasJoined() ? Peer.ACTIVE : Peer.UP;
  }

  @Override
  public List<Peer> peers() {
    return membership.peers();
  }

  @Override
  public boolean wantsGroup(GroupName group) {
    return resources.mayFinishStart(group);
  }

  @Override
  public boolean isStartCancelledForMaintenance(GroupName group) {
    return resources.isStartCancelledForMaintenance(group);
  }

  @Override
  public boolean isStartOnHold(GroupName group) {
    return resources.isStartOnHold(group);
  }

  /** The groups' local states; much cheaper than a full {@link #status}. */
  @Override
  public List<Status.GroupView> groups() {
    return resources.groupViews();
  }

  /** The present if the members are changing, or else when this generation adopted a new list. */
  public Moment lastMemberChangeAt(Moment now) {
    return condition.memberChange().blocksStarts() ? now : nodeListLoadedAt;
  }

  /**
   * Whether the resource is neither in maintenance nor disabled. It is false until a peer has
   * reported the same settings, because the stored ones may be outdated.
   */
  public boolean isEnabledAndManaged(GroupName group, Resource resource) {
    return condition.admin().isEnabledAndManaged(group, resource);
  }

  public Set<NodeName> standbyNodes() {
    return condition.admin().currentRestrictions().standby();
  }

  /** The members, this node too, on which a health check or a monitor of the group has failed. */
  public List<NodeName> unhealthyNodes(GroupName group) {
    Stream<NodeName> self =
        Stream.of(policy.get().self())
            .filter(_ -> condition.checks().penalty().penaltyFor(group) == HealthPenalty.UNHEALTHY);
    Stream<NodeName> others =
        peers().stream()
            .filter(it -> it.healthReport().penalty().penaltyFor(group) == HealthPenalty.UNHEALTHY)
            .map(Peer::name);
    return Stream.concat(self, others).toList();
  }

  /** Whether a required check of the group fails here, other than those of its databases. */
  public boolean failsConfiguredRequiredCheck(GroupName group) {
    return condition.checks().failsConfiguredRequiredCheck(group);
  }

  /** Whether this node owns the group, and is not giving it up. */
  public boolean owns(GroupName group) {
    return ownership.ownersByGroup().getOrDefault(group, List.of()).contains(policy.get().self());
  }

  public List<GroupPlacement> groupPlacements() {
    return GroupPlacements.of(ownership.ownersByGroup(), condition.admin(), peers());
  }

  public Status status(Moment now) {
    return Snapshot.of(
        now,
        policy.get(),
        membership,
        pingMonitor,
        ipfail,
        stopFailures,
        ownership,
        context,
        waits.loggedWaits(),
        silentNodes,
        assessment.findings(now));
  }

  /** Whether this node would fence that node automatically now, or why not, as a sentence. */
  public String explainFenceDecision(Moment now, NodeName name) {
    return FenceLog.manualFenceRefusal(policy.get(), name)
        .map(reason -> "no: " + reason)
        .orElseGet(() -> ownership.fences().explainDecision(now, name));
  }

  /** Absent with a peer that uses Heartbeat 3's protocol. */
  public Optional<ClusterSnapshot> clusterSnapshot(Moment now) {
    return ownership
        .ownershipState()
        .map(it -> it.captureSnapshot(now, ipfail.arePingCountsBalanced()));
  }

  /** The caller may change that state, so the next steps evaluate all rules. */
  public Optional<OwnershipState> ownershipState() {
    steadyState.recordChange(outbox.now());
    return ownership.ownershipState();
  }

  private void checkInvariants() {
    if (!ownership.hasJoined()) {
      Holdings held = ownership.ownHoldings();
      check(held == Holdings.NONE, "holds %s before it has joined", held);
    }
    membership.checkInvariants();
  }
}
