package heartbeat4j.protocol.replication.model;

/** What a member's database server is doing. */
public enum ServerCondition {
  /** The member stores only the record. */
  WITNESS,
  /** The server has not been inspected, or cannot be. */
  UNKNOWN,
  STOPPED,
  /** It runs but accepts no connections, or is being started, promoted or stopped. */
  BUSY,
  UNRESPONSIVE,
  /** It runs as primary; if the record names a replica, commits wait for that replica. */
  PRIMARY,
  /** It runs as primary, but a setting or a client defeats synchronous replication. */
  PRIMARY_UNPROTECTED,
  /** It runs as primary, and commits have waited for a replica for longer than the timeout. */
  COMMITS_WAITING,
  STREAMING,
  /** It runs as a replica, and receives no log. */
  NOT_STREAMING,
  REWINDING,
  COPYING,
  /** Its data is missing, foreign, outdated, damaged or diverged, and no rule will repair that. */
  NEEDS_COPY;

  public boolean isPrimary() {
    return this == PRIMARY || this == PRIMARY_UNPROTECTED || this == COMMITS_WAITING;
  }
}
