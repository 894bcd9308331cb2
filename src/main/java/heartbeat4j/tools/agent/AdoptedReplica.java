package heartbeat4j.tools.agent;

import static heartbeat4j.tools.agent.LocalNodePostgresql.require;

import heartbeat4j.linux.database.DatabaseDriver;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.setup.FormerReplication;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.linux.database.setup.ReplicaLog;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Makes this host's existing replica follow the primary with the cluster's role and settings. */
record AdoptedReplica(DatabaseDriver driver, ReplicationMembers members) {
  /** The adoption fails if the replica has neither received nor replayed anything for this long. */
  private static final Duration STALL_MAX = Duration.ofSeconds(60);

  /** Returns once it has the source's position, and so no longer needs its former slot. */
  void follow(PostgresqlCluster cluster, DriverOperation.Source source) throws IOException {
    PostgresqlSetup setup = new PostgresqlSetup(cluster.instance());
    // Until this succeeds, the replica keeps its former connection.
    Optional<String> refusal = setup.tryLogin(source.address());
    if (refusal.isPresent()) {
      throw new IOException(
          "cannot log in to %s: %s; check the firewalls and pg_hba.conf, and run the command again"
              .formatted(source.address(), refusal.get()));
    }
    boolean restart = setup.facts().restartNeeded();
    new FormerReplication(cluster).disableSettings();
    run(new DriverOperation.Compare(source));
    if (restart) {
      run(new DriverOperation.Stop());
    }
    run(new DriverOperation.Trust(true));
    run(new DriverOperation.Follow(source.address()));
    if (!ReplicaLog.isDelayed(cluster)) {
      awaitLog(cluster, source);
    }
  }

  private void run(DriverOperation operation) {
    var _ = require("cannot adopt the replica", driver.run(operation, members));
  }

  private void awaitLog(PostgresqlCluster cluster, DriverOperation.Source source)
      throws IOException {
    List<Object> progress = List.of();
    long progressAt = System.nanoTime();
    while (ClusterProcesses.pause(progressAt, STALL_MAX)) {
      DatabaseState state = driver.inspect(members);
      if (state.streaming() && state.logEnd().hasReached(source.position())) {
        return;
      }
      List<Object> present = List.of(state.logEnd(), state.secured(), state.progress());
      if (!present.equals(progress)) {
        progress = present;
        progressAt = System.nanoTime();
      }
    }
    throw new IOException(
        "the replica does not stream; correct the cause in %s, and run the command again"
            .formatted(cluster.logPlace()));
  }
}
