package heartbeat4j.protocol.replication.model;

/**
 * A step that the driver performs on the local server; it makes no decisions. Each may be repeated.
 * The rules run one at a time, except that they may leave a {@link Checkpoint} behind.
 */
public sealed interface DriverOperation {
  /** Stores the requirement durably, removes any override, and makes a running server load it. */
  record Require(Requirement requirement) implements DriverOperation {}

  /** Starts the server in the role that its data has. It need not accept connections yet. */
  record Start() implements DriverOperation {}

  /**
   * Stops the server cleanly or, after a limit, immediately. It succeeds once no process can run. A
   * killed one may still be stuck in the kernel, and no operation starts the server or changes the
   * data until it has ended.
   */
  record Stop() implements DriverOperation {}

  /** As {@link Stop}, but always immediately. */
  record Kill() implements DriverOperation {}

  /**
   * Makes every check and write that {@link Require} and {@link Promote} will need, without any
   * effect on the server.
   */
  record PreparePromotion(Requirement requirement) implements DriverOperation {}

  /**
   * Requests the promotion of the running replica, which first replays all of its log. It needs no
   * session. A repeated request also ends the queries on the replica, which can hold up the replay.
   */
  record Promote() implements DriverOperation {}

  /** Succeeds after a checkpoint that began after the call. */
  record Checkpoint() implements DriverOperation {}

  /**
   * Makes the data, which is a replica's or a stopped primary's, that of a replica of the address,
   * with {@link Requirement.Blocked}. It starts the server if it is stopped, and needs no answer
   * from that address.
   */
  record Follow(String address) implements DriverOperation {}

  /** Makes a replica follow no server until the next {@link Follow}; it keeps running. */
  record Detach() implements DriverOperation {}

  /**
   * Tests, without changing the data, whether the local data can follow the source: {@link
   * Outcome.Done} if so, otherwise {@link Outcome.Diverged}, {@link Outcome.ForeignHistory} or
   * {@link Outcome.NeedsCopy}.
   */
  record Compare(Source source) implements DriverOperation {}

  /**
   * Discards what the stopped server has beyond the source's history, and leaves it stopped, as a
   * replica. From its first change until it has succeeded, the data is {@link
   * DatabaseState.Data#DAMAGED}.
   */
  record Rewind(Source source) implements DriverOperation {}

  /**
   * Replaces the stopped server's data by a copy of the source, and leaves it stopped, as a
   * replica. The former data is kept under another name, and stays in place if the copy fails.
   */
  record Copy(Source source) implements DriverOperation {}

  /**
   * Stores whether the present data directory is the cluster's; see {@link DataOrigin#replaced}.
   */
  record Trust(boolean trusted) implements DriverOperation {}

  /**
   * Stops the server, and lets its log continue on a new timeline. It leaves the data stopped, as a
   * primary's, and trusts it. A restore from the archive follows the newest timeline.
   *
   * @param lastTimeline the new one is later than this, and than any in the archive
   */
  record BeginTimeline(long lastTimeline) implements DriverOperation {}

  /**
   * The primary to read from. An operation fails without a change unless the server at that address
   * runs as a primary, has this identifier, and has this position in its log.
   */
  record Source(String address, String systemId, LogPosition position) {}

  /** How an operation has ended. Reasons are clauses for the operator, without secrets. */
  sealed interface Outcome {
    Outcome DONE = new Done("");

    /** It has succeeded; the remark, such as the new name of the former data, may be empty. */
    record Done(String remark) implements Outcome {}

    /** It may succeed when it is repeated. */
    record Failed(String reason) implements Outcome {}

    /** The local log has records that the source's history lacks. */
    record Diverged() implements Outcome {}

    /** No failover that has led to the source can have left the local log behind. */
    record ForeignHistory(String reason) implements Outcome {}

    /** Only a full copy helps, for example because the log that is needed no longer exists. */
    record NeedsCopy(String reason) implements Outcome {}
  }
}
