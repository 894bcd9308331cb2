package heartbeat4j.core.status;

/** The state of a heartbeat link in the status document. */
public enum LinkStatus {
    UP,
    DEAD
}
