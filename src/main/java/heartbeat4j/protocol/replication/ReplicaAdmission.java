package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.register.RecordChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Establishes that a replica has every acknowledged commit, and will get every later one. The
 * caller has required it, and enters it in the record once {@link #advance} says so.
 *
 * <ol>
 *   <li>The server shows it as the only synchronous replica.
 *   <li>A checkpoint ends. Only then do commits wait, because the checkpointer applies the setting.
 *   <li>It reaches the position at which the log ended after that checkpoint.
 * </ol>
 */
final class ReplicaAdmission {
  private static final Duration CHECKPOINT_RETRY = Duration.ofSeconds(1);

  private final ReplicationContext context;
  private final NodeName node;
  private Optional<LocalServer.Call> checkpoint = Optional.empty();
  private Moment checkpointAt = Moment.LONG_AGO;
  private OptionalLong target = OptionalLong.empty();

  /** The record's version before the checkpoint. */
  private long version;

  ReplicaAdmission(ReplicationContext context, NodeName node) {
    this.context = context;
    this.node = node;
  }

  NodeName node() {
    return node;
  }

  /** Returns the change that enters the replica, once all steps are done. */
  Optional<RecordChange> advance(Moment now, DatabaseState state, ReplicationRecord record) {
    DatabaseState.Primary primary = state.primary().orElseThrow();
    boolean failed = checkpoint.flatMap(LocalServer.Call::failure).isPresent();
    if (failed || record.version() != version || !isOnlySynchronous(primary)) {
      checkpoint = Optional.empty();
      target = OptionalLong.empty();
      version = record.version();
    }
    if (checkpoint.isEmpty()) {
      beginCheckpoint(now, primary);
    } else if (checkpoint.get().outcome().isPresent() && target.isEmpty()) {
      target = OptionalLong.of(state.logEnd().offset());
    }
    return primary
        .sessionOf(node)
        .filter(this::hasReachedTarget)
        .map(it -> enter(new LogPosition(state.logEnd().timeline(), it.replayed())));
  }

  private boolean isOnlySynchronous(DatabaseState.Primary primary) {
    List<NodeName> synchronous =
        primary.sessions().stream()
            .filter(DatabaseState.Session::synchronous)
            .map(DatabaseState.Session::node)
            .toList();
    return primary.requirement().equals(new Requirement.Replica(node))
        && synchronous.equals(List.of(node));
  }

  private void beginCheckpoint(Moment now, DatabaseState.Primary primary) {
    if (isOnlySynchronous(primary)
        && !context.server().isCheckpointRunning()
        && context.isDue(now, checkpointAt)) {
      checkpointAt = now.plus(CHECKPOINT_RETRY);
      checkpoint = Optional.of(context.server().run(new DriverOperation.Checkpoint()));
    }
  }

  /**
   * A diverged replica can claim a flush position beyond the target, but nothing is sent to it. The
   * replay position shows that it is on this timeline.
   */
  private boolean hasReachedTarget(DatabaseState.Session session) {
    long least = Math.min(session.sent(), Math.min(session.flushed(), session.replayed()));
    return target.isPresent() && least >= target.getAsLong();
  }

  /** Another version means that some node, perhaps this replica, is about to replace its data. */
  private RecordChange enter(LogPosition replayed) {
    long expected = version;
    return base ->
        base.version() == expected
            ? base.withReplica(Optional.of(node), context.wallSeconds())
                .withPosition(LogPosition.later(base.position(), replayed))
            : base;
  }
}
