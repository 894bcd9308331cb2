package heartbeat4j.linux.database.check;

import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.server.ServerMonitor;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Watches whether a replica replays the log that it receives, and finds out what holds it up. */
final class ReplayCheck {
  /** A takeover would have to wait for at least this long. */
  private static final Duration LAG_MAX = Duration.ofSeconds(10);

  /** The wait event of the replay, and the session that most likely causes a conflict. */
  private static final String QUERY =
      """
      SELECT wait_event_type, wait_event, coalesce((pg_blocking_pids(pid))[1],
        (SELECT pid FROM pg_stat_activity WHERE backend_type = 'client backend'
          AND backend_xmin IS NOT NULL ORDER BY age(backend_xmin) DESC, xact_start LIMIT 1)),
        current_setting('port')
      FROM pg_stat_activity WHERE backend_type = 'startup';
      """;

  /** The log may end within a record, so the replay can wait for more before it reaches the end. */
  private static final Set<String> WAITS_FOR_LOG =
      Set.of("RecoveryWalStream", "RecoveryRetrieveRetryInterval");

  private static final String WAITS_FOR_DELAY = "RecoveryApplyDelay";

  /** The end of the log at {@link #targetSince}, which the replay has yet to reach. */
  private long target;

  private long targetSince;
  private long replayed;
  private long replayedSince;

  /** Set once a target is overdue; cleared when the replay reaches one in time. */
  private boolean behind;

  Optional<UnmetCondition> evaluate(
      PostgresqlCluster cluster, DatabaseState state, ServerMonitor session, NodeName self)
      throws IOException {
    // Only a recovery that has replayed all its log has a position while the server is busy.
    if (state.activity() == Activity.BUSY && !state.logEnd().equals(LogPosition.NONE)) {
      return Optional.of(
          new UnmetCondition(
              UnmetCondition.Kind.NO_SESSION_YET,
              "it may have started within a transaction with many savepoints",
              "let the long transactions on the primary end"));
    }
    long now = System.nanoTime();
    long position = state.secured().offset();
    boolean replays = state.activity() == Activity.READY && state.data() == Data.REPLICA;
    if (!replays || position >= state.logEnd().offset()) {
      reset();
      // After a start, the end of the log is unknown until the replica connects, and a delayed one
      // does that only when it has replayed what it has.
      return replays && !state.streaming()
          ? session
              .queryRow(QUERY)
              .filter(row -> row.get(1).equals(WAITS_FOR_DELAY))
              .map(row ->
                  describe(UnmetCondition.Kind.REPLAY_STALLED, row, cluster.psqlCommand(), self))
          : Optional.empty();
    }
    if (position != replayed) {
      replayed = position;
      replayedSince = now;
    }
    boolean overdue = target != 0 && now - targetSince >= LAG_MAX.toNanos();
    behind = overdue || (behind && position < target);
    if (position >= target) {
      target = state.logEnd().offset();
      targetSince = now;
    }
    if (!behind) {
      return Optional.empty();
    }
    List<String> row = session.queryRow(QUERY).orElse(List.of("", "", "", ""));
    if (WAITS_FOR_LOG.contains(row.get(1))) {
      reset();
      return Optional.empty();
    }
    boolean stalled = now - replayedSince >= LAG_MAX.toNanos();
    return Optional.of(
        describe(
            stalled ? UnmetCondition.Kind.REPLAY_STALLED : UnmetCondition.Kind.REPLAY_BEHIND,
            row,
            cluster.psqlCommand(),
            self));
  }

  private void reset() {
    target = 0;
    replayed = 0;
    behind = false;
  }

  private static UnmetCondition describe(
      UnmetCondition.Kind kind, List<String> row, String psql, NodeName self) {
    String event = row.get(1);
    NextStep sql = HostChecks.runOn(self, "%s -p %s -c 'SELECT %%s'".formatted(psql, row.get(3)));
    if (event.equals("RecoveryPause")) {
      return new UnmetCondition(kind, "it has been paused", sql.withName("pg_wal_replay_resume()"));
    }
    if (event.equals(WAITS_FOR_DELAY)) {
      return new UnmetCondition(
          kind,
          "recovery_min_apply_delay is set",
          "remove that setting on %s and reload PostgreSQL, or name the node in the option readonly"
              .formatted(self));
    }
    boolean conflict =
        row.get(0).equals("Lock")
            || row.get(0).equals("BufferPin")
            || event.startsWith("RecoveryConflict");
    if (conflict && !row.get(2).isEmpty()) {
      return new UnmetCondition(
          kind,
          "it waits for the session with pid %s, as max_standby_streaming_delay permits"
              .formatted(row.get(2)),
          sql.withName("pg_terminate_backend(" + row.get(2) + ")")
              .precededBy("let that session finish, or "));
    }
    return new UnmetCondition(
        kind,
        "it is more than %d s behind".formatted(LAG_MAX.toSeconds()),
        "if it lasts, check the load and the disks of " + self);
  }
}
