package heartbeat4j.linux.database.server;

import heartbeat4j.linux.database.cluster.PsqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds out whether the application has committed a transaction between two inspections of a
 * primary. Checkpoints and queries take no transaction number, and a rollback leaves its number
 * aborted. The commits of autovacuum are told apart only while no other session does anything.
 */
final class CommitDetector {
  /**
   * Without an earlier snapshot, the last checkpoint is the start, which covers most of a restart
   * of the daemon. The result of "activity" changes whenever a session works or ends; its subquery
   * runs last, so it counts a session that has just left the list.
   */
  static final String PROLOGUE =
      """
      PREPARE commits(pg_snapshot, pg_snapshot) AS SELECT EXISTS (SELECT FROM
        (SELECT pg_snapshot_xip($1) UNION ALL SELECT generate_series(
          coalesce(pg_snapshot_xmax($1)::text::bigint,
            (SELECT (split_part(next_xid, ':', 1)::bigint << 32)
              + split_part(next_xid, ':', 2)::bigint FROM pg_control_checkpoint())),
          pg_snapshot_xmax($2)::text::bigint - 1)::text::xid8) ended(id)
        WHERE pg_visible_in_snapshot(id, $2) AND pg_xact_status(id) = 'committed');
      PREPARE activity AS SELECT (SELECT sum(pg_stat_get_db_session_time(oid)) FROM pg_database),
        max(CASE WHEN backend_type = 'client backend' AND state = 'idle' THEN state_change
          ELSE now() END) FROM pg_stat_get_activity(NULL)
        WHERE datid <> 0 AND backend_type <> 'autovacuum worker' AND pid <> pg_backend_pid();
      """;

  private String snapshot = "NULL";
  private List<String> activity = List.of();

  /** A commit just after a snapshot shows in the activity one inspection earlier. */
  private boolean wasActive;

  private long lastCommit;

  /** Returns false if the server has not answered in time. */
  boolean examine(PsqlSession session, ServerSample sample, Duration timeout) throws IOException {
    // A waiting commit may hold a lock on pg_database, and only an inspection gets it released.
    boolean waiting = sample.waitingCommits() > 0;
    String current = "'" + sample.snapshot() + "'";
    String query = "EXECUTE commits(%s, %s)".formatted(snapshot, current);
    Optional<List<List<String>>> rows =
        session.query(query + (waiting ? ";" : " \\; EXECUTE activity;"), timeout);
    if (rows.isEmpty()) {
      return false;
    }
    boolean active = waiting || !rows.get().getLast().equals(activity);
    if (rows.get().getFirst().equals(List.of("t")) && (active || wasActive)) {
      lastCommit = sample.offset();
    }
    snapshot = current;
    activity = rows.get().getLast();
    wasActive = active;
    return true;
  }

  long lastCommit() {
    return lastCommit;
  }
}
