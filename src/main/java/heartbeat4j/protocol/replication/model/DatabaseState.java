package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of one inspection of the local database server and its data.
 *
 * @param systemId empty without data
 * @param logEnd the end of the log on this node's disk, replayed or not; {@link LogPosition#NONE}
 *     if it is unknown, which it may be only while the server is {@link Activity#BUSY} or {@link
 *     Activity#UNRESPONSIVE}, or the data is unusable
 * @param secured a recent end of a complete log record that is on this node's disk. Unlike {@code
 *     logEnd}, which may lie within a record, it is never beyond the {@code logEnd} after a crash.
 * @param address where replicas reach this server, as HOST:PORT; empty if it is unknown
 * @param upstream for replica data, the address that it is set up to follow; otherwise empty
 * @param streaming it is a replica that receives the log from its upstream
 * @param primary present exactly if it is {@link Activity#READY} with {@link Data#PRIMARY}
 * @param progress changes while a recovery works, although the positions do not show it
 * @param keptLogBytes the bound on the log after {@link ReplicationAction.KeepLog} has asked for
 *     more; otherwise 0
 */
public record DatabaseState(
    Data data,
    Activity activity,
    String systemId,
    LogPosition logEnd,
    LogPosition secured,
    String address,
    String upstream,
    boolean streaming,
    Optional<Primary> primary,
    ServerReadiness readiness,
    long progress,
    long keptLogBytes,
    DataOrigin origin) {

  /** The upstream after {@link DriverOperation.Detach}. */
  public static final String DETACHED = "nobody";

  /** A disk that has made no progress for this long is reported as hanging. */
  public static final Duration DISK_HANG_TIME = Duration.ofSeconds(8);

  /** The state before {@link #withChecks}. */
  public DatabaseState(
      Data data,
      Activity activity,
      String systemId,
      LogPosition logEnd,
      LogPosition secured,
      String address,
      String upstream,
      boolean streaming,
      Optional<Primary> primary) {
    this(
        data,
        activity,
        systemId,
        logEnd,
        secured,
        address,
        upstream,
        streaming,
        primary,
        ServerReadiness.NONE,
        0,
        0,
        DataOrigin.UNKNOWN);
  }

  /** What the data directory holds. */
  public enum Data {
    /** It is missing or empty, or the database is not installed. */
    NONE,
    /** A rewind was interrupted, or its control file is unreadable. */
    DAMAGED,
    /** A restored backup whose recovery has not ended. The operator runs that recovery. */
    RESTORING,
    /** The server runs, or would start, as a primary. */
    PRIMARY,
    /** The server runs, or would start, as a replica. */
    REPLICA;

    public boolean isUsable() {
      return this == PRIMARY || this == REPLICA;
    }
  }

  /** What the server's process does. */
  public enum Activity {
    STOPPED,
    /** It runs but refuses connections, for example while it starts, recovers or shuts down. */
    BUSY,
    /** It runs, and has not answered in time, or is a primary that cannot commit. */
    UNRESPONSIVE,
    /** It accepts connections, but refuses the driver's. The positions come from its files. */
    INACCESSIBLE,
    READY;

    /** Whether clients can connect, even if the driver cannot. */
    public boolean acceptsConnections() {
      return this == READY || this == INACCESSIBLE;
    }
  }

  /**
   * The state of a running primary.
   *
   * @param requirement the setting in force, wherever it comes from
   * @param waitingCommits how many sessions wait for the synchronous replica
   * @param oldestWaiting identifies the oldest of these commits; 0 if that is unknown
   * @param lastCommit the end of the inserted log at the first inspection after the newest
   *     completed commit, whether or not that has waited; 0 if none has been seen
   * @param sessions at most one for each node, and only those of the cluster's replication role
   * @param hazard why a commit may be acknowledged without being safe on the required replica, such
   *     as another client with that replica's name; a clause
   */
  public record Primary(
      Requirement requirement,
      int waitingCommits,
      long oldestWaiting,
      long lastCommit,
      List<Session> sessions,
      Optional<String> hazard) {
    public Primary {
      sessions = List.copyOf(sessions);
    }

    public Optional<Session> sessionOf(NodeName node) {
      return sessions.stream().filter(it -> it.node().equals(node)).findFirst();
    }
  }

  /**
   * A connected replica as its primary sees it, with log offsets; 0 if one is not yet known.
   *
   * @param streaming it has caught up once since it connected
   * @param synchronous its confirmations can release waiting commits
   * @param lagMillis how long its latest replay took, or has taken so far; absent if the primary
   *     has not measured that recently. It outlasts the lag by some seconds.
   */
  public record Session(
      NodeName node,
      boolean streaming,
      boolean synchronous,
      long sent,
      long flushed,
      long replayed,
      OptionalLong lagMillis) {}

  public DatabaseState withChecks(
      ServerReadiness result, long recoveryProgress, long keptBytes, DataOrigin found) {
    return new DatabaseState(
        data,
        activity,
        systemId,
        logEnd,
        secured,
        address,
        upstream,
        streaming,
        primary,
        result,
        recoveryProgress,
        keptBytes,
        found);
  }

  /** A primary cannot commit then, even if it answers queries. */
  public DatabaseState withHangingDisk(UnmetCondition condition) {
    return (isRunningAsPrimary() ? asUnresponsive() : this)
        .withChecks(readiness.with(List.of(condition)), progress, keptLogBytes, origin);
  }

  public DatabaseState asUnresponsive() {
    LogPosition none = LogPosition.NONE;
    return new DatabaseState(
            data,
            Activity.UNRESPONSIVE,
            systemId,
            none,
            none,
            address,
            upstream,
            false,
            Optional.empty())
        .withChecks(readiness, progress, keptLogBytes, origin);
  }

  /** Whether the log has that position; a later timeline can have forked off before it. */
  public boolean contains(LogPosition position) {
    return origin.leadsThrough(position, logEnd);
  }

  public boolean isRunning() {
    return activity != Activity.STOPPED;
  }

  public boolean isRunningAsPrimary() {
    return isRunning() && data == Data.PRIMARY;
  }
}
