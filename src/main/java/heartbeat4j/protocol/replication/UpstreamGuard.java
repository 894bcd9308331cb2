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

  /** Set when this class detaches the replica; cleared once the replica has an upstream again. */
  private boolean detached;

  UpstreamGuard(ReplicationContext context) {
    this.context = context;
  }

  /** Returns whether the replica must not follow the primary now. */
  boolean advance(Moment now, ReplicationRecord record) {
    LocalServer server = context.server();
    PeerReports peers = context.peers();
    NodeName primary = record.primary();
    boolean suspended = context.settings().suspended();
    boolean unsafe =
        peers.reports(primary, ServerCondition.NEEDS_COPY)
            || (suspended && peers.reports(primary, ServerCondition.STOPPED));
    ServerInspection observed = server.latest().orElseThrow();
    DatabaseState state = observed.state();
    if (!context.settings().keepsData()
        || primary.equals(context.self())
        || state.data() != DatabaseState.Data.REPLICA
        || observed.findDefect(context.self(), record).isPresent()) {
      return false;
    }
    if (server.current().isEmpty()) {
      return unsafe;
    }
    boolean attached = !state.upstream().isEmpty();
    if (attached && !unsafe) {
      detached = false;
    } else if (attached && context.isDue(now, retryAt)) {
      detach(now, primary);
    } else if (!attached && detached && suspended && state.isRunning()) {
      // Without a suspension, the keeper of the replica does this.
      boolean safe = peers.runsAsPrimary(primary) || !peers.isReporting(primary);
      if (safe && context.isDue(now, retryAt)) {
        run(now, new DriverOperation.Follow(record.address()));
      }
    }
    return unsafe;
  }

  private void detach(Moment now, NodeName primary) {
    if (!detached) {
      context.log(
          Notice.Level.INFO,
          "disconnecting the replica from " + primary,
          "the primary is stopped or unusable, and an operator may restore a backup there");
    }
    detached = true;
    run(now, new DriverOperation.Detach());
  }

  private void run(Moment now, DriverOperation operation) {
    retryAt = now.plus(RETRY);
    LocalServer.Call _ = context.server().run(operation);
  }
}
