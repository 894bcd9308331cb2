package heartbeat4j.tools.agent;

import heartbeat4j.linux.database.LimitedCalls;
import heartbeat4j.linux.database.LimitedCalls.Limit;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.server.DiskProbe;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Runs a command's steps on this host's databases, within a limit as the daemon runs its own. */
final class DatabaseSteps {
  /** A step may include a crash recovery, during which the maintenance prevents a failover. */
  static final Limit LIMIT = new Limit(Duration.ofMinutes(30), Duration.ofSeconds(30));

  private final DiskProbe disk = new DiskProbe(DiskProbe.STATISTICS);
  private final LimitedCalls calls = new LimitedCalls("database step", disk);
  private final Limit limit;

  interface Action {
    void run() throws IOException;
  }

  DatabaseSteps(Limit limit) {
    this.limit = limit;
  }

  void run(String database, Action action) {
    var _ =
        call(
            database,
            () -> {
              action.run();
              return action;
            });
  }

  <T> T call(String database, Callable<T> step) {
    try {
      return calls.call(
          limit,
          () -> {
            watchDisks(PostgresqlInstance.parse(LocalNodePostgresql.instanceOf(database)));
            return step.call();
          });
    } catch (IOException | TimeoutException e) {
      throw new NodeException(String.valueOf(e.getMessage()));
    }
  }

  private void watchDisks(PostgresqlInstance instance) {
    try {
      PostgresqlCluster.load(instance).ifPresent(disk::watch);
    } catch (IOException _) {
      // The step reports files that do not load, or puts the former ones back.
    }
  }
}
