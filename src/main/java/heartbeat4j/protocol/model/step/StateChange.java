package heartbeat4j.protocol.model.step;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A change that the history records and that no action reveals; nothing depends on it. */
public sealed interface StateChange {
  /** A peer advertises another status: init, up or active. */
  record PeerStatus(NodeName node, String state) implements StateChange {}

  /** A peer has announced that it has shut down. */
  record PeerLeft(NodeName node) implements StateChange {}

  /**
   * A peer was declared dead.
   *
   * @param silence since its last heartbeat; absent if it never sent one
   */
  record PeerDead(NodeName node, Optional<Duration> silence) implements StateChange {}

  /** A node is known to be off without a result of this node's fence device. */
  record FenceConfirmed(NodeName node, boolean byOperator) implements StateChange {}

  /** This node has gained or lost quorum. */
  record QuorumChanged(boolean present, String detail) implements StateChange {}

  /** A health check has begun to fail, or has recovered. */
  record CheckChanged(CheckName name, boolean good, String detail) implements StateChange {}

  /** Failed monitors make this node unhealthy for the group, or no longer do. */
  record GroupHealth(GroupName group, boolean healthy, String detail) implements StateChange {}

  /** A monitor has found a resource failed, which is now restarted. */
  record MonitorFailed(GroupName group, Resource resource, String detail) implements StateChange {}

  /**
   * This node has become the owner of these groups, or has begun to release them.
   *
   * @param peer the previous or the next owner
   * @param failedChecks the checks and monitors that cause a release, without their arguments
   */
  record OwnerChanged(
      List<GroupName> groups,
      boolean acquired,
      Optional<NodeName> peer,
      OwnershipReason reason,
      List<String> failedChecks,
      String detail)
      implements StateChange {}
}
