package heartbeat4j.protocol.heartbeat3;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.ownership.RuleContext;
import heartbeat4j.protocol.placement.MoveReason;
import heartbeat4j.protocol.placement.Moves;
import heartbeat4j.protocol.safety.voting.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Starts the handovers that the ownership protocol, an operator or a legacy peer requests, once
 * both nodes are ready.
 */
final class Handovers {
  /** The interval between offers; the peer may refuse while it is in transition. */
  private static final Duration OFFER_PAUSE = Duration.ofSeconds(1);

  private final CurrentPolicy policy;
  private final RuleContext context;
  private final LegacyPeerState peerState;
  private final Standby standby;
  private final CancelledHandover cancelledHandover;
  private final LegacyResourceSets resourceSets;
  private final Map<Holdings, Moment> offeredAfterFailure = new TreeMap<>();
  private Moment nextOfferAt = Moment.LONG_AGO;
  private Moment healthySince = Moment.NEVER;
  private boolean handedOverForHealth;
  private boolean failbackAllowed = true;
  private boolean healthMoveAllowed = true;

  Handovers(
      CurrentPolicy policy,
      RuleContext context,
      LegacyPeerState peerState,
      Standby standby,
      CancelledHandover cancelledHandover,
      LegacyResourceSets resourceSets) {
    this.policy = policy;
    this.context = context;
    this.peerState = peerState;
    this.standby = standby;
    this.cancelledHandover = cancelledHandover;
    this.resourceSets = resourceSets;
  }

  /** See {@link heartbeat4j.protocol.ownership.OwnershipProtocol#setPingLimits}. */
  void setPingLimits(boolean allowFailback, boolean allowHealthMove) {
    failbackAllowed = allowFailback;
    healthMoveAllowed = allowHealthMove;
  }

  private Phase phase() {
    return context.phaseTracker().phase();
  }

  /** Heartbeat's refusal of a manual handover in legacy mode, with the remedy. */
  Optional<String> legacyFailbackRefusal() {
    return Optional.of(
            "Standby mode only implemented when nice_failback on:"
                + " auto_failback is legacy; set it to on or off")
        .filter(_ -> policy.get().failback() == Failback.LEGACY);
  }

  /** Starts a handover. The scope is from this node's viewpoint. */
  CommandResult begin(Moment now, Holdings scope, MoveReason moveReason, String reason) {
    if (scope == Holdings.NONE) {
      return CommandResult.refused(Moves.NO_RESOURCES_SPECIFIED);
    }
    if (peerState.isDeadOrShutDown()) {
      return CommandResult.refused(
          "node %s is not available to take over".formatted(peerState.name()));
    }
    if (!phase().isStable()) {
      return CommandResult.refused("this node is " + phase().label());
    }
    if (!standby.isIdle()) {
      return CommandResult.refused("a handover is in progress: " + standby.describeState());
    }
    if (!peerState.isReadyForHandover() || cancelledHandover.isPending()) {
      return CommandResult.refused("node %s is in transition".formatted(peerState.name()));
    }
    standby.requestHandover(
        now, scope, policy.get().self(), reason, reasonToAdvertise(scope, moveReason));
    return CommandResult.accepted();
  }

  private Optional<HandoverReason> reasonToAdvertise(Holdings scope, MoveReason moveReason) {
    return switch (moveReason) {
      case HEALTH -> Optional.of(HandoverReason.HEALTH);
      case OPERATOR ->
          Optional.of(HandoverReason.ORDER)
              .filter(_ -> !scope.isDisjointFrom(resourceSets.setsHealthierHere()));
      case FAILBACK, PING_NODES, FAILED_START -> Optional.empty();
    };
  }

  /** Sends hb_takeover. */
  CommandResult requestTakeover(String scope) {
    Optional<String> invalid = Moves.unknownScopeRefusal(scope);
    if (invalid.isPresent()) {
      return CommandResult.refused(invalid.get());
    }
    if (peerState.isDeadOrShutDown()) {
      return CommandResult.refused("there is no other node to take over from");
    }
    if (!phase().isStable() || !standby.isIdle()) {
      return CommandResult.refused(
          "this node is in transition: "
              + (phase().isStable() ? standby.describeState() : phase().label()));
    }
    Moves.sendTakeoverRequest(context.transmitter(), context.outbox(), scope);
    return CommandResult.accepted();
  }

  // ---- peer requests ----

  /** Handles the peer's hb_takeover. */
  void onTakeoverRequested(Moment now, String scope) {
    Outbox outbox = context.outbox();
    Optional<Holdings> peerScope = Holdings.parseTakeoverScope(scope);
    if (peerScope.isEmpty()) {
      outbox.log(ERROR, "hb_takeover of unknown resources [%s] ignored".formatted(scope));
      return;
    }
    String reason = peerState.name() + " requested the handover with hb_takeover";
    CommandResult result =
        begin(now, peerScope.get().fromOtherViewpoint(), MoveReason.OPERATOR, reason);
    if (result instanceof CommandResult.Refused(String refusal, _)) {
      outbox.log(WARN, "hb_takeover from %s ignored: %s".formatted(peerState.name(), refusal));
    }
  }

  /** When both nodes request a handover at once, the later one in ha.cf yields. */
  boolean yieldsOnSimultaneousRequest() {
    return peerState.sendsClaims()
        && policy.get().nodes().indexOf(policy.get().self())
            > policy.get().nodes().indexOf(peerState.name());
  }

  /** The offered sets that count as moved by an operator: all that have no other known cause. */
  Holdings manuallyMovedSets(Holdings offeredSets, Message request) {
    Optional<HandoverReason> handoverReason = HandoverReason.of(request);
    if (handoverReason.isPresent()) {
      return handoverReason.get() == HandoverReason.ORDER ? offeredSets : Holdings.NONE;
    }
    // On its own, Heartbeat 3 hands over only this node's local groups.
    if (peerState.isHeartbeat3()
        && offeredSets.includesForeign()
        && !Ipfail.isFromIpfail(request)) {
      return offeredSets;
    }
    return offeredSets.minus(resourceSets.setsHealthierOnPeer());
  }

  // ---- automatic handovers ----

  /**
   * Starts the handover that is due; one that cannot start now is retried.
   *
   * @param peerKnowsStable the peer knows that this node is stable
   */
  void evaluate(Moment now, boolean peerKnowsStable) {
    boolean healthy =
        !peerState.isDeadOrShutDown() && !resourceSets.setsHealthierOnPeer().includesLocal();
    healthySince = healthy ? Moment.earlier(healthySince, now) : Moment.NEVER;
    offeredAfterFailure.keySet().removeIf(context.resources()::areAllRunning);
    if (!peerKnowsStable
        || !phase().isStable()
        || !standby.isIdle()
        || !peerState.isReadyForHandover()) {
      return;
    }
    handedOverForHealth &= !resourceSets.keptSets().includesLocal();
    List<LegacyResourceSets.Offer> due =
        resourceSets.handoverOffers().stream().filter(it -> isOfferDue(now, it)).toList();
    if (peerState.claimsReturnedGroups()) {
      requestLocalTakeoverIfDue(now);
    } else if (!due.isEmpty()) {
      offerHandover(now, due);
    } else if (wantsFailback(now)) {
      requestLocalTakeoverIfDue(now);
    }
  }

  private void requestLocalTakeoverIfDue(Moment now) {
    if (now.hasReached(nextOfferAt)) {
      nextOfferAt = now.plus(Standby.ANSWER_LIMIT);
      requestTakeover("local");
    }
  }

  /** Heartbeat 3 does not report its own start failures, so a failed group is offered rarely. */
  private boolean isOfferDue(Moment now, LegacyResourceSets.Offer offer) {
    Moment from =
        offer.moveReason() == MoveReason.FAILED_START
            ? offeredAfterFailure
                .getOrDefault(offer.scope(), Moment.LONG_AGO)
                .plus(HealthReport.FAILED_START_TIMEOUT)
            : nextOfferAt;
    return now.hasReached(from) && context.resources().firstBlockedGroup(offer.scope()).isEmpty();
  }

  /** Both sets move in one handover if this node is less healthy for both. */
  private void offerHandover(Moment now, List<LegacyResourceSets.Offer> due) {
    LegacyResourceSets.Offer first = due.getFirst();
    boolean health = first.moveReason() == MoveReason.HEALTH;
    Holdings scope =
        health && due.getLast().moveReason() == MoveReason.HEALTH
            ? first.scope().plus(due.getLast().scope())
            : first.scope();
    if (begin(now, scope, first.moveReason(), first.reason()).isAccepted()) {
      nextOfferAt = now.plus(OFFER_PAUSE);
      handedOverForHealth |= health && scope.includesLocal();
      if (first.moveReason() == MoveReason.FAILED_START) {
        offeredAfterFailure.put(scope, now);
      }
    }
  }

  /** Heartbeat 3 does not return groups that this node handed over while unhealthy. */
  private boolean wantsFailback(Moment now) {
    return handedOverForHealth
        && peerState.isHeartbeat3()
        && failbackAllowed
        && healthMoveAllowed
        && policy.get().failback() == Failback.ON
        && now.hasReached(healthySince)
        && context
            .condition()
            .failbackSchedule()
            .deferralReason(now, policy.get().self(), healthySince)
            .isEmpty();
  }
}
