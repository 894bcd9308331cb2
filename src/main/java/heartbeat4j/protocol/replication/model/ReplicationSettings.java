package heartbeat4j.protocol.replication.model;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.List;

/**
 * The configuration of one database, from this node's viewpoint.
 *
 * @param database its resource in haresources, such as {@code primary::postgresql::15/main}
 * @param members all members in ha.cf order, with the witnesses
 * @param dataNodes the members that may run its group, and so keep a replica
 * @param readOnlyNodes the data nodes that never become synchronous, and thus never primary
 * @param alone the primary may acknowledge commits without a replica
 * @param timeout how long a commit waits for a replica that makes no progress
 * @param stallTime a primary that has not responded for this long has failed
 * @param rewind a former primary's unacknowledged changes are discarded automatically
 * @param suspended its group is in maintenance or disabled, so no server is started, stopped or
 *     rewound without a request. A running primary still drops and adds its replica.
 */
public record ReplicationSettings(
    String database,
    NodeName self,
    List<NodeName> members,
    List<NodeName> dataNodes,
    List<NodeName> readOnlyNodes,
    boolean alone,
    Duration timeout,
    Duration stallTime,
    boolean rewind,
    boolean suspended) {
  public ReplicationSettings {
    members = List.copyOf(members);
    dataNodes = List.copyOf(dataNodes);
    readOnlyNodes = List.copyOf(readOnlyNodes);
    check(members.contains(self), "node %s is not in %s", self, members);
    check(members.containsAll(dataNodes), "%s are not all in %s", dataNodes, members);
    check(timeout.isPositive(), "timeout %s of %s", timeout, database);
  }

  public boolean keepsData() {
    return dataNodes.contains(self);
  }

  public boolean isReadOnly(NodeName node) {
    return readOnlyNodes.contains(node);
  }

  /** The data nodes that may become the synchronous replica. */
  public List<NodeName> candidates() {
    return dataNodes.stream().filter(it -> !isReadOnly(it)).toList();
  }

  /** What a primary requires while it has no synchronous replica. */
  public Requirement requirementWithoutReplica() {
    return alone ? Requirement.NOBODY : Requirement.BLOCKED;
  }
}
