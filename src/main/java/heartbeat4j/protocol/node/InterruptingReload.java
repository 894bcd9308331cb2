package heartbeat4j.protocol.node;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Protection;
import heartbeat4j.protocol.ownership.OwnershipView;
import heartbeat4j.protocol.resources.ResourceTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a reload may interrupt a running resource now. It may only if the start that
 * follows is possible, and the peers have shown since the request that they still answer.
 */
public record InterruptingReload(
    Policy loaded, List<Peer> peers, OwnershipView ownership, ResourceTable resources) {
  /** How long a reload waits for an obstacle to end; then it is refused. */
  public static final Duration WAIT = Duration.ofSeconds(20);

  /** A heartbeat and its acknowledgement take two intervals, and one of them may be lost. */
  private static final int ACKNOWLEDGEMENT_INTERVALS = 3;

  /** Why the configuration must not be loaded now, with the remedy. */
  Optional<String> findObstacle(Policy changed, Moment requestedAt) {
    return findInterruptionObstacle(changed, requestedAt).or(() -> findStorageObstacle(changed));
  }

  /**
   * New storage could not start, and neither could the resources to its right. If the silent peer
   * were removed from the nodes of its storage, the next daemon would not wait for it.
   */
  private Optional<String> findStorageObstacle(Policy changed) {
    return ownership
        .findUnconfirmedSilentPeer()
        .filter(_ -> !changesClusterSettings(changed))
        .flatMap(peer ->
            changed
                .findUnfencedStorageAddedTo(loaded)
                .or(() -> loaded.findUnfencedStorageTakenFrom(peer, changed))
                .map(storage ->
                    ("%1$s is silent, so %2$s could not start without fencing; start that node,"
                            + " or power it off and run \"ha fence-confirm %1$s\"")
                        .formatted(peer, storage)));
  }

  private Optional<String> findInterruptionObstacle(Policy changed, Moment requestedAt) {
    return resources
        .findResourceInterruptedBy(changed.groups())
        .filter(_ -> !changesClusterSettings(changed))
        .flatMap(resource ->
            ownership
                .findStartObstacleAfterReload()
                .or(() -> findLatePeer(requestedAt))
                .map(cause ->
                    ("%s, so nothing could start after the new haresources has stopped"
                            + " %s; resolve that and try again, or revert haresources")
                        .formatted(cause, resource)));
  }

  /** Such a reload may be the remedy, and bars starts on the other nodes until all have it. */
  private boolean changesClusterSettings(Policy changed) {
    return !MemberList.of(changed).equals(MemberList.of(loaded))
        || !Protection.of(changed).equals(Protection.of(loaded));
  }

  /** A peer that has just failed counts as alive until its deadtime ends. */
  private Optional<String> findLatePeer(Moment requestedAt) {
    Duration roundTrip = loaded.timing().keepaliveIntervals(ACKNOWLEDGEMENT_INTERVALS);
    Moment since = Moment.earlier(requestedAt, requestedAt.plus(WAIT).minus(roundTrip));
    return peers.stream()
        .filter(it -> ownership.isMember(it) && it.isAlive() && !it.isShuttingDown())
        .filter(it -> !ownership.hasAcknowledgedSince(it.name(), since))
        .findFirst()
        .map(it -> it.name() + " does not acknowledge the heartbeats of this node");
  }
}
