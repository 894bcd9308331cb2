package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.List;

/**
 * Where a group is and in which state, without the explanations that make a {@link Status} costly.
 *
 * @param states its state on each owner; without an owner, on each node where it is not stopped
 */
public record GroupPlacement(
    GroupName group, List<NodeName> owners, List<Status.GroupState> states, boolean disabled) {
  public GroupPlacement {
    owners = List.copyOf(owners);
    states = List.copyOf(states);
  }
}
