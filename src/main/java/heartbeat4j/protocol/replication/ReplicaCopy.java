package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.register.Proposal;
import java.util.Optional;

/** Replaces the local data by a copy of the primary's, and then enters this node in the lineage. */
final class ReplicaCopy implements RequestTask {
  private final ReplicationContext context;
  private Optional<DataReplacement> replacement = Optional.empty();
  private Optional<Proposal> entry = Optional.empty();
  private String remark = "";

  ReplicaCopy(ReplicationContext context) {
    this.context = context;
  }

  @Override
  public Optional<Ending> advance(Moment now) {
    if (replacement.isEmpty()) {
      Optional<String> refusal = findRefusal();
      if (refusal.isPresent()) {
        return Ending.failed(refusal.get());
      }
      context.log(Notice.Level.INFO, "copying the primary's data", "an operator requested it");
      replacement = Optional.of(new DataReplacement(context, DriverOperation.Copy::new));
    }
    if (entry.isEmpty()) {
      return replacement.get().advance().flatMap(this::onCopyEnded);
    }
    return entry
        .get()
        .result()
        .flatMap(it ->
            isSameLineage(it)
                ? Ending.succeeded(remark)
                : Ending.failed("a loss was accepted during the copy; copy again"));
  }

  private Optional<String> findRefusal() {
    Optional<ReplicationRecord> known = context.register().chosen();
    if (known.isEmpty()) {
      return Optional.of("no majority of the members has confirmed the record");
    }
    ReplicationRecord record = known.get();
    if (record.names(context.self())) {
      return Optional.of(DataReplacement.describeNamed(record, context.self()));
    }
    return context.peers().runsAsPrimary(record.primary())
        ? Optional.empty()
        : Optional.of("the primary does not run on " + record.primary());
  }

  private Optional<Ending> onCopyEnded(DriverOperation.Outcome outcome) {
    if (!(outcome instanceof DriverOperation.Outcome.Done(String text))) {
      return Ending.failed(LocalServer.describeFailure(outcome).orElseThrow());
    }
    remark = text;
    context.log(Notice.Level.INFO, "the copy is complete", remark);
    entry = Optional.of(context.register().propose(this::enterInLineage));
    return Optional.empty();
  }

  private ReplicationRecord enterInLineage(ReplicationRecord base) {
    return isSameLineage(base) ? base.withLineage(base.lineage().with(context.self())) : base;
  }

  private boolean isSameLineage(ReplicationRecord record) {
    ReplicationRecord copied = replacement.flatMap(DataReplacement::record).orElseThrow();
    return record.lineage().number() == copied.lineage().number();
  }
}
