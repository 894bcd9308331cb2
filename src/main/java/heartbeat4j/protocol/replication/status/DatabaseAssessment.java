package heartbeat4j.protocol.replication.status;

import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.DatabaseStatus.Member;
import heartbeat4j.protocol.model.status.DatabaseStatus.Role;
import heartbeat4j.protocol.model.status.DatabaseStatus.State;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationView;
import heartbeat4j.protocol.replication.model.SlotStatus;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The status and the problems of one database, as one member sees them. */
public final class DatabaseAssessment {
  private final DatabaseFacts facts;
  private final Optional<Diagnosis> obstacle;
  private final List<Diagnosis> faults;

  public DatabaseAssessment(ReplicationView view, DatabaseContext context) {
    facts = new DatabaseFacts(view, context);
    obstacle = context.disabled() ? Optional.empty() : new StartObstacles(facts).find();
    faults = ReplicationFaults.of(facts, obstacle);
  }

  /** For an enabled group, there are none only if a failover now would lose no commit. */
  public List<StatusProblem> problems() {
    return faults.stream().map(this::toProblem).toList();
  }

  /** The problem that says why the group runs nowhere, if replication is the reason. */
  Optional<StatusProblem> outage() {
    return obstacle.map(it -> it.toOutage(facts.context().group(), facts.name()));
  }

  /** The problems that add something to the news that the group runs nowhere. */
  List<StatusProblem> problemsBesidesOutage() {
    // Without a replica, the stopped primary is the reason why no other node takes over.
    boolean alone = facts.namedNodes().size() == 1;
    return faults.stream()
        .filter(it -> !obstacle.equals(Optional.of(it)))
        .filter(it -> it.code() != Code.NO_SYNCHRONOUS_REPLICA || alone)
        .map(this::toProblem)
        .toList();
  }

  private StatusProblem toProblem(Diagnosis fault) {
    return fault.toProblem(facts.context().group(), facts.name());
  }

  public DatabaseStatus status() {
    ReplicationView view = facts.view();
    SlotStatus slots =
        view.record().map(it -> facts.readinessOf(it.primary()).slots()).orElse(SlotStatus.NONE);
    List<DatabaseStatus.Note> notes = new ArrayList<>(new ReadinessFaults(facts).findNotes());
    if (slots.omittedReaders() > 0) {
      notes.add(
          DatabaseStatus.Note.of(
              "readers_omitted",
              slots.omittedReaders() + " readers that are less far behind are not listed",
              new NextStep("see pg_replication_slots and pg_stat_replication on the primary")));
    }
    return new DatabaseStatus(
        facts.name(),
        facts.context().group(),
        summarize(),
        facts.hasSynchronousReplica(),
        view.record().map(this::toRoles),
        view.settings().dataNodes().stream().map(this::toMember).toList(),
        findKeptLog(),
        slots.readers(),
        notes);
  }

  private Optional<DatabaseStatus.Retention> findKeptLog() {
    return facts
        .view()
        .record()
        .flatMap(it -> facts.reportOf(it.primary()))
        .map(it -> it.keptLog())
        .filter(it -> facts.isPrimaryRunning() && it.bytes() > 0 && !it.nodes().isEmpty())
        .map(it ->
            new DatabaseStatus.Retention(
                it.bytes(), it.nodes().stream().map(NodeName::text).toList()));
  }

  private String summarize() {
    if (obstacle.isPresent()) {
      return obstacle.get().reason();
    }
    String copies =
        facts.view().record().map(this::describeCopies).orElse("this node has no record of it");
    return facts.context().disabled() ? "disabled; " + copies : copies;
  }

  private String describeCopies(ReplicationRecord record) {
    return facts.stateOf(record.primary()) == State.UNPROTECTED
        ? "the newest commits may be only on " + record.primary()
        : facts.describeCopies(record);
  }

  private DatabaseStatus.Roles toRoles(ReplicationRecord record) {
    return new DatabaseStatus.Roles(
        record.version(),
        facts.view().confirmed(),
        record.primary().text(),
        record.replica().map(NodeName::text),
        record.changedAt());
  }

  private Member toMember(NodeName node) {
    Role role = facts.view().record().map(it -> roleOf(node, it)).orElse(Role.UNKNOWN);
    State state = facts.stateOf(node);
    boolean serving = role == Role.PRIMARY && facts.isPrimaryRunning();
    boolean barred = facts.readinessOf(node).has(UnmetCondition.Kind.BARRED);
    return new Member(
        node.text(),
        OpenEnum.of(role),
        OpenEnum.of(facts.isRestored(node) && state != State.STREAMING ? State.RESTORED : state),
        detailOf(node),
        facts.behindBytes(node),
        facts.behindMillis(node),
        facts.isReadOnlyReplica(node),
        serving ? Optional.empty() : Optional.of(facts.canTakeOver(node) && !barred));
  }

  private String detailOf(NodeName node) {
    String detail =
        facts.obstacleOf(node).map(it -> it.describe(node)).orElse(facts.detailOf(node));
    return detail.isEmpty() && facts.isReadOnlyReplica(node) ? "ha.cf makes it read-only" : detail;
  }

  private static Role roleOf(NodeName node, ReplicationRecord record) {
    if (record.primary().equals(node)) {
      return Role.PRIMARY;
    }
    return record.names(node) ? Role.SYNCHRONOUS_REPLICA : Role.REPLICA;
  }
}
