package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.ReplicaLag;
import heartbeat4j.protocol.replication.model.ReplicationMessage.Report;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether the local server is a replica that streams from the primary and keeps up. */
final class ReplicaProgress {
  private static final Duration LAG_MAX = Duration.ofSeconds(10);

  /** The log can end within a record. The driver reports a replay that stalls in this last part. */
  private static final long SLACK_BYTES = 1 << 20;

  /** The end of the primary's log at {@link #targetSince}, which the replica has yet to reach. */
  private long target = Long.MAX_VALUE;

  private Moment targetSince = Moment.LONG_AGO;

  /** Set when a target is reached in time; cleared when one is overdue, or streaming ends. */
  private boolean keepsUp;

  void update(Moment now, ReplicationContext context, Report own) {
    Optional<ReplicaLag> lag =
        context.register().chosen().stream()
            .flatMap(it -> context.peers().lagsOf(it.primary()).stream())
            .filter(it -> it.node().equals(context.self()) && it.streaming())
            .findAny();
    if (own.condition() != ServerCondition.STREAMING
        || lag.isEmpty()
        || Stream.of(Kind.RESTORED, Kind.REPLAY_BEHIND, Kind.REPLAY_STALLED)
            .anyMatch(own.readiness()::has)) {
      keepsUp = false;
      target = Long.MAX_VALUE;
      targetSince = now;
      return;
    }
    DatabaseState state = context.server().latest().orElseThrow().state();
    long replayed = state.secured().offset();
    // The lag can be older than the position. A later estimate corrects one that was too high.
    long primaryEnd = replayed + lag.get().bytes();
    target = Math.min(target, primaryEnd);
    boolean reached = state.logEnd().offset() >= target && replayed + SLACK_BYTES >= target;
    keepsUp = (keepsUp || reached) && !now.hasReached(targetSince.plus(LAG_MAX));
    if (reached) {
      target = primaryEnd;
      targetSince = now;
    }
  }

  boolean keepsUp() {
    return keepsUp;
  }
}
