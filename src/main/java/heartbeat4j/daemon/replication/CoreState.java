package heartbeat4j.daemon.replication;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;
import java.util.Set;

/** What the replication reads from the core, on the event loop's thread. */
public interface CoreState {
  /** A new generation has no check results. */
  Generation generation();

  List<NodeName> deadPeers();

  Set<NodeName> standbyNodes();

  List<NodeName> unhealthyNodes(GroupName group);

  /** Whether a required check in ha.cf keeps the group off this node. */
  boolean isBarred(GroupName group);

  /** Whether this node is stopping the group, or would, so that another node can have it. */
  boolean isGivingUp(GroupName group, Resource resource);

  /** Whether this node owns the group, and is not giving it up. */
  boolean owns(GroupName group);

  /** Whether this node knows that the resource is neither in maintenance nor disabled. */
  boolean isEnabledAndManaged(GroupName group, Resource resource);

  /** Whether the core may still have to stop the resource on this node. */
  boolean mayBeActive(Resource resource);
}
