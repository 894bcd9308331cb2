package heartbeat4j.daemon.monitoring;

import heartbeat4j.balancer.DirectorView;
import heartbeat4j.daemon.history.Failover;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.replication.model.ReplicationView;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What the listener reads from the daemon. Every method is thread-safe and does not block. */
public interface StatusSource {
  /**
   * The state of the node at one moment; it contains resource arguments.
   *
   * @param groups the lines of haresources
   * @param silent the node sends no heartbeats, because peers may have taken its groups over
   */
  record NodeState(
      StatusDocument document,
      List<Group> groups,
      boolean silent,
      String clusterName,
      List<NodeName> witnesses,
      List<ReplicationView> databases) {}

  /**
   * The recent moves in the whole cluster.
   *
   * @param list oldest first; they contain resource arguments
   * @param missingNodes the nodes whose history could not be read
   */
  record Moves(List<Failover> list, List<String> missingNodes) {}

  /** A clock that also advances while the host is suspended. */
  Moment now();

  /** Queues one request on the event loop; never completes while the loop is stalled. */
  CompletableFuture<NodeState> requestNodeState();

  /** Queues one request on the load balancer's thread; empty without a load balancer. */
  CompletableFuture<List<DirectorView.Service>> requestVirtualServices();

  /** Reads the newest events of all nodes, on another thread. */
  CompletableFuture<Moves> requestMoves();
}
