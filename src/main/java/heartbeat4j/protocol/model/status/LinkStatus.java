package heartbeat4j.protocol.model.status;

/** The state of a heartbeat link in the status document. */
public enum LinkStatus {
  UP,
  DEAD
}
