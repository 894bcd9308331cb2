package heartbeat4j.protocol.heartbeat3;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.voting.LegacyPeerReport;
import heartbeat4j.protocol.safety.voting.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Votes on behalf of a peer that knows only local and foreign resource sets: for this node where
 * the peer's own rules will not take a set, and for the peer otherwise. All scopes are from this
 * node's viewpoint.
 */
final class LegacyVotes implements Standby.OwnershipOps {
  /** A Heartbeat 3 peer that is stable this long without its local groups will not take them. */
  private static final Duration ORPHAN_TIMEOUT = Duration.ofSeconds(10);

  private final CurrentPolicy policy;
  private final LegacyResourceSets resourceSets;
  private final ResourceTable resources;
  private final LegacyPeerState peerState;
  private final Heartbeat3Quirks quirks;
  private final Consumer<String> reporter;
  private Moment now;
  private boolean stallFree;
  private Moment stalledAt;

  /** The peer has been stable once; later transitions do not make it ineligible. */
  private boolean peerJoined;

  private Moment orphanedSince = Moment.NEVER;

  /** The sets handed over to this node that the ownership protocol has not yet acquired. */
  private Holdings handedOver = Holdings.NONE;

  /** The sets in a handover that an operator has moved here. */
  private Holdings manualSets = Holdings.NONE;

  LegacyVotes(
      CurrentPolicy policy,
      LegacyResourceSets resourceSets,
      ResourceTable resources,
      LegacyPeerState peerState,
      Heartbeat3Quirks quirks,
      Consumer<String> reporter,
      Moment now) {
    this.policy = policy;
    this.resourceSets = resourceSets;
    this.resources = resources;
    this.peerState = peerState;
    this.quirks = quirks;
    this.reporter = reporter;
    this.now = now;
    this.stalledAt = now;
  }

  void beginStep(Moment moment, StallDetector stallDetector) {
    now = moment;
    stallFree = now.hasReached(stallDetector.detectionResumesAt());
    stalledAt = stallFree ? stalledAt : now;
  }

  /** The peer has started, died or returned. */
  void reset() {
    peerJoined = false;
    handedOver = Holdings.NONE;
    manualSets = Holdings.NONE;
    orphanedSince = Moment.NEVER;
  }

  /** Marks the sets of the coming handover that must stay here. */
  void setManuallyMovedSets(Holdings toStay) {
    manualSets = toStay;
  }

  Holdings ownHoldings() {
    return resourceSets.keptSets().plus(handedOver);
  }

  /**
   * Whether the peer's report acknowledges a heartbeat that is too recent for a takeover, and was
   * sent after this node's last stall.
   */
  private boolean isReportCurrent() {
    return stallFree
        && peerState.hasValidReport()
        && peerState.hasAcknowledgedRecently(now, policy.get().timing().deadtime())
        && peerState.hasAcknowledgedSince(stalledAt);
  }

  /** Whether a joining node may rely on the peer's report. */
  boolean isReportUsableForJoin() {
    return isReportCurrent() && peerState.isReportReliable() && !peerState.mayReportBeOutdated();
  }

  // ---- input to the ownership protocol ----

  /**
   * The ownership report that the peer would send now.
   *
   * @param joins this node was not stable before this step
   */
  LegacyPeerReport synthesizePeerReport(Phase phase, boolean joins, Standby standby) {
    boolean idle = standby.isIdle();
    handedOver = handedOver.minus(resourceSets.keptSets());
    if (peerState.isDeadOrShutDown()) {
      return new LegacyPeerReport(
          /* acknowledgesUs= */ false,
          /* ready= */ false,
          peerState.hasLeftCluster(),
          List.of(),
          _ -> true);
    }
    if (quirks.usesGroupRequests()) {
      return reportFromGroupRequests(phase);
    }
    if (!(phase.isPastStartup() ? peerState.hasValidReport() : isReportUsableForJoin())) {
      return reportForUnknownHoldings(phase);
    }
    Holdings peerHoldings = peerState.holdings().fromOtherViewpoint();
    handedOver = handedOver.minus(peerHoldings);
    boolean bothStable =
        phase.isStable() && idle && isReportCurrent() && peerState.isReadyForHandover();
    if (bothStable) {
      yieldUnstartedLocalSet();
    }
    Holdings free =
        joins && isReportUsableForJoin()
            ? resourceSets.keptSets().plus(Holdings.LOCAL)
            : updateOrphanedSets(bothStable);
    // An unstable heartbeat4j peer may be stopping what a previous daemon left running.
    Stance heldStance =
        peerState.sendsClaims() && !peerState.isStable() ? Stance.FOUND : Stance.OWNING;
    boolean mayStart =
        phase.isStable()
            && isReportCurrent()
            && (standby.isMovingGroups() || !peerState.mayReportBeOutdated());
    peerJoined |= peerState.isReadyForHandover() || !idle;
    return new LegacyPeerReport(
        /* acknowledgesUs= */ true,
        peerJoined && !peerState.isShuttingDown(),
        /* shutDown= */ false,
        retryFreeSetsAndBuildEntries(
            peerHoldings, heldStance, free.plus(handedOver).minus(peerHoldings)),
        _ -> mayStart);
  }

  /**
   * Without a report, the peer may be running anything. Sets that it holds while it receives no
   * heartbeats from this node count as taken over by it.
   */
  private LegacyPeerReport reportForUnknownHoldings(Phase phase) {
    Holdings taken =
        peerState
            .setsTakenOverOneWayLink(
                now, policy.get().timing().keepaliveIntervals(Peer.RECONNECT_BEATS))
            .fromOtherViewpoint();
    boolean heldByBoth = phase.isStable() && !taken.isDisjointFrom(resourceSets.keptSets());
    return new LegacyPeerReport(
        /* acknowledgesUs= */ false,
        /* ready= */ false,
        /* shutDown= */ false,
        heldByBoth ? retryFreeSetsAndBuildEntries(taken, Stance.OWNING, Holdings.NONE) : List.of(),
        _ -> false);
  }

  /** Without resource reports, each node owns its local groups and requests them individually. */
  private LegacyPeerReport reportFromGroupRequests(Phase phase) {
    if (!phase.isStable()) {
      return reportForUnknownHoldings(phase);
    }
    releaseAllExcept(quirks.wantedHoldings(resourceSets.keptSets()));
    Holdings peerHoldings =
        Holdings.FOREIGN.minus(resourceSets.keptSets()).minus(resourceSets.releasingSets());
    boolean known = stallFree && !peerState.isRestartExpected();
    Set<GroupName> awaited = quirks.groupsAwaitingPeerRelease();
    return new LegacyPeerReport(
        /* acknowledgesUs= */ true,
        /* ready= */ true,
        /* shutDown= */ false,
        retryFreeSetsAndBuildEntries(
            peerHoldings, Stance.OWNING, resourceSets.keptSets().plus(Holdings.LOCAL)),
        group -> known && !awaited.contains(group));
  }

  /** Releases all other sets to the peer, as Heartbeat 1's failback requires. */
  void releaseAllExcept(Holdings kept) {
    resourceSets.releaseToPeer(
        now,
        Holdings.ALL.minus(kept),
        peerState.name() + " has returned and takes back its local groups");
  }

  /** Heartbeat 3 never yields what it took from a node that it believed dead. */
  private void yieldUnstartedLocalSet() {
    if (peerState.isHeartbeat3()
        && peerState.holdings().includesForeign()
        && resources.isReleased(Holdings.LOCAL)
        && resources.firstFailedGroup(Holdings.LOCAL).isEmpty()) {
      resourceSets.releaseToPeer(
          now,
          Holdings.LOCAL,
          peerState.name() + " took over first, and nothing has been started on this node");
    }
  }

  /**
   * The sets that this node may take because the peer will not. A stable peer takes this node's
   * local set only on request, and a stable Heartbeat 3 does not even take its own set.
   */
  private Holdings updateOrphanedSets(boolean bothStable) {
    boolean lost =
        bothStable
            && peerState.isHeartbeat3()
            && !ownHoldings().includesForeign()
            && !peerState.holdings().includesLocal();
    orphanedSince = lost ? Moment.earlier(orphanedSince, now) : Moment.NEVER;
    return peerState.mayReportBeOutdated()
        ? Holdings.NONE
        : Holdings.of(bothStable, lost && now.hasReached(orphanedSince.plus(ORPHAN_TIMEOUT)));
  }

  private List<OwnershipReport.Entry> retryFreeSetsAndBuildEntries(
      Holdings peerHoldings, Stance heldStance, Holdings free) {
    resourceSets.retryFailedStarts(now, free);
    Holdings failedOnPeer = peerState.peer().healthReport().failedStarts().fromOtherViewpoint();
    List<OwnershipReport.Entry> entries = new ArrayList<>();
    for (Holdings resourceSet : List.of(Holdings.LOCAL, Holdings.FOREIGN)) {
      Stance notHeldStance = resourceSet.isDisjointFrom(failedOnPeer) ? Stance.IDLE : Stance.UNFIT;
      // Only the peer's heartbeats show that it hands a set over because of a failed start.
      boolean stays = !resourceSet.isDisjointFrom(manualSets.minus(failedOnPeer));
      Handover toUs = new Handover(policy.get().self(), stays, Duration.ZERO);
      entries.add(
          new OwnershipReport.Entry(
              resourceSets.bundleName(resourceSet),
              resourceSet.isDisjointFrom(peerHoldings) ? notHeldStance : heldStance,
              Optional.of(
                  resourceSet.isDisjointFrom(free) ? peerState.name() : policy.get().self()),
              Optional.of(toUs).filter(_ -> !resourceSet.isDisjointFrom(handedOver))));
    }
    return entries;
  }

  // ---- handover effects ----

  @Override
  public Holdings release(Holdings scope) {
    Holdings held = ownHoldings().intersect(scope);
    handedOver = handedOver.minus(scope);
    manualSets = Holdings.NONE;
    resourceSets.handOver(now, scope, peerState.name() + " has agreed to take over");
    return held;
  }

  @Override
  public void take(Holdings scope) {
    handedOver = handedOver.plus(scope);
  }

  @Override
  public boolean isReleased(Holdings scope) {
    return resources.isReleased(scope);
  }

  @Override
  public boolean hasFinishedAcquiring(Holdings scope) {
    Holdings notAcquired = handedOver.intersect(scope).minus(resourceSets.keptSets());
    return (notAcquired == Holdings.NONE || isBlockedByFailedStop(notAcquired))
        && resources.hasNoPendingWork(scope);
  }

  @Override
  public boolean isBlockedByFailedStop(Holdings scope) {
    return resources.firstBlockedGroup(scope).isPresent();
  }

  @Override
  public void reportHoldings(String info) {
    reporter.accept(info);
  }
}
