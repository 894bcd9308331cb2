package heartbeat4j.protocol.resources.address;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.Status;
import java.util.List;

/** Read-only access to the node's membership table and ownership decisions. */
public interface ClusterView {
  List<Peer> peers();

  /** False once this node has given the group up. */
  boolean wantsGroup(GroupName group);

  /** Maintenance began while the group was starting, so a start that still waits must not run. */
  boolean isStartCancelledForMaintenance(GroupName group);

  /** The group may start nothing more for now, as while a live peer is still stopping it. */
  boolean isStartOnHold(GroupName group);

  List<Status.GroupView> groups();
}
