package heartbeat4j.sim.database;

/** A rule of replication that a test removes from outside, so that the checks must find a loss. */
enum ReplicationSabotage {
  NONE,
  /** A node that the record does not name becomes primary on request. */
  UNNAMED_NODE_STARTS,
  /** A stopped primary is started without requiring its replica. */
  RESTART_REQUIRES_NOBODY,
  /** The primary stops waiting for its replica before the record has changed. */
  DROP_BEFORE_RECORD,
  /** The primary's own copy suffices to remove the replica from the record. */
  DROP_WITHOUT_MAJORITY,
  /** The primary keeps a lost replica until a commit waits for it. */
  ONLY_WAITING_COMMITS_COUNT,
  /** A replica is entered before the checkpointer has loaded the requirement. */
  ADD_WITHOUT_CHECKPOINT,
  /** A replica is entered although it has not flushed the earlier commits. */
  ADD_WITHOUT_CATCHING_UP,
  /** A replica's flush position counts even beyond what it has been sent. */
  ADD_WITHOUT_SENT,
  /** A node rewinds on the evidence of its own copy of the record. */
  REWIND_WITHOUT_READING,
  /** A member that has lost its copy still counts as the same voter. */
  COPY_ID_SURVIVES_WIPE,
  /** A member answers before its copy is on the disk. */
  ANSWER_BEFORE_FSYNC
}
