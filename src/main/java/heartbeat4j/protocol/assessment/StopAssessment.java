package heartbeat4j.protocol.assessment;

import heartbeat4j.protocol.membership.TiebreakerMonitor;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.Finding.Kind;
import heartbeat4j.protocol.model.status.HostProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.ownership.OwnershipView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the faults of the protection that stop no group now, but would after the clean stop of a
 * node. Some are visible only on the node that they affect, so it reports them to its peers.
 */
final class StopAssessment {
  private final OwnershipView ownership;
  private final TiebreakerMonitor tiebreaker;

  /** Since when a link failure has made the stop of some node unsafe, in every sample. */
  private Moment stopUnsafeSince = Moment.NEVER;

  /** Since when too few tie-breakers have replied, in every sample. */
  private Moment tiebreakerMissingSince = Moment.NEVER;

  StopAssessment(OwnershipView ownership, TiebreakerMonitor tiebreaker) {
    this.ownership = ownership;
    this.tiebreaker = tiebreaker;
  }

  void sample(Moment now) {
    stopUnsafeSince =
        ownership.cleanStops().findObstaclesFromFailedLinks(now).isEmpty()
            ? Moment.NEVER
            : Moment.earlier(stopUnsafeSince, now);
    tiebreakerMissingSince =
        tiebreaker.findMissing(now).isEmpty()
            ? Moment.NEVER
            : Moment.earlier(tiebreakerMissingSince, now);
  }

  List<Finding> findings(Moment now, Policy policy) {
    List<Finding> findings = new ArrayList<>();
    if (isStopUnsafe(now, policy)) {
      ownership
          .cleanStops()
          .findObstaclesFromFailedLinks(now)
          .forEach((node, obstacle) ->
              findings.add(
                  new Finding(
                      Kind.STOP_UNSAFE,
                      node.text(),
                      "if %s stopped, %s".formatted(node, obstacle.text()))));
    }
    if (isTiebreakerMissing(now, policy)) {
      String addresses =
          tiebreaker.findMissing(now).stream()
              .map(NodeName::text)
              .collect(Collectors.joining(", "));
      findings.add(tiebreakerFinding(policy.self(), ": no reply from " + addresses));
    }
    return findings;
  }

  /** The problem that this node's heartbeats report. */
  Optional<HostProblem> problemForPeers(Moment now, Policy policy) {
    if (isTiebreakerMissing(now, policy)) {
      return Optional.of(HostProblem.warning(Code.TIEBREAKER_UNREACHABLE));
    }
    return isStopUnsafe(now, policy)
        ? Optional.of(HostProblem.warning(Code.STOP_UNSAFE))
        : Optional.empty();
  }

  /** Whether a peer reports an unsafe stop while this node has its own, more exact finding. */
  boolean isFoundHereToo(Moment now, Policy policy, HostProblem problem) {
    return problem.code().equals(Code.STOP_UNSAFE.id()) && isStopUnsafe(now, policy);
  }

  /** The finding for a peer's problem, if that is a lack of tie-breakers. */
  static Optional<Finding> findTiebreakerProblem(NodeName peer, HostProblem problem) {
    return problem.code().equals(Code.TIEBREAKER_UNREACHABLE.id())
        ? Optional.of(tiebreakerFinding(peer, ""))
        : Optional.empty();
  }

  private static Finding tiebreakerFinding(NodeName node, String detail) {
    return new Finding(
        Kind.TIEBREAKER_UNREACHABLE,
        node.text(),
        "node %s reaches too few tie-breakers to do without its peer%s".formatted(node, detail));
  }

  /** A node that has just started needs a few heartbeats to reach all others. */
  private boolean isStopUnsafe(Moment now, Policy policy) {
    return now.minus(policy.voteHoldTime()).hasReached(stopUnsafeSince);
  }

  /** After a start or a reload, the first ping is sent with the next heartbeat. */
  private boolean isTiebreakerMissing(Moment now, Policy policy) {
    return now.minus(policy.timing().keepaliveIntervals(2)).hasReached(tiebreakerMissingSince)
        && !tiebreaker.findMissing(now).isEmpty();
  }
}
