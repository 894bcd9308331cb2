package heartbeat4j.config.model;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.replication.model.ReplicationSettings;
import java.time.Duration;
import java.util.List;

/**
 * A database of haresources with its {@code replication} options; see {@link ReplicationSettings}.
 *
 * @param dataNodes in ha.cf order
 * @param networkInterface the replicas connect to the primary's own address on it
 * @param prefersIpv6 the first link on that interface uses IPv6
 */
public record ReplicatedDatabase(
    DatabaseResource resource,
    GroupName group,
    List<NodeName> dataNodes,
    boolean alone,
    Duration timeout,
    boolean rewind,
    String networkInterface,
    boolean prefersIpv6) {
  public ReplicatedDatabase {
    dataNodes = List.copyOf(dataNodes);
  }

  public ReplicationSettings settings(NodeName self, List<NodeName> members, boolean suspended) {
    return new ReplicationSettings(
        resource.name(), self, members, dataNodes, alone, timeout, rewind, suspended);
  }
}
