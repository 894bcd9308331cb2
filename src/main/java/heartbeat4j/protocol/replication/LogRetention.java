package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.KeptLog;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the local server keeps more log, because another data node is away or far behind.
 * Replicas do so too, so that a promotion finds both the log and the setting in place.
 */
final class LogRetention {
  /** A quarter of the log that is always kept. */
  private static final long LAG_BYTES_MAX = 256L << 20;

  /** A switchover ends sooner, so that no write competes with it. */
  private static final Duration RAISE_DELAY = Duration.ofSeconds(2);

  /** A report can be briefly misleading, for example at the end of a copy. */
  private static final Duration LOWER_DELAY = Duration.ofSeconds(10);

  private final ReplicationContext context;
  private List<NodeName> awaited = List.of();

  /**
   * The wish that is to be sent next, and when. Until the first one, the setting stays as it is.
   */
  private Optional<ReplicationAction.KeepLog> wish = Optional.empty();

  private Moment dueAt = Moment.NEVER;

  LogRetention(ReplicationContext context) {
    this.context = context;
  }

  void advance(Moment now) {
    Optional<ServerInspection> observed =
        context.server().latest().filter(it -> !context.isForeign(it));
    Optional<ReplicationRecord> record = context.register().bestKnown();
    if (observed.isEmpty() || record.isEmpty()) {
      return;
    }
    awaited =
        context.settings().dataNodes().stream()
            .filter(it -> !it.equals(context.self()))
            .filter(it -> !needsCopy(it))
            .filter(it -> !isCurrent(it, observed.get().state(), record.get().primary()))
            .toList();
    var wanted = new ReplicationAction.KeepLog(!awaited.isEmpty());
    if (!wish.equals(Optional.of(wanted))) {
      wish = Optional.of(wanted);
      dueAt = now.plus(wanted.more() ? RAISE_DELAY : LOWER_DELAY);
    }
    if (context.isDue(now, dueAt)) {
      dueAt = Moment.NEVER;
      context.add(wanted);
    }
  }

  /** A node needs no copy after all if its log's volume is only not mounted. */
  private boolean needsCopy(NodeName node) {
    return context.peers().reports(node, ServerCondition.NEEDS_COPY)
        && !context.peers().readinessOf(node).has(UnmetCondition.Kind.LOG_MISSING);
  }

  /**
   * A primary decides by its sessions, because one long transaction can recycle the log while the
   * record still names an absent replica. Any other node relies on the primary's report.
   */
  private boolean isCurrent(NodeName node, DatabaseState state, NodeName primary) {
    if (state.primary().isEmpty()) {
      return context.peers().runsAsPrimary(primary)
          && !context.peers().keptLogOf(primary).nodes().contains(node);
    }
    return state
        .primary()
        .get()
        .sessionOf(node)
        .filter(it -> it.streaming() && state.logEnd().offset() - it.flushed() <= LAG_BYTES_MAX)
        .isPresent();
  }

  KeptLog keptLog() {
    return new KeptLog(
        awaited, context.server().latest().map(it -> it.state().keptLogBytes()).orElse(0L));
  }
}
