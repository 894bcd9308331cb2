package heartbeat4j.linux.database.data;

import heartbeat4j.linux.database.cluster.ControlData;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.SourceServer;
import heartbeat4j.linux.database.cluster.TimelineHistory;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;

/**
 * Ends a replica's wait for the rest of a record at whose start the primary's timeline has forked.
 *
 * <p>The server gives such a record up at the first page that does not continue it. If its log ends
 * with a full segment, it must receive that page, which an idle primary may never write. PostgreSQL
 * then aborts, because it has skipped the fork's segment, and requests that segment at its next
 * start.
 */
public record IncompleteRecord(PostgresqlCluster cluster) {
  /** One statement writes at most this much, to stay within its time limit. */
  private static final int STEP_BYTES = 16 << 20;

  /** These messages change no data. The server flushes full pages by itself. */
  private static final String FILL =
      """
      SELECT count(pg_logical_emit_message(false, 'heartbeat', repeat(' ', 65536)))
      FROM generate_series(1, %d / 65536)
      WHERE pg_current_wal_insert_lsn() < '%s'::pg_lsn + 65536
      """;

  /** After a comparison has shown that the local log, with this end, leads to the source's. */
  void letSourceWritePast(LogPosition end, SourceServer source) throws IOException {
    if (!TimelineHistory.parse(source.historyText()).forks().contains(end)) {
      return;
    }
    long awaited =
        new WalDirectory(cluster)
            .findEndOfFullSegment(end.timeline(), ControlData.require(cluster).pageBytes())
            .orElse(0L);
    String fill = FILL.formatted(STEP_BYTES, WalDirectory.formatOffset(awaited));
    for (long at = source.flushed().offset(); at <= awaited; at += STEP_BYTES) {
      SourceServer.query(cluster, source.address(), fill);
    }
  }
}
