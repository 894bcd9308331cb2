package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.ServerCondition;
import java.util.EnumSet;
import java.util.Set;

/**
 * Delays the stop of a primary that has only just started, until it has a synchronous replica. If a
 * later resource of the group has failed to start, no other node could otherwise take the group.
 */
final class StopDelay {
  /** The conditions from which a server becomes a streaming replica by itself. */
  private static final Set<ServerCondition> ON_ITS_WAY =
      EnumSet.of(
          ServerCondition.STOPPED,
          ServerCondition.BUSY,
          ServerCondition.REWINDING,
          ServerCondition.NOT_STREAMING,
          ServerCondition.STREAMING);

  private final ReplicationContext context;
  private Moment startedAt = Moment.LONG_AGO;

  StopDelay(ReplicationContext context) {
    this.context = context;
  }

  void onPrimaryStarted(Moment now) {
    startedAt = now;
  }

  boolean appliesTo(Moment now, ReplicationRequest.Stop stop) {
    boolean running = context.server().latest().flatMap(it -> it.state().primary()).isPresent();
    return running
        && stop.replicaWait().isPositive()
        && context.register().isMajorityReporting()
        && context.register().chosen().filter(this::expectsReplica).isPresent()
        && !context.isDue(now, startedAt.plus(stop.replicaWait()));
  }

  private boolean expectsReplica(ReplicationRecord record) {
    return record.primary().equals(context.self())
        && record.replica().isEmpty()
        && context.settings().candidates().stream().anyMatch(this::isOnItsWay);
  }

  private boolean isOnItsWay(NodeName node) {
    PeerReports peers = context.peers();
    return peers.conditionOf(node).filter(ON_ITS_WAY::contains).isPresent()
        && !peers.isDead(node)
        && !peers.isInStandby(node);
  }
}
