package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ServerCondition;
import java.time.Duration;

/**
 * Keeps a replica away from a primary whose data an operator may be replacing, also in maintenance.
 * A backup that is started without recovery.signal continues its old timeline. The replica would
 * accept that log, and overwrite its own with it.
 */
final class UpstreamGuard {
  private static final Duration RETRY = Duration.ofMillis(500);

  private final ReplicationContext context;
  private Moment retryAt = Moment.LONG_AGO;

  UpstreamGuard(ReplicationContext context) {
    this.context = context;
  }

  /** Returns whether the replica must not follow the primary now. */
  boolean advance(Moment now, ReplicationRecord record) {
    LocalServer server = context.server();
    PeerReports peers = context.peers();
    NodeName primary = record.primary();
    boolean suspended = context.settings().suspended();
    ServerInspection observed = server.latest().orElseThrow();
    DatabaseState state = observed.state();
    if (!context.settings().keepsData()
        || primary.equals(context.self())
        || state.data() != DatabaseState.Data.REPLICA
        || observed.findDefect(context.self(), record).isPresent()) {
      return false;
    }
    boolean absent =
        peers.reports(primary, ServerCondition.STOPPED)
            || (!peers.isReporting(primary) && !state.streaming());
    boolean unsafe = peers.reports(primary, ServerCondition.NEEDS_COPY) || (suspended && absent);
    boolean detached = state.upstream().equals(DatabaseState.DETACHED);
    boolean detach = unsafe && !detached && !state.upstream().isEmpty();
    // Without a suspension, the keeper of the replica does this.
    boolean attach = detached && suspended && state.isRunning() && peers.runsAsPrimary(primary);
    if ((detach || attach) && server.current().isPresent() && context.isDue(now, retryAt)) {
      retryAt = now.plus(RETRY);
      if (detach) {
        context.log(
            Notice.Level.INFO,
            "disconnecting the replica from " + primary,
            "that server is stopped or unusable, and an operator may restore a backup there");
      }
      LocalServer.Call _ =
          server.run(
              detach ? new DriverOperation.Detach() : new DriverOperation.Follow(record.address()));
    }
    return unsafe;
  }
}
