package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.register.Proposal;
import java.util.Optional;
import java.util.function.Function;

/**
 * Rewinds or copies over the local data, which is safe only while the record does not name this
 * node. The server is stopped first, and the record is read afterwards, with a new version: a
 * primary that has seen this replica catch up can then no longer enter it.
 */
final class DataReplacement {
  private final ReplicationContext context;
  private final Function<DriverOperation.Source, DriverOperation> operation;
  private Optional<LocalServer.Call> stop = Optional.empty();
  private Optional<Proposal> read = Optional.empty();
  private Optional<LocalServer.Call> replacement = Optional.empty();

  DataReplacement(
      ReplicationContext context, Function<DriverOperation.Source, DriverOperation> operation) {
    this.context = context;
    this.operation = operation;
  }

  /** Takes the next step that is possible; returns the outcome once there is one. */
  Optional<DriverOperation.Outcome> advance() {
    if (context.server().isBusy()) {
      return Optional.empty();
    }
    if (stop.isEmpty()) {
      stop = Optional.of(context.server().run(new DriverOperation.Stop()));
    } else if (stop.get().failure().isPresent()) {
      return stop.get().outcome();
    } else if (read.isEmpty()) {
      read = Optional.of(context.register().propose(this::raiseVersion));
    } else if (replacement.isPresent()) {
      return replacement.get().outcome();
    } else if (record().isPresent()) {
      return replace(record().get());
    }
    return Optional.empty();
  }

  private ReplicationRecord raiseVersion(ReplicationRecord base) {
    return base.names(context.self()) ? base : base.withNextVersion();
  }

  private Optional<DriverOperation.Outcome> replace(ReplicationRecord record) {
    if (record.names(context.self())) {
      return Optional.of(new DriverOperation.Outcome.Failed(describeNamed(record, context.self())));
    }
    DriverOperation next = operation.apply(context.sourceOf(record));
    if (next instanceof DriverOperation.Rewind
        && !record.lineage().nodes().contains(context.self())) {
      return Optional.of(new DriverOperation.Outcome.Failed("a loss has been accepted meanwhile"));
    }
    replacement = Optional.of(context.server().run(next));
    return Optional.empty();
  }

  static String describeNamed(ReplicationRecord record, NodeName self) {
    return "the record names this node as %s, so it may have the only copy of a commit"
        .formatted(record.primary().equals(self) ? "the primary" : "the synchronous replica");
  }

  /** The record that has permitted the replacement. */
  Optional<ReplicationRecord> record() {
    return read.flatMap(Proposal::result);
  }
}
