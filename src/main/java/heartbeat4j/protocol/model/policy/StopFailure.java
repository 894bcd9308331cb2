package heartbeat4j.protocol.model.policy;

/** The {@code on_stop_failure} directive: what follows when a resource fails to stop. */
public enum StopFailure {
  /** This machine reboots immediately, which ends the resource. */
  REBOOT,
  /** This node asks its peers to fence it, and keeps the group until one of them does. */
  FENCE_ME,
  /** The group stays blocked on this node and needs an operator's attention. */
  BLOCK
}
