package heartbeat4j.protocol.placement;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.safety.voting.Bundle;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.PlacementAdvisor;
import heartbeat4j.protocol.safety.voting.Voting;
import java.util.List;
import java.util.Optional;

/**
 * Advises where one bundle should run: on its preferred node, unless another node is healthier or
 * an operator has moved it.
 */
public class BundlePlacement implements PlacementAdvisor {
  private final ClaimState claim;
  private final Voting voting;
  private final Electorate electorate;
  private final Ranking ranking;
  private final HealthComparison health;
  private final RequestSchedule schedule;
  private final Preemption preemption;

  /** The peer that held the bundle last; cleared when this node acquires it. */
  private Optional<PeerOwnershipState> previousHolder = Optional.empty();

  /** Applies in the stance FOUND: when the manual move that brought the bundle here ends. */
  private Optional<Moment> inheritedMoveEnd = Optional.empty();

  public BundlePlacement(ClaimState claim, PlacementContext context) {
    this.claim = claim;
    this.voting = context.voting();
    this.electorate = voting.electorate();
    this.ranking = context.ranking();
    this.health = context.health();
    this.schedule = new RequestSchedule(claim, ranking);
    this.preemption = new Preemption(claim, context);
  }

  // ---- advice ----

  @Override
  public List<NodeName> ownersByPriority() {
    return ranking.priorityOrder(claim);
  }

  @Override
  public boolean shouldRequestVotes(Moment now) {
    return now.hasReached(schedule.retryFrom()) && now.hasReached(earliestRequestAt(now, schedule));
  }

  /** When the better nodes have had their chance to take the unowned bundle. */
  protected Moment earliestRequestAt(Moment now, RequestSchedule requests) {
    return requests.earliestRequestAt(now);
  }

  @Override
  public boolean shouldYieldToBetterNode(Moment now) {
    return ranking.isBetterNodeRequesting(now, claim);
  }

  @Override
  public Advice adviseOwner(Moment now) {
    Optional<Move> move =
        claim.hasFailedGroup()
            ? chooseMoveAfterFailedStart(now)
            : preemption.evaluateMove(now, areEnabledGroupsRunning());
    return move.map(this::beginMove).orElseGet(Advice.Keep::new);
  }

  /** Nothing defers this move. The group cannot bounce, because this node becomes ineligible. */
  private Optional<Move> chooseMoveAfterFailedStart(Moment now) {
    String detail = "group %s failed to start on this node".formatted(claim.failedGroupNames());
    return successor(now).map(to -> new Move(to, MoveReason.FAILED_START, detail));
  }

  /** Turns a move that is due into advice. */
  protected Advice beginMove(Move move) {
    return claim.hasFailedGroup()
        ? new Advice.LeaveToOthers()
        : new Advice.HandOver(move.to(), move.reason().toOwnershipReason(), move.detail());
  }

  private boolean areEnabledGroupsRunning() {
    return claim.isRunningExcept(it ->
        claim.bundle().isNodeExcludedFromGroup(electorate.self(), it)
            || voting.adminRules().isDisabled(it)
            || voting.adminRules().mustStopForRequiredCheck(it));
  }

  @Override
  public Optional<NodeName> successor(Moment now) {
    return ranking.bestEligiblePeer(now, claim);
  }

  @Override
  public boolean shouldRetryFailedStart(Moment now) {
    // The bundle was left to the peers, but none of them has it or can take it any more.
    boolean abandoned =
        !voting.eligibility().isAnyPeerEligible(now, claim)
            && !electorate.isHeldByPeer(now, claim.name());
    // A restarted daemon joins before it has the current reports of its peers.
    boolean unknown =
        claim.isFailedStartInherited() && electorate.mayBeRunningOnPeer(now, claim.name());
    return (abandoned && !unknown)
        || now.hasReached(failedStartExpiresAt())
        || electorate.incomingHandover(claim.name()).filter(Handover::manual).isPresent();
  }

  @Override
  public boolean mayChangeOnAnyHeartbeat() {
    return (claim.stance() == Stance.OWNING && !areEnabledGroupsRunning())
        || claim.hasFailedService()
        || preemption.isMoveDeferred();
  }

  @Override
  public Moment wakeAt(Moment now) {
    Moment due =
        switch (claim.stance()) {
          case IDLE -> nextRequestAt(now);
          case UNFIT -> failedStartExpiresAt();
          case ASKING, FOUND, OWNING, RELEASING -> Moment.NEVER;
        };
    return Moment.earlier(due, preemption.wakeAt(now));
  }

  private Moment nextRequestAt(Moment now) {
    if (schedule.unownedSince().equals(Moment.NEVER)
        || !voting.eligibility().isEligible(now, electorate.self(), claim)) {
      return Moment.NEVER;
    }
    Moment due = Moment.later(schedule.retryFrom(), earliestRequestAt(now, schedule));
    // A request that is already due waits for a peer's report, not for a timer.
    return now.hasReached(due) ? Moment.NEVER : due;
  }

  private Moment failedStartExpiresAt() {
    return claim.stanceEnteredAt().plus(HealthReport.FAILED_START_TIMEOUT);
  }

  // ---- notifications ----

  @Override
  public void beginEvaluation(Moment now, boolean mayRunOnPeer) {
    schedule.trackUnownedTime(now, mayRunOnPeer);
    if (mayRunOnPeer && previousHolder.filter(it -> mayRunBundle(now, it)).isEmpty()) {
      // Remembered now, because the peer's report is discarded when it fails.
      for (PeerOwnershipState member : electorate.peers()) {
        previousHolder = mayRunBundle(now, member) ? Optional.of(member) : previousHolder;
      }
    }
  }

  private boolean mayRunBundle(Moment now, PeerOwnershipState member) {
    return member.stance(now, claim.name()).mayBeRunning();
  }

  @Override
  public void onStanceChanged(Moment now, Stance previous) {
    boolean owns = claim.stance() == Stance.OWNING;
    if (previous == Stance.OWNING || (owns && previous == Stance.RELEASING)) {
      preemption.recordMove(now, isPlannedMove(electorate.self(), claim.handover()));
    } else if (owns && previousHolder.isPresent()) {
      NodeName from = previousHolder.get().name();
      preemption.recordMove(now, isPlannedMove(from, electorate.incomingHandover(claim.name())));
      previousHolder = Optional.empty();
    }
    if (!owns) {
      preemption.onOwnershipEnded();
    } else if (previous == Stance.RELEASING) {
      preemption.onStopFailed(now);
    } else if (inheritedMoveEnd.isPresent()) {
      preemption.holdForManualMove(now, inheritedMoveEnd.get());
    } else {
      preemption.onAcquired(now, electorate.incomingHandover(claim.name()));
    }
    inheritedMoveEnd = Optional.empty();
  }

  /** Whether an operator has caused the move. Heartbeat 3's protocol does not reveal that. */
  private boolean isPlannedMove(NodeName from, Optional<Handover> handover) {
    return !electorate.hasLegacyPeer()
        && (handover.filter(Handover::manual).isPresent()
            || voting.eligibility().isWithdrawnByOperator(from, claim, handover.isPresent()));
  }

  @Override
  public void onBundleRedefined(Bundle previous) {
    NodeName preferred = claim.bundle().preferredNode();
    if (claim.stance() == Stance.OWNING
        && electorate.onlyPeer().isPresent()
        && !preferred.equals(previous.preferredNode())) {
      preemption.onPreferredNodeChanged(preferred);
    }
  }

  @Override
  public void onRequestTimedOut(Moment now) {
    schedule.onRequestTimedOut(now);
  }

  // ---- manual moves and explanations ----

  /** Records that an operator had moved the bundle, which has just been found running, here. */
  public void inheritManualMove(Moment end) {
    inheritedMoveEnd = Optional.of(end);
  }

  /** Until when a manual move keeps the bundle here. */
  public Optional<Moment> manualMoveEnd() {
    return inheritedMoveEnd.or(preemption::manualMoveEnd);
  }

  /** Why the bundle stays here for now, although the ping nodes favour the other node. */
  public Optional<String> moveDeferralReason(Moment now, NodeName to) {
    return claim.stance() == Stance.OWNING
        ? preemption.moveDeferralReason(now, to)
        : Optional.empty();
  }

  /** The node on which the bundle belongs, and why. */
  public Optional<Status.Wanted> wantedOwner(Moment now) {
    return ranking
        .pendingHandover(claim)
        .map(it -> new Status.Wanted(it.to(), "a handover is in progress"))
        .or(() ->
            ranking
                .chooseOwner(now, claim, preemption::noFailbackReason)
                .map(Placement.Verdict::toWanted));
  }

  public List<String> nameFailedChecks() {
    return health.nameFailedChecks(claim);
  }

  public Optional<PeerOwnershipState> previousHolder() {
    return previousHolder;
  }

  public Preemption preemption() {
    return preemption;
  }
}
