package heartbeat4j.linux.database.cluster;

import heartbeat4j.protocol.replication.model.DataOrigin;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The primary from which a comparison, rewind or copy reads, as it has described itself.
 *
 * @param checkpointTimeline the timeline in its control file, which lags after a promotion
 * @param oldestOffset the start of the oldest log segment that it still has
 * @param historyText the history file of its timeline
 */
public record SourceServer(
    String address,
    String systemId,
    LogPosition flushed,
    long checkpointTimeline,
    long oldestOffset,
    String historyText) {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  /** It returns no row on a replica. The lines of the history file follow that row. */
  public static final String QUERY =
      """
      SELECT (pg_control_system()).system_identifier, timeline, pg_current_wal_flush_lsn(),
        (pg_control_checkpoint()).timeline_id, (pg_control_init()).bytes_per_wal_segment,
        (SELECT min(substr(name, 9) COLLATE "C") FROM pg_ls_dir('pg_wal', true, false) name
          WHERE name ~ '^[0-9A-F]{24}$'),
        E'\\n' || encode(pg_read_binary_file('pg_wal/' || timeline || '.history', 0, 1000000, true),
          'escape')
      FROM (SELECT left(pg_walfile_name(pg_current_wal_flush_lsn()), 8) AS timeline
        WHERE NOT pg_is_in_recovery()) present
      """;

  /** Fails unless the server is a primary with the identifier, whose log has the position. */
  public static SourceServer verify(PostgresqlCluster cluster, DriverOperation.Source source)
      throws IOException {
    List<List<String>> rows = query(cluster, source.address(), QUERY);
    if (rows.isEmpty()) {
      throw new IOException("the server at " + source.address() + " is not a primary");
    }
    SourceServer server = parse(source.address(), rows);
    if (!server.systemId.equals(source.systemId())) {
      throw new IOException(
          "the server at %s has the system identifier %s instead of %s"
              .formatted(source.address(), server.systemId, source.systemId()));
    }
    if (!server.flushed.hasReached(source.position())) {
      throw new IOException(
          "the server at %s is at %s, before %s"
              .formatted(source.address(), server.flushed, source.position()));
    }
    if (!new DataOrigin(false, TimelineHistory.parse(server.historyText).forks())
        .leadsThrough(source.position(), server.flushed)) {
      throw new IOException(
          "the timeline of the server at %s forks off before %s"
              .formatted(source.address(), source.position()));
    }
    return server;
  }

  /** A replication connection is available even if the clients have taken all others. */
  public static List<List<String>> query(PostgresqlCluster cluster, String address, String sql)
      throws IOException {
    return PsqlSession.runOnce(
        cluster,
        ConnectionStrings.source(cluster.instance(), address) + " replication=database",
        sql,
        TIMEOUT);
  }

  /** Reads the answer to {@link #QUERY}. */
  public static SourceServer parse(String address, List<List<String>> rows) {
    List<String> row = rows.getFirst();
    List<String> history = rows.stream().skip(1).map(it -> String.join("\t", it)).toList();
    return new SourceServer(
        address,
        Long.toUnsignedString(Long.parseLong(row.get(0))),
        new LogPosition(Long.parseLong(row.get(1), 16), WalDirectory.parseOffset(row.get(2))),
        Long.parseLong(row.get(3)),
        WalDirectory.startOf(row.get(1) + row.get(5), Long.parseLong(row.get(4))),
        String.join("\n", history));
  }

  /**
   * Why a log of the same system cannot be what a failover has left behind. Only a node that has
   * streamed a timeline is promoted, and only at a position that its primary has written.
   *
   * @param end read before this server's state
   * @param ancestors the history of that position's timeline
   * @param ownRecords the local server has last written that timeline itself, as a primary
   */
  public Optional<String> findForeignHistory(
      LogPosition end, TimelineHistory ancestors, boolean ownRecords) {
    boolean sameTimeline = end.timeline() == flushed.timeline();
    TimelineHistory history = TimelineHistory.parse(historyText);
    Optional<Long> fork = history.endOf(end.timeline());
    if (!sameTimeline && fork.isEmpty()) {
      return Optional.of(
          "its timeline %d is not in the history of %s".formatted(end.timeline(), address));
    }
    // pg_rewind compares only the numbers of the timelines, and would do nothing here.
    if (!ancestors.equals(history.before(end.timeline()))
        || (sameTimeline && (ownRecords || !flushed.hasReached(end)))) {
      return Optional.of(
          "this node and %s have written timeline %d independently"
              .formatted(address, end.timeline()));
    }
    return fork.filter(it -> ownRecords && end.offset() < it)
        .map(_ -> "its log ends before the position at which %s has taken over".formatted(address));
  }

  /** Decides whether a log without a foreign history can follow this server. */
  public Outcome compare(LogPosition end) {
    Optional<Long> fork = TimelineHistory.parse(historyText).endOf(end.timeline());
    long common = Math.min(end.offset(), fork.orElse(end.offset()));
    if (common < oldestOffset) {
      return new Outcome.NeedsCopy(
          "%s no longer has the log from %s on"
              .formatted(address, WalDirectory.formatOffset(common)));
    }
    return common < end.offset() ? new Outcome.Diverged() : Outcome.DONE;
  }
}
