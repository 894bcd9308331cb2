package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.Voters;
import heartbeat4j.protocol.replication.register.Proposal;
import heartbeat4j.protocol.replication.register.RecordChange;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Makes the local data the database, at an operator's request. That begins a new lineage, so no
 * other node is rewound: their data stays as it is until an operator has it replaced by a copy.
 */
final class LossAcceptance implements RequestTask {
  static final String CHANGED = "the situation has changed meanwhile; check it with ha replica";

  private final ReplicationContext context;
  private final TimelineStart timeline;
  private final long shownVersion;
  private Optional<Proposal> proposal = Optional.empty();

  /** The lineages that its attempts have proposed; an attempt without an answer may have won. */
  private final Set<Long> created = new TreeSet<>();

  LossAcceptance(
      ReplicationContext context, TimelineStart timeline, ReplicationRequest.AcceptLoss request) {
    this.context = context;
    this.timeline = timeline;
    this.shownVersion = request.version();
    context.server().invalidate();
  }

  @Override
  public Optional<Ending> advance(Moment now) {
    if (proposal.isPresent()) {
      return proposal.get().result().flatMap(it -> onResult(now, it));
    }
    Optional<ServerInspection> observed = context.server().current();
    Optional<String> refusal = observed.flatMap(this::findRefusal);
    if (refusal.isPresent()) {
      return Ending.failed(refusal.get());
    }
    proposal = observed.map(it -> context.register().propose(new NewLineage(it)));
    return Optional.empty();
  }

  private Optional<String> findRefusal(ServerInspection observed) {
    Optional<String> unusable = findUnusableData(context, observed);
    if (unusable.isPresent()) {
      return unusable;
    }
    boolean lost = context.register().isMajorityLost();
    if (!lost && !context.register().isMajorityReporting()) {
      return Optional.of(
          "no majority of the members is online; start more of them, or see"
              + " \"Run without a majority\" in the manual");
    }
    if (context.isRestored(observed)) {
      // The purpose of a restore is to give up commits that other nodes still have.
      return context.settings().members().stream()
          .filter(it -> context.settings().suspended() && context.peers().runsAsPrimary(it))
          .findFirst()
          .map(
              "end the maintenance first, so that the cluster can stop the primary on %s"
                  ::formatted);
    }
    for (var report : context.peers().all().entrySet()) {
      NodeName node = report.getKey();
      if (context.peers().runsAsPrimary(node)) {
        return Optional.of("the primary runs on " + node);
      }
      // A node that only waits for a repair of its host still has the commits.
      boolean repairable =
          report.getValue().readiness().findObstacleTo(UnmetCondition.Impact.PROMOTION).isPresent();
      if (!lost && report.getValue().eligible().filter(_ -> !repairable).orElse(isNamed(node))) {
        return Optional.of(
            "%s is online, and the record says that it has all commits".formatted(node));
      }
    }
    return context
        .register()
        .chosen()
        .filter(it -> !lost && observed.findObjection(context.self(), it).isEmpty())
        .map(_ -> "this node has all commits, so there is no loss to accept");
  }

  static Optional<String> findUnusableData(ReplicationContext context, ServerInspection observed) {
    DatabaseState state = observed.state();
    if (state.data() == Data.NONE || state.data() == Data.DAMAGED || context.isForeign(observed)) {
      return Optional.of("this node has no usable data of this database");
    }
    if (state.data() == Data.RESTORING) {
      return Optional.of(
          "the recovery of the restored backup has not ended; ha replica shows the next step");
    }
    if (state.logEnd().equals(LogPosition.NONE)) {
      return Optional.of("the local server does not answer");
    }
    return Optional.empty();
  }

  private boolean isNamed(NodeName node) {
    return context.register().bestKnown().filter(it -> it.names(node)).isPresent();
  }

  private Optional<Ending> onResult(Moment now, ReplicationRecord record) {
    if (!record.primary().equals(context.self()) || !created.contains(record.lineage().number())) {
      return Ending.failed(CHANGED);
    }
    return timeline.ending(now);
  }

  /** The record that begins a lineage with the local data. */
  static ReplicationRecord firstRecord(
      ReplicationContext context, DatabaseState state, long version, Voters voters) {
    return new ReplicationRecord(
        version,
        context.self(),
        state.address(),
        Optional.empty(),
        ReplicationRecord.Lineage.of(version, state.systemId(), List.of(context.self())),
        state.secured(),
        voters,
        context.wallSeconds());
  }

  /** Tests the refusals again, because a node with all commits may return while this waits. */
  private final class NewLineage implements RecordChange {
    private final ServerInspection observed;

    NewLineage(ServerInspection observed) {
      this.observed = observed;
    }

    @Override
    public ReplicationRecord applyTo(ReplicationRecord base) {
      return base.version() == shownVersion && findRefusal(observed).isEmpty()
          ? createRecord(base.version(), base.voters())
          : base;
    }

    @Override
    public Optional<ReplicationRecord> replaceLost(
        Optional<ReplicationRecord> newest, Voters voters) {
      // Without any copy, the clock keeps the numbers of earlier lineages from being used again.
      long version = newest.map(ReplicationRecord::version).orElseGet(context::wallSeconds);
      return Optional.of(createRecord(Math.max(version, shownVersion), voters))
          .filter(_ -> findRefusal(observed).isEmpty());
    }

    private ReplicationRecord createRecord(long lastVersion, Voters voters) {
      // Members may still remember the floor of a lineage whose record is lost.
      long version = Math.max(lastVersion, context.peers().floorLineage()) + 1;
      created.add(version);
      timeline.expect(version);
      return firstRecord(context, observed.state(), version, voters);
    }
  }
}
