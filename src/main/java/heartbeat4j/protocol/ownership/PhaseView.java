package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.safety.voting.Phase;

/** How far this node takes part in the ownership protocol. */
public interface PhaseView {
  Phase phase();

  default boolean hasJoined() {
    return phase().joined();
  }

  default boolean isLeaving() {
    return phase().isLeaving();
  }

  /**
   * Whether no heartbeats are sent or read. Heartbeat 3's protocol cannot report "still stopping"
   * to a peer that has taken over, and that peer would restart.
   */
  default boolean areHeartbeatsSuspended() {
    return phase().isRejoining() && usesLegacyProtocol();
  }

  /** No group is moving and nothing is being negotiated. */
  boolean isSettled();

  /** Whether the only peer knows only local and foreign resource sets. */
  default boolean usesLegacyProtocol() {
    return false;
  }
}
