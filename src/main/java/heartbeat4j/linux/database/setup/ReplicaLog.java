package heartbeat4j.linux.database.setup;

import heartbeat4j.linux.database.cluster.ControlData;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.SourceServer;
import heartbeat4j.linux.database.cluster.TimelineHistory;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * The log of a node that may be adopted. The primary compares it with its own before that node has
 * a role with which to log in.
 *
 * @param ancestors the history of the timeline of its end
 * @param ownRecords its server has last run as a primary
 * @param checksum of its last page, or 0
 * @param streaming it receives the log from any server
 * @param backlogBytes it has received so much more than it has replayed; 0 for a delayed replica
 */
public record ReplicaLog(
    LogPosition end,
    TimelineHistory ancestors,
    boolean ownRecords,
    long checksum,
    boolean streaming,
    long backlogBytes) {

  private static final String RECEIVER_QUERY =
      """
      SELECT coalesce(flushed_lsn - pg_last_wal_replay_lsn(), 0)
      FROM pg_stat_wal_receiver WHERE status = 'streaming'
      """;

  /** Empty if the data is damaged. */
  public static Optional<ReplicaLog> read(PostgresqlCluster cluster) throws IOException {
    WalDirectory wal = new WalDirectory(cluster);
    Optional<LogPosition> end = cluster.data().isUsable() ? wal.findEnd() : Optional.empty();
    if (end.isEmpty()) {
      return Optional.empty();
    }
    List<List<String>> receiver = SetupSurvey.query(cluster, RECEIVER_QUERY);
    return Optional.of(
        new ReplicaLog(
            end.get(),
            wal.history(end.get().timeline()),
            !PathStamp.exists(cluster.backupLabel()) && !ControlData.require(cluster).wasReplica(),
            checksumBefore(cluster, end.get()),
            !receiver.isEmpty(),
            receiver.isEmpty() || isDelayed(cluster)
                ? 0
                : Long.parseLong(receiver.getFirst().getFirst())));
  }

  /** Such a replica connects again only when it has replayed the log that it has. */
  public static boolean isDelayed(PostgresqlCluster cluster) {
    return cluster.config().value("recovery_min_apply_delay").orElse("").matches(".*[1-9].*");
  }

  /** Why this log cannot be continued with that of the running primary, which has this name. */
  public Optional<String> findReasonToCopy(PostgresqlCluster primary, String name)
      throws IOException {
    List<List<String>> rows = SetupSurvey.query(primary, SourceServer.QUERY);
    if (rows.isEmpty()) {
      throw new IOException("its PostgreSQL server does not answer as a primary; see its log");
    }
    SourceServer server = SourceServer.parse(name, rows);
    Optional<String> foreign = server.findForeignHistory(end, ancestors, ownRecords);
    if (foreign.isPresent()) {
      return foreign;
    }
    if (server.compare(end) instanceof Outcome.NeedsCopy(String reason)) {
      return Optional.of(reason);
    }
    // Two servers that were started from one snapshot write the same timeline, with other contents.
    long own = checksumBefore(primary, end);
    boolean differs = own != 0 && checksum != 0 && own != checksum;
    return differs || server.compare(end) instanceof Outcome.Diverged
        ? Optional.of("it has changes that " + name + " lacks")
        : Optional.empty();
  }

  /** Of the page up to the position; 0 if the segment is missing. */
  private static long checksumBefore(PostgresqlCluster cluster, LogPosition end)
      throws IOException {
    ControlData control = ControlData.require(cluster);
    long page = (end.offset() - 1) / control.pageBytes() * control.pageBytes();
    long bytes = control.segmentBytes();
    String name = "%08X%08X%08X".formatted(end.timeline(), page >>> 32, page % (1L << 32) / bytes);
    Path segment = cluster.walDirectory().resolve(name);
    CRC32 sum = new CRC32();
    sum.update(cluster.files().readPart(segment, page % bytes, (int) (end.offset() - page)));
    return sum.getValue();
  }
}
