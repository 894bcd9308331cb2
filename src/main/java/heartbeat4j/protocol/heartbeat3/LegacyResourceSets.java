package heartbeat4j.protocol.heartbeat3;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.OwnershipReason;
import heartbeat4j.protocol.ownership.ResourceSets;
import heartbeat4j.protocol.placement.HealthComparison;
import heartbeat4j.protocol.placement.Move;
import heartbeat4j.protocol.placement.MoveReason;
import heartbeat4j.protocol.safety.voting.Candidacy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The access of Heartbeat 3's protocol to the candidacies, by local and foreign resource set. All
 * scopes are from this node's viewpoint.
 */
final class LegacyResourceSets {
  /** A handover that placement proposes and the peer must agree to. */
  record Offer(Holdings scope, MoveReason moveReason, String reason) {}

  private final ResourceSets sets;
  private final HealthComparison health;
  private final Map<GroupName, Move> dueMoves;

  LegacyResourceSets(ResourceSets sets, HealthComparison health, Map<GroupName, Move> dueMoves) {
    this.sets = sets;
    this.health = health;
    this.dueMoves = dueMoves;
  }

  /** One offer for each set that should move to the peer now. */
  List<Offer> handoverOffers() {
    List<Offer> offers = new ArrayList<>();
    for (Candidacy each : sets.candidaciesIn(Holdings.ALL)) {
      Move move = dueMoves.get(each.name());
      if (move != null) {
        offers.add(new Offer(sets.resourceSetOf(each), move.reason(), move.detail()));
      }
    }
    return offers;
  }

  /** The bundle name of the local or the foreign set. */
  GroupName bundleName(Holdings resourceSet) {
    return sets.candidaciesIn(resourceSet).getFirst().name();
  }

  /** The sets that this node holds and is not releasing. */
  Holdings keptSets() {
    return sets.setsMatching(LegacyResourceSets::isKept);
  }

  private static boolean isKept(Candidacy each) {
    return each.stance() == Stance.OWNING || each.stance() == Stance.FOUND;
  }

  /** The sets that this node is releasing and has yet to stop. */
  Holdings releasingSets() {
    return sets.setsMatching(each -> each.stance() == Stance.RELEASING);
  }

  /** See {@link Candidacy#isWithdrawableAfterFailure}. */
  Holdings withdrawableSets() {
    return sets.setsMatching(Candidacy::isWithdrawableAfterFailure);
  }

  /** The sets in which a group recently failed to start here. */
  Holdings setsWithFailedStart() {
    return sets.setsMatching(each -> each.claim().hasRecentStartFailure());
  }

  /** The sets for which the peer has the lower health penalty. */
  Holdings setsHealthierOnPeer() {
    return sets.setsMatching(
        each -> health.penaltyAdvantageOf(sets.onlyPeer().name(), each.claim()) > 0);
  }

  /** The sets for which the peer has the higher health penalty. */
  Holdings setsHealthierHere() {
    return sets.setsMatching(
        each -> health.penaltyAdvantageOf(sets.onlyPeer().name(), each.claim()) < 0);
  }

  /** Whether the peer was fenced and no newer generation has been seen. */
  boolean isPeerConfirmedOff() {
    return sets.onlyPeer().isConfirmedOff();
  }

  /** Whether this node no longer has to wait for the peer to stop anything. */
  boolean isPeerAssumedStopped(Moment now) {
    return sets.onlyPeer().isGone(now);
  }

  /** Releases these sets to a peer that does not wait until they have stopped. */
  void releaseToPeer(Moment now, Holdings scope, String reason) {
    releaseKept(now, scope, Optional.empty(), reason);
  }

  /** Releases these sets to a peer that waits for them; a group that fails to stop is kept. */
  void handOver(Moment now, Holdings scope, String reason) {
    Handover to = new Handover(sets.onlyPeer().name(), /* manual= */ true, Duration.ZERO);
    releaseKept(now, scope, Optional.of(to), reason);
  }

  private void releaseKept(Moment now, Holdings scope, Optional<Handover> to, String reason) {
    sets.candidaciesIn(scope).stream()
        .filter(LegacyResourceSets::isKept)
        .forEach(each -> each.release(now, to, releaseReason(each), reason));
  }

  /** Ignores recent start failures of these sets, because the peer will not take them. */
  void retryFailedStarts(Moment now, Holdings scope) {
    sets.candidaciesIn(scope).forEach(each -> each.retryFailedStart(now));
  }

  private static OwnershipReason releaseReason(Candidacy candidacy) {
    return candidacy.claim().hasFailedGroup()
        ? OwnershipReason.FAILED_START
        : OwnershipReason.LEGACY_PEER;
  }
}
