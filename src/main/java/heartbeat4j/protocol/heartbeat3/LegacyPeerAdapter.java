package heartbeat4j.protocol.heartbeat3;

import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Body.AskResources.Step;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.Wait;
import heartbeat4j.protocol.ownership.BundleTable;
import heartbeat4j.protocol.ownership.ForwardingOwnership;
import heartbeat4j.protocol.ownership.OwnershipProtocol;
import heartbeat4j.protocol.ownership.PeerAcknowledgements;
import heartbeat4j.protocol.ownership.PhaseTracker;
import heartbeat4j.protocol.ownership.RuleContext;
import heartbeat4j.protocol.ownership.VotingOwnership;
import heartbeat4j.protocol.placement.Move;
import heartbeat4j.protocol.placement.MoveReason;
import heartbeat4j.protocol.placement.Moves;
import heartbeat4j.protocol.placement.PingLimits;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.voting.Phase;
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
  private final PhaseTracker phaseTracker;
  private final LegacyPeerState peerState;
  private final VotingOwnership votingOwnership;
  private final LegacyResourceSets resourceSets;
  private final Reports reports;
  private final Heartbeat3Quirks quirks;
  private final LegacyVotes votes;
  private final Standby standby;
  private final CancelledHandover cancelledHandover;
  private final Handovers handovers;
  private Moment now;
  private Optional<String> deferredLeaveReason = Optional.empty();

  public LegacyPeerAdapter(CurrentPolicy policy, Peer peer, RuleContext context, Moment now) {
    this.now = now;
    this.transmitter = context.transmitter();
    this.outbox = context.outbox();
    this.resources = context.resources();
    this.phaseTracker = context.phaseTracker();
    this.peerState = new LegacyPeerState(peer);
    Map<GroupName, Move> offers = new TreeMap<>();
    BundleTable table =
        new BundleTable(
            policy,
            List.of(peer),
            (claim, shared) -> new LegacyPlacement(claim, shared, offers),
            context);
    table.voting().electorate().peer(peer.name()).setLegacyPeer(peerState);
    this.votingOwnership = new VotingOwnership(policy, table, context, now);
    this.resourceSets =
        new LegacyResourceSets(
            votingOwnership.resourceSets(), table.placementContext().health(), offers);
    this.reports = new Reports(transmitter, resources, peerState);
    this.quirks = new Heartbeat3Quirks(policy, peerState, transmitter, reports, resources, outbox);
    this.votes =
        new LegacyVotes(
            policy, resourceSets, resources, peerState, quirks, this::sendResourceReport, now);
    this.cancelledHandover = new CancelledHandover(peerState, transmitter, outbox);
    this.standby = new Standby(votes, cancelledHandover::onCancelled, transmitter, outbox);
    this.handovers =
        new Handovers(policy, context, peerState, standby, cancelledHandover, resourceSets);
  }

  @Override
  protected OwnershipProtocol delegate() {
    return votingOwnership;
  }

  @Override
  public void onPolicyChanged() {
    votingOwnership.onPolicyChanged();
  }

  @Override
  public void beginStep(Moment moment, StallDetector stallDetector, Event event) {
    now = moment;
    votes.beginStep(moment, stallDetector);
    votingOwnership.beginStep(moment, stallDetector, event);
  }

  @Override
  public boolean stopForProtocolSwitch() {
    standby.cancel("the ownership protocol has changed");
    return votingOwnership.stopForProtocolSwitch();
  }

  // ---- peer state changes ----

  @Override
  public void onPeerDied(Peer peer) {
    if (!standby.isIdle()) {
      peerState.markUnstable();
    }
    votingOwnership.onPeerDied(peer);
    if (standby.mayPeerBeWaiting()) {
      cancelledHandover.onCancelled();
    }
    cancelHandover("is dead");
    quirks.reset();
  }

  @Override
  public void onPeerGenerationChanged(Peer peer, Membership.PeerChange change) {
    votingOwnership.onPeerGenerationChanged(peer, change);
    switch (change) {
      case NONE -> {}
      case FIRST_SEEN, RESTARTED -> {
        cancelHandover("has restarted");
        peerState.reset();
        quirks.onPeerRestarted();
        cancelledHandover.reset();
      }
      case RETURNED -> {
        cancelHandover("returned after a partition");
        peerState.reset();
        quirks.onPeerReturned(now);
        cancelledHandover.onPeerReturned();
        reports.forceNextReport();
      }
    }
  }

  private void cancelHandover(String peerEvent) {
    standby.cancel(peerState.name() + " " + peerEvent);
    votes.reset();
  }

  private void onShutdownNotice() {
    outbox.logDecision(
        INFO,
        "Received shutdown notice from '%s'.".formatted(peerState.name()),
        "it has stopped all its resources",
        "Node %s has shut down".formatted(peerState.name()));
    onPeerGone("has shut down");
  }

  private void onPeerGone(String peerEvent) {
    cancelHandover(peerEvent);
    peerState.markLeftCluster();
    quirks.reset();
  }

  // ---- peer messages ----

  @Override
  public void onMessage(Message message, Acknowledgement acknowledgement) {
    long sequence = message.header().sequence();
    switch (message.body()) {
      case Body.Status status -> onStatus(sequence, status, acknowledgement);
      case Body.Starting _ -> {
        peerState.onStarting(sequence);
        quirks.onPeerStarting(phase());
        reports.forceNextReport();
      }
      case Body.ResourceReport report -> {
        if (report.claim().isPresent()) {
          onClaim(sequence, report.claim().get(), acknowledgement);
        } else if (phase().joined() && !peerState.sendsClaims()) {
          onResourceReport(sequence, report);
        }
      }
      case Body.AskResources request -> onStandbyStep(message, request);
      case Body.TakeoverRequest(String scope) -> {
        if (peerState.isForThisGeneration(sequence)) {
          handovers.onTakeoverRequested(now, scope);
        }
      }
      case Body.ShutdownDone _ -> {
        if (peerState.hasValidReport() || !peerState.sendsClaims()) {
          onShutdownNotice();
        }
      }
      case Body.FenceReport(String node, _) -> {
        if (phase().joined()) {
          quirks.onFenceReport(now, node);
        }
      }
      case Body.Retransmit request -> {
        // Heartbeat 3 treats the report that arrives last as the newest.
        if (peerState.isHeartbeat3() && transmitter.coversResourceReport(request)) {
          reports.scheduleRepeat(now);
        }
      }
      case Body.GroupRequest(String group) -> quirks.onGroupRequest(group);
      case Body.GroupRequestAnswer answer -> quirks.onGroupResponse(sequence, answer);
      case Body.Ack _,
          Body.CannotRetransmit _,
          Body.PingStatus _,
          Body.RequestNodes _,
          Body.ReplyNodes _,
          Body.ClientQuery _,
          Body.ClientAnswer _,
          Body.ClearRequest _,
          Body.CommandAnswer _,
          Body.MoveRequest _,
          Body.Custom _,
          Body.Unreadable _ -> {}
    }
  }

  private void onStatus(long sequence, Body.Status status, Acknowledgement acknowledgement) {
    if (status.claim().isPresent()) {
      onClaim(sequence, status.claim().get(), acknowledgement);
    } else if (status.state().equals(Peer.ACTIVE)) {
      peerState.markHeartbeat3();
    }
  }

  private void onClaim(long sequence, Body.Claim claim, Acknowledgement acknowledgement) {
    boolean wasStable = peerState.isStable();
    peerState.onClaim(now, sequence, claim, acknowledgement, transmitter);
    reportIfPeerBecameStable(wasStable);
  }

  private void onResourceReport(long sequence, Body.ResourceReport report) {
    boolean wasStable = peerState.isStable();
    peerState.onResourceReport(sequence, report);
    reportIfPeerBecameStable(wasStable);
    // The peer may have received reports out of order and be waiting for a response. It
    // responds to a response only in that case.
    reports.forceNextReport();
  }

  private void reportIfPeerBecameStable(boolean wasStable) {
    if (!wasStable && peerState.isStable()) {
      outbox.log(INFO, "remote resource transition completed.");
      reports.forceNextReport();
    }
  }

  private void onStandbyStep(Message message, Body.AskResources request) {
    long sequence = message.header().sequence();
    boolean done = request.step() == Step.DONE;
    boolean ready = phase().isStable() && (done || peerState.wasReadyAt(sequence));
    // A refusal is not a step: it may overtake the previous step.
    boolean step = request.step() != Step.NOT;
    boolean accepted =
        step ? peerState.acceptsHandoverStep(sequence) : peerState.isForThisGeneration(sequence);

    if (accepted) {
      boolean applied =
          standby.handlePeerStep(
              now, peerState, message, request, ready, handovers.yieldsOnSimultaneousRequest());
      if (step && applied) {
        peerState.recordHandoverStep(sequence);
      }
      if (request.step() == Step.ME && applied) {
        votes.setManuallyMovedSets(
            handovers.manuallyMovedSets(request.scope().fromOtherViewpoint(), message));
      }
    } else {
      standby.rejectStaleRequest(peerState, request);
    }
    if (standby.isMovingGroups()) {
      cancelledHandover.reset();
    } else {
      cancelledHandover.onStepIgnored(request);
    }
  }

  // ---- operator commands ----

  @Override
  public CommandResult beginHandover(Holdings scope, MoveReason moveReason, String reason) {
    return CommandResult.runUnless(
        handovers.legacyFailbackRefusal(), () -> handovers.begin(now, scope, moveReason, reason));
  }

  @Override
  public CommandResult requestTakeover(String scope) {
    return CommandResult.runUnless(
        handovers.legacyFailbackRefusal(), () -> handovers.requestTakeover(scope));
  }

  @Override
  public CommandResult move(Event.OperatorCommand.Move command) {
    return CommandResult.refused(
        Moves.GROUPS_MOVE_TOGETHER.formatted(
            peerState.name() + " runs Heartbeat 3 or an earlier heartbeat4j"));
  }

  @Override
  public void beginShutdown(String reason) {
    if (phaseTracker.isShuttingDown()) {
      return;
    }
    if (standby.mustDelayShutdown(peerState)) {
      standby.logShutdownDelay();
      deferredLeaveReason = Optional.of(reason);
      return;
    }
    deferredLeaveReason = Optional.empty();
    standby.cancel("this node is shutting down");
    votingOwnership.beginShutdown(reason);
    sendResourceReport("shutdown");
  }

  @Override
  public void releaseAndRejoin(String reason) {
    standby.cancel(reason);
    votingOwnership.releaseAndRejoin(reason);
  }

  @Override
  public void setPingLimits(PingLimits limits) {
    votingOwnership.setPingLimits(limits);
    handovers.setPingLimits(limits.allowsFailback(), limits.allowsHealthMove());
  }

  // ---- evaluation ----

  @Override
  public void evaluate(boolean communicationUp) {
    if (resourceSets.isPeerConfirmedOff() && !peerState.isDeadOrShutDown()) {
      onPeerGone("is confirmed off");
    }
    if (phase().isStable() && standby.isIdle()) {
      cancelledHandover.advanceIfAcknowledged();
    }
    boolean joins = !phase().isPastStartup();
    for (int round = 0; round < ROUNDS_MAX; round++) {
      Progress before = progressSnapshot();
      standby.advance(now, peerState);
      quirks.evaluate(now, phase(), ownHoldings()).ifPresent(this::releaseAndRejoin);
      if (!standby.mustDelayShutdown(peerState)) {
        deferredLeaveReason.ifPresent(this::beginShutdown);
      }
      votingOwnership.applyLegacyReport(votes.synthesizePeerReport(phase(), joins, standby));
      votingOwnership.evaluate(communicationUp);
      if (phase() instanceof Phase.Starting) {
        advanceJoin(before.phase());
      }
      if (isLeaving() || progressSnapshot().equals(before)) {
        break;
      }
    }
    if (areHeartbeatsSuspended()) {
      standby.cancel("this node is releasing all resources");
    }
    handovers.evaluate(now, !peerState.isHeartbeat3() || reports.hasReportedStable());
    if (shouldSendResourceReports()) {
      reports.reportChanges(now, ownHoldings(), phase(), standby.isIdle());
    }
  }

  private Progress progressSnapshot() {
    return new Progress(phase(), resourceSets.keptSets(), resourceSets.releasingSets());
  }

  /** Queries the peer's resources, and becomes stable once none of them is left running here. */
  private void advanceJoin(Phase before) {
    if (peerState.isDeadOrShutDown()) {
      phaseTracker.transitionTo(new Phase.Stable(), "no peer is available");
    } else if (before instanceof Phase.Init) {
      if (quirks.peerExpectsResourceReports()) {
        transmitter.send(new Body.Starting());
        peerState.onQuerySent();
      }
    } else if (quirks.usesGroupRequests()) {
      votes.releaseAllExcept(quirks.initialHoldings(ownHoldings()));
      phaseTracker.transitionTo(
          new Phase.Stable(), "the peer uses legacy failback and requests groups individually");
    } else if (votes.isReportUsableForJoin()
        && (resourceSets.releasingSets() == Holdings.NONE
            || votes.isBlockedByFailedStop(resourceSets.releasingSets()))) {
      if (peerState.holdings().includesForeign()) {
        outbox.logDecision(
            INFO,
            "Local Resource acquisition completed. (none)",
            peerState.name() + " holds the local groups of this node",
            "This node starts no group");
      }
      phaseTracker.transitionTo(
          new Phase.Stable(), peerState.name() + " has reported its resources");
    }
  }

  @Override
  public List<Wait> acquisitionWaits() {
    boolean awaitsReport = phase() instanceof Phase.Starting && !votes.isReportUsableForJoin();
    return awaitsReport
        ? List.of(
            Wait.atMostUntil(
                Moment.NEVER,
                "Groups are not acquired",
                peerState.name() + " has not reported its resources"))
        : votingOwnership.acquisitionWaits();
  }

  @Override
  public Moment wakeAt() {
    Moment wake =
        Moment.earlier(votingOwnership.wakeAt(), Moment.earlier(standby.wakeAt(), quirks.wakeAt()));
    return shouldSendResourceReports() ? Moment.earlier(wake, reports.wakeAt()) : wake;
  }

  // ---- queries ----

  private void sendResourceReport(String info) {
    if (quirks.peerExpectsResourceReports()) {
      reports.sendHoldingsReport(ownHoldings(), phase(), standby.isIdle(), info);
    }
  }

  private boolean shouldSendResourceReports() {
    return phase().joined() && !isLeaving() && quirks.peerExpectsResourceReports();
  }

  @Override
  public Body.Status buildHeartbeat(String state, Duration deadtime) {
    Holdings claimed =
        peerState.isDeadOrShutDown()
            ? ownHoldings().minus(resourceSets.withdrawableSets())
            : ownHoldings();
    return new Body.Status(
        state,
        OptionalLong.of(deadtime.toMillis()),
        /* protocol= */ true,
        reports.buildClaim(claimed, phase(), standby.isIdle()));
  }

  @Override
  public HealthReport completeHealthReport(HealthReport baseReport) {
    HealthReport own = votingOwnership.completeHealthReport(baseReport);
    return new HealthReport(
        own.health(),
        resourceSets.setsWithFailedStart(),
        own.tiebreakWait(),
        own.penalty(),
        own.undecided());
  }

  @Override
  public Holdings ownHoldings() {
    return isLeaving() ? Holdings.NONE : votes.ownHoldings();
  }

  @Override
  public List<GroupName> incomingHandoverGroups() {
    return resources.groupNames(standby.incomingSets().minus(ownHoldings()));
  }

  @Override
  public Optional<Holdings> holdingsOf(Peer peer) {
    return Optional.of(peerState.holdings())
        .filter(_ -> isMember(peer) && !peer.isDead() && peerState.hasValidReport());
  }

  /** The synthesized ownership report is always new, however old the peer's claim is. */
  @Override
  public boolean hasAcknowledgedSince(NodeName member, Moment moment) {
    return member.equals(peerState.peer().name()) && peerState.hasAcknowledgedSince(moment);
  }

  @Override
  public boolean isHandoverIdle() {
    return standby.isIdle();
  }

  @Override
  public boolean isSettled() {
    boolean peerSettled =
        peerState.isDeadOrShutDown()
            ? resourceSets.isPeerAssumedStopped(now)
            : (peerState.isReadyForHandover() && !cancelledHandover.isPending())
                || quirks.areGroupRequestsSettled();
    return phase().isStable()
        && standby.isIdle()
        && peerSettled
        && resources.hasNoPendingWork(Holdings.ALL);
  }

  @Override
  public PeerAcknowledgements acknowledgements() {
    return peerState.isDeadOrShutDown() ? PeerAcknowledgements.NONE : peerState.acknowledgements();
  }

  @Override
  public boolean usesLegacyProtocol() {
    return true;
  }
}
