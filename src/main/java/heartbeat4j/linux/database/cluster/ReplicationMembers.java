package heartbeat4j.linux.database.cluster;

import heartbeat4j.protocol.model.NodeName;
import java.util.List;
import java.util.Optional;

/**
 * What the driver must know about the members of the cluster.
 *
 * @param dataNodes the nodes that may connect as replicas
 * @param host this node's own IP address for replication; absent if it has none now
 */
public record ReplicationMembers(NodeName self, List<NodeName> dataNodes, Optional<String> host) {
  public ReplicationMembers {
    dataNodes = List.copyOf(dataNodes);
  }
}
