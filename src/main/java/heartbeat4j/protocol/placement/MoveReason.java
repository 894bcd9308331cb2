package heartbeat4j.protocol.placement;

import heartbeat4j.protocol.model.step.OwnershipReason;

/** Why groups are to move from one live node to another. */
public enum MoveReason {
  /** An operator requested the move, which overrides health and preference. */
  OPERATOR,
  /** Failback: the preferred node must be at least as healthy as this one. */
  FAILBACK,
  /** The other node reaches more ping nodes, which takes precedence over health. */
  PING_NODES,
  /** The group failed to start here: any node that may start it is better. */
  FAILED_START,
  /** The other node has a lower health penalty. */
  HEALTH;

  OwnershipReason toOwnershipReason() {
    return switch (this) {
      case OPERATOR -> OwnershipReason.OPERATOR;
      case FAILBACK -> OwnershipReason.FAILBACK;
      case PING_NODES -> OwnershipReason.PING_NODES;
      case FAILED_START -> OwnershipReason.FAILED_START;
      case HEALTH -> OwnershipReason.HEALTH;
    };
  }
}
