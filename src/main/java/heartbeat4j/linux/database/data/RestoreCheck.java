package heartbeat4j.linux.database.data;

import heartbeat4j.linux.database.cluster.DataIdentity;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.protocol.replication.model.DataOrigin;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Finds out at each inspection where the data comes from, and keeps its token current. */
public final class RestoreCheck {
  /** The start time of the last server that has been seen running on the cluster's own data. */
  private Optional<Long> trustedServer = Optional.empty();

  public static UnmetCondition describeUnfinishedRestore(
      PostgresqlCluster cluster, boolean running) {
    boolean shutsDown =
        cluster.config().value("recovery_target_action").orElse("").equals("shutdown");
    String remedy =
        running
            ? "let its recovery end (if it pauses at its target, call pg_wal_replay_resume())"
            : "%sfinish its recovery with %s"
                .formatted(
                    shutsDown ? "set recovery_target_action to promote, " : "",
                    cluster.instance().command("start"));
    return new UnmetCondition(UnmetCondition.Kind.RESTORE_UNFINISHED, "", remedy);
  }

  public DataOrigin findOrigin(
      PostgresqlCluster cluster, Optional<Postmaster> postmaster, DatabaseState state)
      throws IOException {
    if (!state.data().isUsable()) {
      return DataOrigin.UNKNOWN;
    }
    DataIdentity identity = new DataIdentity(cluster);
    Optional<Long> server = postmaster.map(it -> it.process().startTicks());
    // A server that still answers has not been restored; somebody has deleted only the token.
    boolean tokenDeleted =
        state.primary().isPresent() && server.equals(trustedServer) && identity.lacksTokenFile();
    boolean started = server.isPresent() && !server.equals(trustedServer);
    if (started || tokenDeleted || !identity.isKnown()) {
      identity.renew(tokenDeleted);
    }
    boolean replaced = !tokenDeleted && identity.isReplaced();
    if (!replaced) {
      trustedServer = server;
    }
    long timeline = state.logEnd().timeline();
    return new DataOrigin(
        replaced, timeline > 1 ? new WalDirectory(cluster).history(timeline).forks() : List.of());
  }
}
