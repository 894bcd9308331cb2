package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import java.time.Duration;

/**
 * Recognises a replica that does not reach the primary's timeline. If its log ends within a record,
 * it may wait for the rest, which the new timeline never delivers. A restart discards that record.
 */
final class ReplayWatch {
  private static final Duration STALL_TIME = Duration.ofSeconds(3);

  private LogPosition replayed = LogPosition.NONE;
  private Moment stalledSince = Moment.NEVER;

  /** One restart for each timeline: it cures no other stall, such as a delayed replay. */
  private long restartedFor;

  /** Whether the server is to be restarted now. */
  boolean demandsRestart(ServerInspection observed, ReplicationRecord record) {
    DatabaseState state = observed.state();
    long timeline = record.position().timeline();
    boolean behind =
        state.activity() == DatabaseState.Activity.READY
            && state.upstream().equals(record.address())
            && Math.max(state.secured().timeline(), restartedFor) < timeline;
    if (!behind || !state.secured().equals(replayed)) {
      replayed = state.secured();
      stalledSince = Moment.NEVER;
      return false;
    }
    stalledSince = Moment.earlier(stalledSince, observed.requestedAt());
    if (!observed.requestedAt().hasReached(stalledSince.plus(STALL_TIME))) {
      return false;
    }
    restartedFor = timeline;
    return true;
  }
}
