package heartbeat4j.protocol.model.step;

/** This node's role for a group, in VRRP terms. */
public enum Role {
  /** The whole group runs here. */
  MASTER,
  /** The group does not run here, but could. */
  BACKUP,
  /** This node is unhealthy for the group, or has failed to start or stop it. */
  FAULT,
  /** The daemon is exiting, or the group was removed; none of its resources runs here. */
  STOP;
}
