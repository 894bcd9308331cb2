package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.Notice;

/** An effect that the replication rules request. Results come back as later events. */
public sealed interface ReplicationAction {
  /** Sends the message to all other members, without retransmission. */
  record Broadcast(ReplicationMessage message) implements ReplicationAction {}

  /** Replaces the copy on disk atomically, with fsync. At most one is in progress. */
  record Store(StoredCopy copy) implements ReplicationAction {}

  /**
   * Inspects the server, also while an operation runs. At most one is in progress, and its result
   * must show nothing older than this action.
   */
  record Inspect() implements ReplicationAction {}

  record Run(long id, DriverOperation operation) implements ReplicationAction {}

  /**
   * From now on, the running server keeps as much log as its disk permits, or only the usual
   * amount. It has no result, and delays no operation.
   */
  record KeepLog(boolean more) implements ReplicationAction {}

  /**
   * Makes a later inspection begin the background checks again. It delays no operation, and only
   * the newest one is sure to end with {@link ReplicationEvent.Rechecked}, unless a check hangs.
   */
  record Recheck(long id) implements ReplicationAction {}

  /** Ends a request; the text is a clause for the operator, and may be empty. */
  record Reply(long id, ReplicationRequest.Result result, String text)
      implements ReplicationAction {}

  /** A new result of the group's required check: whether this node could be primary. */
  record ReportEligibility(boolean eligible, String reason, boolean expected)
      implements ReplicationAction {}

  record Log(Notice notice) implements ReplicationAction {}
}
