package heartbeat4j.linux.database;

import heartbeat4j.linux.Libc;
import heartbeat4j.linux.database.check.SessionCheck;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.server.ServerControl;
import heartbeat4j.linux.database.server.ServerMonitor;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.protocol.replication.model.Requirement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Promotes a running replica as pg_ctl does, with a file and a signal. */
record Promotion(PostgresqlCluster cluster, Postmaster postmaster) {
  /** A server that takes longer to read the request is still replaying. */
  private static final Duration RECEIPT_MAX = Duration.ofMillis(200);

  /** In early releases of 17 and 18, the promotion waits for a slotsync worker's lost primary. */
  private static final Pattern OBSTRUCTING =
      Pattern.compile(ClusterProcesses.ACTIVE_SESSION + "|: slotsync ");

  /** Afterwards, storing the requirement and making the request only rename files. */
  void prepare(Requirement requirement, ServerMonitor monitor) throws IOException {
    requirePromotable();
    Optional<String> error =
        monitor.queryRow(SessionCheck.SETTINGS_QUERY).flatMap(SessionCheck::findFatalError);
    if (error.isPresent()) {
      throw new IOException("the server ignores every reload, because of " + error.get());
    }
    new ManagedSettings(cluster).prepare(requirement);
    cluster.prepareWrite(requestFile(), "", PostgresqlCluster.PRIVATE_MODE);
  }

  private void requirePromotable() throws IOException {
    ServerControl.requireUsable(cluster);
    Optional<String> conflict = new ManagedSettings(cluster).findConflict(/* replica= */ true);
    if (conflict.isPresent()) {
      throw new IOException(conflict.get());
    }
  }

  /** Does nothing if the server is, or is about to be, a primary. */
  void request() throws IOException {
    requirePromotable();
    if (!PathStamp.exists(cluster.standbySignal())) {
      return;
    }
    // It need not be durable: a server that starts removes it.
    cluster.replace(requestFile(), "", PostgresqlCluster.PRIVATE_MODE);
    postmaster.process().signal(ClusterProcesses.SIGUSR1);
    long start = System.nanoTime();
    while (PathStamp.exists(requestFile())) {
      if (!ClusterProcesses.pause(start, RECEIPT_MAX)) {
        return;
      }
    }
    // A replica that is about to reconnect first sleeps. A reload usually ends that sleep.
    postmaster.process().signal(ClusterProcesses.SIGHUP);
  }

  /** A query can hold up the replay for ever, and a promotion does not end it. */
  void endQueries() throws IOException {
    List<ClusterProcesses.Entry> sessions = ClusterProcesses.childrenOf(postmaster, OBSTRUCTING);
    // Tested afterwards, so that the list has no session of the new primary.
    if (PathStamp.exists(cluster.standbySignal())) {
      for (ClusterProcesses.Entry session : sessions) {
        session.signal(Libc.SIGTERM);
      }
    }
  }

  private Path requestFile() {
    return cluster.dataDirectory().resolve("promote");
  }
}
