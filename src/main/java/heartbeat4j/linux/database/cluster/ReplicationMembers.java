package heartbeat4j.linux.database.cluster;

import heartbeat4j.protocol.model.NodeName;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the driver must know about the members of the cluster.
 *
 * @param dataNodes the nodes that may connect as replicas
 * @param host this node's own IP address for replication; absent if it has none now
 * @param servers the addresses, as HOST:PORT, of the other nodes' servers that should accept logins
 * @param primaryHasSlots another node is the primary, and reports replication slots
 */
public record ReplicationMembers(
    NodeName self,
    List<NodeName> dataNodes,
    Optional<String> host,
    Map<NodeName, String> servers,
    boolean primaryHasSlots) {
  public ReplicationMembers {
    dataNodes = List.copyOf(dataNodes);
    servers = Collections.unmodifiableMap(new TreeMap<>(servers));
  }

  public ReplicationMembers(NodeName self, List<NodeName> dataNodes, Optional<String> host) {
    this(self, dataNodes, host, Map.of());
  }

  public ReplicationMembers(
      NodeName self,
      List<NodeName> dataNodes,
      Optional<String> host,
      Map<NodeName, String> servers) {
    this(self, dataNodes, host, servers, /* primaryHasSlots= */ false);
  }
}
