package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationRequest.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Answers the resource's status calls, each from an inspection that began after it. */
final class StatusCalls {
  /** How long a new member waits for the record, without which it cannot recognise foreign data. */
  private static final Duration RECORD_TIMEOUT = Duration.ofSeconds(2);

  private final ReplicationContext context;
  private final Moment recordDueAt;

  /** The number of the awaited inspection, by request. */
  private final SortedMap<Long, Long> pending = new TreeMap<>();

  StatusCalls(Moment now, ReplicationContext context) {
    this.context = context;
    this.recordDueAt = now.plus(RECORD_TIMEOUT);
  }

  void add(long request) {
    pending.put(request, context.server().inspectAgain());
  }

  void cancel(long request) {
    pending.remove(request);
  }

  void advance(Moment now) {
    for (long request : List.copyOf(pending.keySet())) {
      if (context.server().hasEnded(pending.get(request))) {
        createReply(now, request).ifPresent(this::send);
      }
    }
  }

  private Optional<ReplicationAction.Reply> createReply(Moment now, long request) {
    if (context.isUnmanaged()) {
      return Optional.of(new ReplicationAction.Reply(request, Result.NOT_RUNNING, ""));
    }
    Optional<String> failure = context.server().failure();
    if (failure.isPresent()) {
      return Optional.of(new ReplicationAction.Reply(request, Result.UNKNOWN, failure.get()));
    }
    ServerInspection observed = context.server().latest().orElseThrow();
    if (!observed.state().isRunningAsPrimary() || context.isForeign(observed)) {
      return Optional.of(new ReplicationAction.Reply(request, Result.NOT_RUNNING, ""));
    }
    if (observed.state().activity() == Activity.INACCESSIBLE) {
      String reason = "the server refuses the cluster's sessions";
      return Optional.of(new ReplicationAction.Reply(request, Result.UNKNOWN, reason));
    }
    if (context.server().isBusyWithoutProgressFor(LocalServer.STALL_TIME)) {
      String reason =
          "its recovery has made no progress for %d s"
              .formatted(LocalServer.STALL_TIME.toSeconds());
      return Optional.of(new ReplicationAction.Reply(request, Result.FAILED, reason));
    }
    if (context.server().isUnresponsiveFor(context.settings().stallTime())) {
      String reason = "it has hung for %d s".formatted(context.settings().stallTime().toSeconds());
      return Optional.of(new ReplicationAction.Reply(request, Result.FAILED, reason));
    }
    boolean recognised =
        context.register().bestKnown().isPresent() || context.isDue(now, recordDueAt);
    return recognised && observed.state().activity() != Activity.UNRESPONSIVE
        ? Optional.of(new ReplicationAction.Reply(request, Result.SUCCEEDED, ""))
        : Optional.empty();
  }

  private void send(ReplicationAction.Reply reply) {
    pending.remove(reply.id());
    context.add(reply);
  }
}
