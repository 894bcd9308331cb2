package heartbeat4j.protocol.observer;

import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.placement.Placement;
import java.util.List;
import java.util.Optional;

/**
 * Asks {@link Placement} which node should own a node's groups, once enough has been observed, and
 * determines since when.
 */
final class Expectations {
  private final Failback failback;
  private final ObservedHandover handover;

  Expectations(Failback failback, ObservedHandover handover) {
    this.failback = failback;
    this.handover = handover;
  }

  /**
   * The expected owner of the groups whose preferred node is {@code preferred}.
   *
   * @param owesFailback the other node took them over because their preferred node was absent
   */
  Expected expectedOwner(
      Moment now,
      ObservedResourceSet resourceSet,
      ObservedPeer preferred,
      ObservedPeer other,
      boolean owesFailback) {
    Optional<String> uncertainty = uncertaintyReason(preferred).or(() -> uncertaintyReason(other));
    if (uncertainty.isPresent()) {
      return Expected.noOwner(uncertainty.get());
    }
    Optional<Placement.Verdict> verdict =
        new Placement(
                List.of(
                    toPlacementCandidate(preferred, Holdings.LOCAL),
                    toPlacementCandidate(other, Holdings.FOREIGN)))
            .chooseOwner(_ -> reasonToStay(preferred, other, owesFailback));
    if (verdict.isEmpty()) {
      return Expected.noOwner(
          preferred.isDeadOrShutDown() && other.isDeadOrShutDown()
              ? "no node is running"
              : (preferred.isDeadOrShutDown() ? other : preferred).name() + " is not active yet");
    }
    if (preferred.isDeadOrShutDown() || other.isDeadOrShutDown()) {
      return verdict.get().node().equals(preferred.name())
          ? expectSurvivor(preferred, other)
          : expectSurvivor(other, preferred);
    }
    return handover.movesGroupsOf(preferred.name())
        ? Expected.noOwner(handover.describe())
        : expectWithBothAlive(now, verdict.get(), resourceSet, preferred, other);
  }

  private static Optional<String> uncertaintyReason(ObservedPeer node) {
    return switch (node.presence()) {
      case UNHEARD ->
          Optional.of(node.name() + " may be running, but no heartbeat was received from it");
      case STOPPING -> Optional.of(node.name() + " is stopping its groups");
      case LIVE, GONE, DEAD -> Optional.empty();
    };
  }

  /** Heartbeat 3 reports no health, so the node counts as healthy. */
  private static Placement.Candidate toPlacementCandidate(ObservedPeer node, Holdings resourceSet) {
    boolean owns = node.holdings().filter(held -> !held.isDisjointFrom(resourceSet)).isPresent();
    Optional<String> ineligibility =
        node.hasJoined() ? Optional.empty() : Optional.of("is not active yet");
    return new Placement.Candidate(node.name(), owns, ineligibility, 0);
  }

  private Optional<String> reasonToStay(
      ObservedPeer preferred, ObservedPeer other, boolean owesFailback) {
    if (!owesFailback || failback != Failback.ON) {
      return Optional.of("it stays on its owner until it is moved or the owner fails");
    }
    return preferred.isStable() && other.isStable() && handover.isIdle()
        ? Optional.empty()
        : Optional.of(preferred.name() + " is not ready for failback");
  }

  private static Expected expectSurvivor(ObservedPeer survivor, ObservedPeer lost) {
    String reason =
        lost.presence() == ObservedPeer.Presence.GONE
            ? lost.name() + " has shut down cleanly"
            : lost.peer().hasBeenSeen()
                ? "%s is dead: no heartbeat for its deadtime of %s"
                    .formatted(lost.name(), Formats.seconds(lost.peer().deadtime()))
                : lost.name() + " has never sent a heartbeat";
    if (survivor.presenceChangedAt().compareTo(lost.presenceChangedAt()) > 0
        || !lost.peer().hasBeenSeen()) {
      return Expected.of(
          survivor.name(),
          reason,
          survivor.name() + " became active",
          survivor.presenceChangedAt());
    }
    if (lost.presence() == ObservedPeer.Presence.GONE) {
      return Expected.of(
          survivor.name(), reason, lost.name() + "'s shutdown notice", lost.presenceChangedAt());
    }
    return new Expected(
        Optional.of(survivor.name()),
        reason,
        lost.name() + "'s last heartbeat",
        lost.peer().lastHeartbeatAt(),
        lost.peer().lastHeartbeatAt().plus(lost.peer().deadtime()));
  }

  private static Expected expectWithBothAlive(
      Moment now,
      Placement.Verdict verdict,
      ObservedResourceSet resourceSet,
      ObservedPeer preferred,
      ObservedPeer other) {
    NodeName node = verdict.node();
    String reason = verdict.reason();
    Moment active = Moment.later(preferred.presenceChangedAt(), other.presenceChangedAt());
    return switch (verdict.rule()) {
      case DUAL_OWNER -> Expected.of(node, reason, "both announced it", now);
      case STAYS -> Expected.of(node, reason, node + " announced it", now);
      case FAILS_BACK -> Expected.of(node, reason, node + " was ready again", now);
      case UNOWNED ->
          missingReportReason(preferred)
              .or(() -> missingReportReason(other))
              .map(Expected::noOwner)
              .orElseGet(() ->
                  resourceSet.isUnheldSince(active)
                      ? Expected.of(node, reason, "both nodes were active", active)
                      : Expected.of(node, reason, "its release", now));
    };
  }

  private static Optional<String> missingReportReason(ObservedPeer node) {
    if (!node.hasJoined()) {
      return Optional.of(node.name() + " is not active yet");
    }
    return node.holdings().isPresent()
        ? Optional.empty()
        : Optional.of(node.name() + " has not announced its resources since the observer started");
  }
}
