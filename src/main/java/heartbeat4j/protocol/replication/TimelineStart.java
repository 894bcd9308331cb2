package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.replication.RequestTask.Ending;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Completes an accepted loss once its record is stored, even if the request has been cancelled: the
 * surviving log continues on a timeline that is later than all that were given up. Otherwise it
 * would share its names in the archive with the lost log, or a restore would follow the lost
 * timeline.
 */
final class TimelineStart {
  /** The operator gets an answer by then, although a long recovery continues. */
  private static final Duration REPLY_MAX = Duration.ofSeconds(20);

  private final ReplicationContext context;

  /** The last timeline that was known when this daemon proposed each lineage. */
  private final SortedMap<Long, Long> proposed = new TreeMap<>();

  /** Present from the choice of the record until an inspection has followed the operation. */
  private Optional<DriverOperation> pending = Optional.empty();

  private Optional<LocalServer.Call> call = Optional.empty();
  private Moment replyAt = Moment.NEVER;

  TimelineStart(ReplicationContext context) {
    this.context = context;
  }

  /** Must precede the proposal, which replaces the floor of the former lineage. */
  void expect(long lineage) {
    long recorded = context.register().bestKnown().map(it -> it.position().timeline()).orElse(0L);
    proposed.put(lineage, Math.max(recorded, context.peers().floor().timeline()));
  }

  void advance(Moment now) {
    context
        .register()
        .chosen()
        .filter(it -> it.primary().equals(context.self()) && pending.isEmpty())
        .filter(it -> proposed.containsKey(it.lineage().number()))
        .ifPresent(it -> begin(now, it));
    LocalServer server = context.server();
    if (pending.isEmpty() || server.isBusy()) {
      return;
    }
    if (call.isEmpty()) {
      call = Optional.of(server.run(pending.get()));
    } else if (server.current().isPresent() || server.failure().isPresent()) {
      pending = Optional.empty();
      call.flatMap(LocalServer.Call::failure)
          .ifPresent(it -> context.log(Notice.Level.WARN, "cannot begin a new timeline", it));
    }
  }

  private void begin(Moment now, ReplicationRecord record) {
    context.log(
        Notice.Level.WARN,
        "this node's data is now the database",
        "an operator has accepted the loss of all commits after " + record.position());
    long lastTimeline = proposed.getOrDefault(record.lineage().number(), 0L);
    proposed.clear();
    pending = Optional.of(new DriverOperation.BeginTimeline(lastTimeline));
    call = Optional.empty();
    replyAt = now.plus(REPLY_MAX);
  }

  /** Meanwhile the inspections show intermediate states, on which no rule may act. */
  boolean isPending() {
    return pending.isPresent();
  }

  /** The answer to the request whose record has been stored, once it is due. */
  Optional<Ending> ending(Moment now) {
    advance(now);
    if (pending.isPresent()) {
      return context.isDue(now, replyAt)
          ? Ending.succeeded("PostgreSQL is still recovering the data.")
          : Optional.empty();
    }
    return call.flatMap(LocalServer.Call::failure)
        .map("the loss is accepted, but PostgreSQL has not begun a new timeline: "::concat)
        .map(Ending::failed)
        .orElseGet(() -> Ending.succeeded(""));
  }
}
