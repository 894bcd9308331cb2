package heartbeat4j.protocol.replication.model;

/** A call of the resource by the core, or a command of the operator. */
public sealed interface ReplicationRequest {
  /** Makes this node the primary. It waits for a majority until it is cancelled. */
  record Start() implements ReplicationRequest {}

  /** Stops a primary, and leaves a replica running. */
  record Stop() implements ReplicationRequest {}

  /** Asks whether a primary runs here. A primary that does not respond gets no answer. */
  record Status() implements ReplicationRequest {}

  /** Replaces this node's data by a copy of the primary's. */
  record Copy() implements ReplicationRequest {}

  /**
   * Makes this node's data the database, and gives up the commits that it lacks.
   *
   * @param version of the record that the operator has been shown; 0 if there was none
   */
  record AcceptLoss(long version) implements ReplicationRequest {}

  /** How a request has ended. */
  enum Result {
    /** For {@link Status}: a primary runs. */
    SUCCEEDED,
    /** Only for {@link Status}: no primary runs. */
    NOT_RUNNING,
    /** Only for {@link Status}: the means of the inspection have failed. */
    UNKNOWN,
    FAILED
  }
}
