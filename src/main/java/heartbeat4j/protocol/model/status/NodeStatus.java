package heartbeat4j.protocol.model.status;

/** The state of a node in the status document, in Heartbeat's terms. */
public enum NodeStatus {
  INIT,
  /** It sends heartbeats, but has not joined the cluster. */
  UP,
  ACTIVE,
  /** A ping node that replies. */
  PING,
  DEAD,
  /** It has shut down cleanly. This is only displayed; JSON and metrics have a flag instead. */
  STOPPED,
  /** The state that an observer reports for itself. */
  OBSERVING
}
