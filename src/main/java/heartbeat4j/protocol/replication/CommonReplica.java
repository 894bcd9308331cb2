package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationMessage.Report;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses one synchronous replica for all databases of a group, because a node can take the group
 * only if every record names it.
 */
public final class CommonReplica {
  private CommonReplica() {}

  /**
   * Returns the node to which the databases should change, preferably one that is already named.
   * There is none if they agree, or if no node suits them all.
   *
   * @param views of the group's databases, on the node of their primaries
   */
  public static Optional<NodeName> choose(List<ReplicationView> views, Set<NodeName> standby) {
    List<NodeName> named =
        views.stream()
            .flatMap(it -> it.record().flatMap(ReplicationRecord::replica).stream())
            .toList();
    if (named.size() == views.size() && named.stream().distinct().count() == 1) {
      return Optional.empty();
    }
    return Stream.concat(named.stream(), views.getFirst().settings().dataNodes().stream())
        .filter(node -> !standby.contains(node) && views.stream().allMatch(it -> suits(node, it)))
        .findFirst();
  }

  private static boolean suits(NodeName node, ReplicationView view) {
    Report primary = view.reports().get(view.settings().self());
    Report replica = view.reports().get(node);
    return primary != null
        && replica != null
        && !view.settings().isReadOnly(node)
        && primary.lags().stream().anyMatch(it -> it.node().equals(node) && it.streaming())
        && replica.readiness().findObstacleToMoveFrom(primary.readiness()).isEmpty();
  }
}
