package heartbeat4j.linux.database.check;

import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.PsqlSession;
import heartbeat4j.linux.database.server.ServerMonitor;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Makes the commits of a primary's subscriptions wait for the replica. By default they do not, and
 * a publisher never repeats the rows that have been confirmed to it.
 */
final class Subscriptions {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  private static final String LOWERED =
      "FROM pg_subscription JOIN pg_database d ON d.oid = subdbid"
          + " WHERE lower(subsynccommit) NOT IN "
          + LoweredCommits.WAITING_VALUES;

  /**
   * Their names, and their databases in hexadecimal. DROP SUBSCRIPTION locks the catalog while it
   * waits for the publisher, which must neither hold up nor end the session of the inspection.
   */
  private static final String FIND =
      """
      \\set ON_ERROR_STOP off
      SET LOCAL lock_timeout = 10 \\;
      SELECT left(string_agg(translate(subname || ' in database ' || datname, E'\\t\\n\\r', '   '),
        ', '), 200), string_agg(DISTINCT encode(textsend(datname), 'hex'), ' ') %s;
      \\set ON_ERROR_STOP on\
      """
          .formatted(LOWERED);

  /** A change that waited for a stalled replica would not take effect when it matters most. */
  private static final String RAISE =
      """
      SET synchronous_commit = local; SET lock_timeout = '2s';
      SELECT format('ALTER SUBSCRIPTION %%I SET (synchronous_commit = on)', subname)
      %s AND datname = current_database() \\gexec
      """
          .formatted(LOWERED);

  /** The server and its last commit when none was lowered, so an idle server is not asked again. */
  private List<Object> clearAt = List.of();

  private List<String> found = List.of("", "");
  private Optional<Thread> worker = Optional.empty();
  private long startedAt;

  /** For each inspection of a primary. The condition is unmet until the change has been seen. */
  Optional<UnmetCondition> evaluate(
      PostgresqlCluster cluster,
      Postmaster postmaster,
      DatabaseState.Primary primary,
      ServerMonitor session)
      throws IOException {
    List<Object> now = List.of(postmaster, primary.lastCommit());
    if (now.equals(clearAt)) {
      return Optional.empty();
    }
    Optional<List<String>> row = session.queryRow(FIND);
    boolean changed = row.isPresent() && !row.get().equals(found);
    found = row.orElse(found);
    if (found.getFirst().isEmpty()) {
      // A commit that waits becomes visible later, possibly without any further log.
      clearAt = row.isPresent() && primary.waitingCommits() == 0 ? now : List.of();
      return Optional.empty();
    }
    if ((changed || System.nanoTime() - startedAt >= RETRY_INTERVAL.toNanos())
        && worker.filter(it -> !Threads.hasEnded(it)).isEmpty()) {
      List<String> databases = List.of(found.getLast().split(" "));
      startedAt = System.nanoTime();
      worker = Threads.tryStart("subscriptions", () -> raise(cluster, postmaster, databases));
    }
    return Optional.of(
        new UnmetCondition(
            UnmetCondition.Kind.COMMITS_DO_NOT_WAIT,
            "synchronous_commit is lowered for subscription " + found.getFirst(),
            "the cluster sets it to on; if the warning stays, do so with ALTER SUBSCRIPTION"));
  }

  private static void raise(PostgresqlCluster cluster, Postmaster server, List<String> databases) {
    for (String database : databases) {
      String script = CatalogCheck.connectTo(database) + RAISE;
      try {
        PsqlSession.runScript(cluster, ConnectionStrings.local(server), script, TIMEOUT);
      } catch (IOException _) {
        // As after an error of the server, the warning stays, and a later inspection tries again.
      }
    }
  }
}
