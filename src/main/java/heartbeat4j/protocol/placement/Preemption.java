package heartbeat4j.protocol.placement;

import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.resources.FlapDamping;
import heartbeat4j.protocol.resources.GroupRunner;
import heartbeat4j.protocol.safety.voting.AdminRules;
import heartbeat4j.protocol.safety.voting.Candidacy;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.Eligibility;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether a group that runs here should move to a healthier node or fail back. Forced
 * releases are decided in {@link Candidacy}.
 */
public final class Preemption {
  private final PlacementContext context;
  private final Ranking ranking;
  private final HealthComparison health;
  private final ClaimState claim;
  private final Electorate electorate;

  private final ManualPlacement manualPlacement = new ManualPlacement();
  private final FlapDamping damping = new FlapDamping();
  private int toleratedAdvantage;

  /** Set at a manual move and while it is tolerated: the group's own checks fail here. */
  private boolean wasUnhealthy;

  /** Set when the group was handed over to this node; cleared once it runs here. */
  private boolean awaitingFirstStart;

  private Optional<NodeName> failbackTarget = Optional.empty();
  private Moment targetHealthySince = Moment.NEVER;
  private String deferralReason = "";
  private Moment retryAt = Moment.LONG_AGO;

  Preemption(ClaimState claim, PlacementContext context) {
    this.claim = claim;
    this.context = context;
    this.electorate = context.voting().electorate();
    this.ranking = context.ranking();
    this.health = context.health();
  }

  /** Records a move to or from this node, for flap damping. An empty bundle interrupts nothing. */
  void recordMove(Moment now, boolean planned) {
    if (!claim.bundle().isEmpty()) {
      damping.recordMove(now, electorate.policy().flaps(), planned);
    }
  }

  /** This node now owns the group, possibly through a handover. */
  public void onAcquired(Moment now, Optional<Handover> handover) {
    awaitingFirstStart = handover.isPresent();
    toleratedAdvantage = 0;
    if (handover.filter(Handover::manual).isPresent()) {
      holdForManualMove(now, endOfMove(now, handover.orElseThrow().left()));
    }
  }

  private static Moment endOfMove(Moment now, Duration limit) {
    return limit.isPositive() ? now.plus(limit) : Moment.NEVER;
  }

  /** This node owns the group through a manual move, which may precede a restart. */
  void holdForManualMove(Moment now, Moment moveEnd) {
    awaitingFirstStart = true;
    hold(now, moveEnd);
  }

  /** Handles a manual move to this owner. Returns false if the group would stay anyway. */
  boolean keep(Moment now, Duration limit) {
    boolean wouldFailBack =
        manualMoveEnd()
            .map(it -> !it.equals(Moment.NEVER))
            .orElse(manualPlacement.isExpired() || isAutoFailbackOn());
    boolean preferred = claim.bundle().preferredNode().equals(electorate.self());
    boolean changes =
        (!preferred && (wouldFailBack || limit.isPositive()))
            || bestPeerHealthAdvantage(now) > toleratedAdvantage;
    if (changes) {
      hold(now, endOfMove(now, limit));
    }
    return changes;
  }

  private void hold(Moment now, Moment moveEnd) {
    manualPlacement.holdUntil(moveEnd);
    toleratedAdvantage = bestPeerHealthAdvantage(now);
    wasUnhealthy = health.isUnhealthyWithoutColocation(claim);
  }

  /** A handover has failed at a stop: the group is restarted here before the next attempt. */
  void onStopFailed(Moment now) {
    retryAt = now.plus(GroupRunner.RETRY);
  }

  /** This node no longer owns the group. */
  void onOwnershipEnded() {
    manualPlacement.clear();
    deferralReason = "";
    failbackTarget = Optional.empty();
    targetHealthySince = Moment.NEVER;
  }

  /** A reload has changed the group's preferred node in a pair. */
  void onPreferredNodeChanged(NodeName to) {
    if (to.equals(electorate.self())) {
      manualPlacement.clear();
    } else {
      manualPlacement.expire();
    }
  }

  /** Whether a manual move keeps the group here, with or without a time limit. */
  public boolean isManuallyPlaced() {
    return manualPlacement.isInEffect();
  }

  Optional<Moment> manualMoveEnd() {
    return manualPlacement.expiresAt();
  }

  /** Why the owner keeps the group although the preferred node could take it. */
  Optional<String> noFailbackReason(NodeName owner) {
    boolean here = owner.equals(electorate.self());
    if (here && manualPlacement.isInEffect()) {
      return Optional.of("moved there by an operator");
    }
    return here && isAutoFailbackOn()
        ? Optional.of(deferralReason).filter(reason -> !reason.isEmpty())
        : Optional.of(Placement.noFailbackReason(electorate.policy().failback(), owner));
  }

  private Optional<String> dampingReason(Moment now) {
    return damping.describeSuppression(now, electorate.policy().flaps());
  }

  /** How much lower the penalty of the best other node is; 0 if it is not. */
  private int bestPeerHealthAdvantage(Moment now) {
    if (electorate.healthPenaltyOf(electorate.self(), claim) == 0) {
      return 0;
    }
    return ranking
        .bestEligiblePeer(now, claim)
        .map(other -> health.penaltyAdvantageOf(other, claim))
        .filter(advantage -> advantage > 0)
        .orElse(0);
  }

  /**
   * Returns the move that is due. A group that was handed over must run here before it moves on,
   * because the previous owner waits for that.
   */
  Optional<Move> evaluateMove(Moment now, boolean running) {
    awaitingFirstStart &= !running;
    if (awaitingFirstStart) {
      return Optional.empty();
    }
    String previousDeferral = deferralReason;
    deferralReason = "";
    int advantage = bestPeerHealthAdvantage(now);
    // A manual move overrides neither a required check nor a service that is down.
    toleratedAdvantage =
        (electorate.failsRequiredCheck(electorate.self(), claim) || claim.hasFailedService())
            ? 0
            : Math.min(toleratedAdvantage, advantage);
    endToleranceOnNewFailure();
    Optional<Move> move =
        findNodeForFailedService(now, advantage)
            .map(other -> evaluateFailedServiceMove(now, other))
            .or(() ->
                advantage > toleratedAdvantage
                    ? evaluateHealthMove(now, advantage)
                    : evaluateFailback(now));
    if (deferralReason.isEmpty() && move.isPresent() && !now.hasReached(retryAt)) {
      deferralReason = "its last stop failed";
    }
    boolean optional = move.isPresent() && advantage < HealthPenalty.UNHEALTHY;
    if (optional && context.voting().adminRules().isDiskHeld(claim)) {
      deferralReason = AdminRules.DISK_HELD;
    }
    if (move.isPresent() && !deferralReason.isEmpty()) {
      if (previousDeferral.isEmpty() && !claim.bundle().isEmpty()) {
        context
            .outbox()
            .logDecision(
                INFO,
                "%s not handed over to %s"
                    .formatted(claim.bundle().asSubjectAndVerb(), move.get().to()),
                deferralReason);
      }
      return Optional.empty();
    }
    return move;
  }

  /** The penalty cannot rise further while another group's failure keeps it at the maximum. */
  private void endToleranceOnNewFailure() {
    if (toleratedAdvantage == HealthPenalty.UNHEALTHY) {
      boolean unhealthy = health.isUnhealthyWithoutColocation(claim);
      if (unhealthy && !wasUnhealthy) {
        toleratedAdvantage = 0;
      }
      wasUnhealthy = unhealthy;
    }
  }

  /**
   * Where to move a service that is down with no restart left. Even a node with a failing check is
   * better, unless working groups would have to follow it there.
   */
  private Optional<NodeName> findNodeForFailedService(Moment now, int advantage) {
    if (!claim.hasFailedService()) {
      return Optional.empty();
    }
    boolean alone = !health.movesWithOtherGroups(claim);
    return ranking
        .eligiblePeers(now, claim)
        .filter(
            it -> advantage == HealthPenalty.UNHEALTHY || (alone && health.hasNoFailedGroup(it)))
        .findFirst();
  }

  /** As after a failed start, ipfail must not return the group. */
  private Move evaluateFailedServiceMove(Moment now, NodeName other) {
    deferralReason = health.notReadyReason(now, other, claim).orElse("");
    boolean ipfailPrefersThisNode = health.pingObstacle(other, MoveReason.HEALTH).isPresent();
    return new Move(
        other,
        ipfailPrefersThisNode ? MoveReason.FAILED_START : MoveReason.HEALTH,
        health.describeHealthMove(other, claim));
  }

  private Optional<Move> evaluateHealthMove(Moment now, int advantage) {
    NodeName other = ranking.bestEligiblePeer(now, claim).orElseThrow();
    // Leaving an unhealthy node is mandatory, so flap damping does not apply.
    deferralReason =
        dampingReason(now)
            .filter(_ -> advantage != HealthPenalty.UNHEALTHY)
            .or(() -> health.unknownHealthReason(now, other))
            .or(() -> health.pingObstacle(other, MoveReason.HEALTH))
            .orElse("");
    return Optional.of(new Move(other, MoveReason.HEALTH, health.describeHealthMove(other, claim)));
  }

  /** Failback is optional: it waits while the group is flapping or the target is no better. */
  private Optional<Move> evaluateFailback(Moment now) {
    Optional<NodeName> before = failbackTarget;
    failbackTarget = ranking.failbackTarget(now, claim);
    targetHealthySince =
        failbackTarget.isEmpty()
            ? Moment.NEVER
            : failbackTarget.equals(before) ? targetHealthySince : now;
    if (failbackTarget.isEmpty()) {
      return Optional.empty();
    }
    manualPlacement.expireIfDue(now);
    if (manualPlacement.isInEffect() || !(manualPlacement.isExpired() || isAutoFailbackOn())) {
      return Optional.empty();
    }
    NodeName to = failbackTarget.get();
    deferralReason =
        dampingReason(now)
            .or(() -> health.optionalMoveObstacle(now, to))
            .or(() -> health.pingObstacle(to, MoveReason.FAILBACK))
            .or(() -> outdatedTargetReason(to))
            .or(() -> findReasonTargetCannotStart(now, to))
            .or(() -> findReasonStartWouldBeDelayed(now))
            .or(() ->
                manualPlacement.isExpired() ? Optional.empty() : failbackDeferralReason(now, to))
            .orElse("");
    return Optional.of(
        new Move(
            to,
            MoveReason.FAILBACK,
            manualPlacement.isExpired()
                ? "its placement on this node has expired"
                : "auto_failback: preferred node %s is available again".formatted(to)));
  }

  private Optional<String> outdatedTargetReason(NodeName to) {
    return electorate.outdatedNodes().contains(to)
        ? Optional.of(to + " " + Eligibility.IS_OUTDATED)
        : Optional.empty();
  }

  /** Why the target might not be elected or not start the group, which would stay stopped. */
  private Optional<String> findReasonTargetCannotStart(Moment now, NodeName to) {
    for (PeerOwnershipState member : electorate.peers()) {
      if (member.name().equals(to) || member.isGone(now)) {
        continue;
      }
      // A recently restarted voter elects nobody until every dead peer is gone or relayed.
      boolean relayed =
          electorate.policy().fenceDevice().isPresent() && electorate.isReachableElsewhere(member);
      if (member.peer().isDead() && !relayed) {
        return Optional.of("%s may still be running resources".formatted(member.name()));
      }
      // The target starts nothing while it cannot rule out that such a node holds the resources.
      if (electorate.peer(to).missesHeartbeatsOf(member.name())
          && !electorate.policy().quorum().isWitness(member.name())) {
        return Optional.of("%s does not receive %s".formatted(to, member.name()));
      }
    }
    return electorate
        .findVoterOutOfReach(to)
        .map(it -> "%s needs the vote of %s, which does not receive it".formatted(to, it));
  }

  /** A group that has not started here yet is handed over, which saves a start and a stop. */
  private Optional<String> findReasonStartWouldBeDelayed(Moment now) {
    return electorate
        .findPeerWaitingForAbsentNodes(now)
        .filter(_ -> !claim.areAllGroupsStopped())
        .map(it -> "%s may still be waiting for an absent node".formatted(it));
  }

  private boolean isAutoFailbackOn() {
    return electorate.policy().failback() != Failback.OFF;
  }

  /** A node that has missed a change would restart a running group as its old file describes it. */
  private Optional<String> failbackDeferralReason(Moment now, NodeName to) {
    if (electorate.wouldRestartUnderOtherHaresources(to, claim)) {
      return Optional.of("%s has a different haresources".formatted(to));
    }
    // The delayed failback of an empty bundle would only unsettle the pair again later.
    return claim.bundle().isEmpty()
        ? Optional.empty()
        : context.failbackSchedule().deferralReason(now, to, targetHealthySince);
  }

  /** Whether a move is held back, for example until the target's health is known. */
  boolean isMoveDeferred() {
    return !deferralReason.isEmpty();
  }

  /** Why the group does not move to the node now, whatever favours the move. */
  Optional<String> moveDeferralReason(Moment now, NodeName to) {
    return dampingReason(now).or(() -> health.notReadyReason(now, to, claim));
  }

  public boolean isFlapDamped(Moment now) {
    return damping.isSuppressed(now, electorate.policy().flaps());
  }

  Moment wakeAt(Moment now) {
    Moment wake = damping.wakeAt(now, electorate.policy().flaps());
    if (!claim.stance().mayBeRunning()) {
      return wake;
    }
    if (!now.hasReached(retryAt)) {
      wake = Moment.earlier(wake, retryAt);
    }
    Moment failbackAt = context.failbackSchedule().wakeAt(now, targetHealthySince);
    return Moment.earlier(Moment.earlier(wake, failbackAt), manualPlacement.wakeAt(now));
  }

  /** Why the group stays here, for status output; may be empty. */
  public String describeReasonToStay(Moment now) {
    String problems = health.describeLocalProblems(claim);
    String reason = dampingReason(now).orElse(deferralReason);
    if (problems.isEmpty() || !reason.isEmpty()) {
      return problems.isEmpty() ? reason : problems + "; " + reason;
    }
    return problems
        + (bestPeerHealthAdvantage(now) > 0
            ? "; an operator moved it to this node"
            : "; no other node is healthier");
  }
}
