package heartbeat4j.protocol.model.policy;

/** What happens to a group when its preferred owner returns (auto_failback of ha.cf). */
public enum Failback {
  ON,
  OFF,
  /** Heartbeat 1's group-by-group protocol; like {@link #ON} between heartbeat4j nodes. */
  LEGACY
}
