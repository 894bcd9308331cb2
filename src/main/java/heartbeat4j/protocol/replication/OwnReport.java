package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicaLag;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Describes this member's state to the others, every second and whenever it changes. */
final class OwnReport {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private record Described(ServerCondition condition, String detail) {}

  private final ReplicationContext context;
  private final EligibilityCheck eligibility;
  private final TimelineStart timeline;
  private final LogRetention retention;
  private Optional<ReplicationMessage.Report> latest = Optional.empty();
  private Moment dueAt = Moment.LONG_AGO;

  OwnReport(
      ReplicationContext context,
      EligibilityCheck eligibility,
      LogRetention retention,
      TimelineStart timeline) {
    this.retention = retention;
    this.timeline = timeline;
    this.context = context;
    this.eligibility = eligibility;
  }

  void update(Moment now, Optional<PrimarySupervisor> supervisor, Optional<ReplicaKeeper> keeper) {
    Described described = describe(supervisor, keeper);
    StoredCopy copy = context.register().durableCopy();
    var report =
        new ReplicationMessage.Report(
            copy.id(),
            copy.accepted(),
            context.peers().floorLineage(),
            context.peers().floor(),
            described.condition(),
            described.detail(),
            context.settings().keepsData() ? eligibility.isEligible() : Optional.of(false),
            replicatedPosition(),
            context.server().latest().map(it -> lagsOf(it.state())).orElse(List.of()),
            context
                .server()
                .latest()
                .filter(_ -> context.settings().keepsData())
                .map(this::readinessOf)
                .orElse(ServerReadiness.NONE),
            retention.keptLog(),
            context.server().latest().map(it -> it.state().address()).orElse(""));
    boolean changed = latest.filter(it -> showsSameState(it, report)).isEmpty();
    latest = Optional.of(report);
    if (changed || now.hasReached(dueAt)) {
      dueAt = now.plus(INTERVAL);
      context.add(new ReplicationAction.Broadcast(report));
    }
  }

  /** The status words the remedy for restored data, because that depends on the other nodes. */
  private ServerReadiness readinessOf(ServerInspection observed) {
    List<ServerReadiness> others =
        context.settings().dataNodes().stream()
            .filter(it -> !it.equals(context.self()) && context.peers().isReporting(it))
            .map(context.peers()::readinessOf)
            .toList();
    ServerReadiness readiness = observed.state().readiness().comparedWith(others);
    if (context.peers().isThisNodeBarred()) {
      readiness = readiness.with(List.of(new UnmetCondition(UnmetCondition.Kind.BARRED, "", "")));
    }
    if (!context.isRestored(observed)
        || timeline.isPending()
        || context.server().uninspectedReplacement().isPresent()) {
      return readiness;
    }
    return readiness.with(List.of(new UnmetCondition(UnmetCondition.Kind.RESTORED, "", "")));
  }

  private static boolean showsSameState(
      ReplicationMessage.Report one, ReplicationMessage.Report other) {
    return one.condition() == other.condition()
        && one.eligible().equals(other.eligible())
        && one.lags().size() == other.lags().size()
        && one.readiness().slots().missing().equals(other.readiness().slots().missing())
        && one.readiness().unmet().size() == other.readiness().unmet().size();
  }

  /** Makes the next update send a report. */
  void sendEarly() {
    dueAt = Moment.LONG_AGO;
  }

  private Described describe(
      Optional<PrimarySupervisor> supervisor, Optional<ReplicaKeeper> keeper) {
    LocalServer server = context.server();
    if (!context.settings().keepsData()) {
      return new Described(ServerCondition.WITNESS, "");
    }
    if (timeline.isPending()) {
      return new Described(ServerCondition.BUSY, "it begins a new timeline");
    }
    Optional<DriverOperation> replacement = server.uninspectedReplacement();
    if (replacement.isPresent()) {
      boolean copies = replacement.get() instanceof DriverOperation.Copy;
      return new Described(copies ? ServerCondition.COPYING : ServerCondition.REWINDING, "");
    }
    if (server.failure().isPresent() || server.latest().isEmpty()) {
      return new Described(ServerCondition.UNKNOWN, server.failure().orElse(""));
    }
    ServerInspection observed = server.latest().get();
    Optional<String> defect = context.register().chosen().flatMap(it -> findDefect(observed, it));
    String problem = keeper.map(ReplicaKeeper::problem).orElse("");
    if (defect.isPresent() || keeper.filter(ReplicaKeeper::needsCopy).isPresent()) {
      boolean rewindFailed =
          observed.state().data() == Data.DAMAGED
              && keeper.filter(ReplicaKeeper::needsCopy).isPresent();
      return new Described(
          ServerCondition.NEEDS_COPY, rewindFailed ? problem : defect.orElse(problem));
    }
    DatabaseState state = observed.state();
    // That the record does not name this node is no cause of its server's state.
    String objection =
        context
            .register()
            .chosen()
            .filter(it -> it.names(context.self()))
            .flatMap(it -> observed.findObjection(context.self(), it))
            .orElse("");
    String detail = problem.isEmpty() ? objection : problem;

    return switch (state.activity()) {
      case STOPPED -> new Described(ServerCondition.STOPPED, detail);
      case BUSY -> new Described(ServerCondition.BUSY, detail);
      case UNRESPONSIVE -> new Described(ServerCondition.UNRESPONSIVE, detail);
      case INACCESSIBLE -> new Described(ServerCondition.UNKNOWN, detail);
      case READY ->
          state
              .primary()
              .map(it -> describePrimary(it, supervisor))
              .orElseGet(() -> describeReplica(state, detail));
    };
  }

  /**
   * An outdated replica catches up by itself, but a primary has nobody to catch up with. Without
   * the current record, this node may have been replaced as primary, and need only a rewind.
   */
  private Optional<String> findDefect(ServerInspection observed, ReplicationRecord record) {
    return record.primary().equals(context.self()) && context.register().isChosenCurrent()
        ? observed.findObjection(context.self(), record)
        : observed.findDefect(context.self(), record);
  }

  private Described describePrimary(
      DatabaseState.Primary primary, Optional<PrimarySupervisor> supervisor) {
    if (supervisor.isEmpty()) {
      return new Described(ServerCondition.BUSY, eligibility.reason());
    }
    if (supervisor.get().areCommitsOverdue()) {
      return new Described(ServerCondition.COMMITS_WAITING, primary.hazard().orElse(""));
    }
    Optional<String> changed =
        context
            .register()
            .chosen()
            .flatMap(ReplicationRecord::replica)
            .filter(it -> !primary.requirement().equals(new Requirement.Replica(it)))
            .map(it -> "synchronous_standby_names does not name " + it);
    return primary
        .hazard()
        .or(() -> changed)
        .map(it -> new Described(ServerCondition.PRIMARY_UNPROTECTED, it))
        .orElse(new Described(ServerCondition.PRIMARY, ""));
  }

  private Described describeReplica(DatabaseState state, String problem) {
    boolean fromPrimary =
        context.register().chosen().filter(it -> it.address().equals(state.upstream())).isPresent();
    return state.streaming() && fromPrimary
        ? new Described(ServerCondition.STREAMING, "")
        : new Described(ServerCondition.NOT_STREAMING, problem);
  }

  /** What this node has received from a primary of the floor's lineage. */
  private LogPosition replicatedPosition() {
    return context
        .server()
        .latest()
        .filter(it -> it.state().data() == Data.REPLICA && !it.state().origin().replaced())
        .filter(it ->
            it.expected()
                .record()
                .filter(record -> record.lineage().number() == context.peers().floorLineage())
                .filter(record -> it.findDefect(context.self(), record).isEmpty())
                .isPresent())
        .map(it -> it.state().secured())
        .orElse(LogPosition.NONE);
  }

  private List<ReplicaLag> lagsOf(DatabaseState state) {
    return state.primary().stream()
        .flatMap(it -> it.sessions().stream())
        .map(it ->
            new ReplicaLag(it.node(), it.streaming(), lagOf(it, state.logEnd()), it.lagMillis()))
        .toList();
  }

  /** An idle replica sends its replay position to the primary only every few seconds. */
  private long lagOf(DatabaseState.Session session, LogPosition logEnd) {
    LogPosition reported = context.peers().securedBy(session.node());
    long replayed =
        Math.max(
            session.replayed(), reported.timeline() == logEnd.timeline() ? reported.offset() : 0);
    return Math.max(0, logEnd.offset() - Math.min(session.flushed(), replayed));
  }

  Optional<ReplicationMessage.Report> latest() {
    return latest;
  }

  Moment wakeAt() {
    return dueAt;
  }
}
