package heartbeat4j.protocol.replication.status;

import static heartbeat4j.protocol.replication.status.DatabaseFacts.join;

import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.DatabaseStatus.State;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lists the faults of a database. Unless its group is disabled, the list is empty only if a
 * failover would lose nothing and every online member has what it should have.
 */
final class ReplicationFaults {
  /** A copy fails while one of these conditions is unmet. */
  private static final Set<UnmetCondition.Kind> PRECEDE_COPY =
      EnumSet.of(
          UnmetCondition.Kind.NOT_INSTALLED,
          UnmetCondition.Kind.NOT_SET_UP,
          UnmetCondition.Kind.COPY_IMPOSSIBLE,
          UnmetCondition.Kind.LOG_MISSING,
          UnmetCondition.Kind.SETTINGS_NOT_APPLICABLE);

  private final DatabaseFacts facts;
  private final List<Diagnosis> found = new ArrayList<>();

  private ReplicationFaults(DatabaseFacts facts) {
    this.facts = facts;
  }

  /** The obstacle, which is what {@link StartObstacles} has found, hides its own effects. */
  static List<Diagnosis> of(DatabaseFacts facts, Optional<Diagnosis> obstacle) {
    ReplicationFaults faults = new ReplicationFaults(facts);
    faults.checkWaitingCommits();
    obstacle.ifPresent(faults.found::add);
    faults.found.addAll(new RestoreFaults(facts).find());
    if (!facts.context().disabled() && facts.isLoaded()) {
      faults.checkReports();
      faults.found.addAll(new ReadinessFaults(facts).find());
    }
    facts.view().record().ifPresent(it -> faults.checkRecord(it, obstacle.isPresent()));
    return faults.found;
  }

  /** A former primary's commits wait too, but clients no longer depend on it. */
  private void checkWaitingCommits() {
    for (NodeName node : facts.view().settings().dataNodes()) {
      boolean replaced = facts.view().record().filter(it -> !it.primary().equals(node)).isPresent();
      if (facts.stateOf(node) == State.COMMITS_WAITING && !replaced) {
        String nextStep =
            facts.view().settings().alone()
                ? "bring a replica back, or enough members for a majority"
                : "bring a replica back, or set alone=yes for this database in ha.cf";
        // A primary whose settings cannot be changed keeps waiting for its former replica.
        Optional<UnmetCondition> cause =
            facts.readinessOf(node).findObstacleTo(UnmetCondition.Impact.PROMOTION);
        found.add(
            new Diagnosis(
                Code.COMMITS_WAITING,
                "commits on " + node + " wait for a replica",
                cause.map(it -> it.describe(node)).orElse(facts.detailOf(node)),
                cause.map(UnmetCondition::remedy).orElse(new NextStep(nextStep))));
      }
    }
  }

  private void checkReports() {
    for (NodeName node : facts.view().settings().members()) {
      if (facts.stateOf(node) == State.NO_REPORT) {
        add(
            Code.RECORD_INCOMPLETE,
            node,
            "%s is online, but sends no replication reports",
            new NextStep("if it lasts, run", "ha apply"));
      }
    }
  }

  private void checkRecord(ReplicationRecord record, boolean blocked) {
    if (!blocked && !facts.context().disabled() && !facts.isRestored(record.primary())) {
      checkProtection(record);
    }
    for (NodeName node : facts.view().settings().dataNodes()) {
      if (node.equals(record.primary()) || facts.isRestored(node)) {
        continue;
      }
      if (facts.isPrimaryRunning() && !facts.context().disabled()) {
        checkReplica(record, node);
      } else if (facts.stateOf(node) == State.NEEDS_COPY && !(blocked && record.names(node))) {
        addNeedsCopy(node);
      }
    }
    if (!facts.isMajorityLost()) {
      checkCopiesOfRecord(record);
    }
  }

  private void checkProtection(ReplicationRecord record) {
    NodeName primary = record.primary();
    State state = facts.stateOf(primary);
    if (state == State.UNPROTECTED) {
      add(
          Code.NO_SYNCHRONOUS_REPLICA,
          primary,
          "%s may acknowledge commits that no replica has",
          "on %s, undo that setting or disconnect that client");
    } else if (!facts.isPrimaryRunning()) {
      boolean replica = state == State.STREAMING || state == State.NOT_STREAMING;
      String subject =
          record.replica().isPresent()
              ? "the primary %s "
              : facts.describeCopies(record) + ", and its server ";
      add(
          Code.NO_SYNCHRONOUS_REPLICA,
          primary,
          subject + (replica ? "runs as a replica" : describe(state)),
          "if no start or takeover follows, check the database server and its log on %s");
    } else if (record.replica().isPresent()) {
      checkSynchronousReplica(record.replica().get());
    } else {
      String reason = "there is no synchronous replica; " + facts.describeCopies(record);
      found.add(new Diagnosis(Code.NO_SYNCHRONOUS_REPLICA, reason, remedyWithoutReplica(primary)));
    }
  }

  /** The other states of the replica have diagnoses of their own. */
  private void checkSynchronousReplica(NodeName replica) {
    State state = facts.stateOf(replica);
    if (state == State.OFFLINE) {
      add(Code.NO_SYNCHRONOUS_REPLICA, replica, "the synchronous replica %s is dead", "start %s");
    } else if (!facts.view().settings().dataNodes().contains(replica)) {
      add(
          Code.NO_SYNCHRONOUS_REPLICA,
          replica,
          "the synchronous replica %s may not run the group",
          "stop the database server on %s, so that another node takes its place");
    } else if (state == State.STREAMING
        && !facts.eligibilityOf(replica).orElse(false)
        && facts.obstacleOf(replica).isEmpty()) {
      add(
          Code.NO_SYNCHRONOUS_REPLICA,
          replica,
          "the synchronous replica %s cannot become primary",
          new NextStep("wait a few seconds; if it lasts, run", "ha explain", " on %s"));
    }
  }

  private String remedyWithoutReplica(NodeName primary) {
    List<NodeName> others = new ArrayList<>(facts.view().settings().candidates());
    others.remove(primary);
    if (others.isEmpty()) {
      return "let a second node run the group";
    }
    String remedy;
    if (others.stream().anyMatch(it -> facts.stateOf(it) == State.STREAMING)) {
      remedy = "wait until a replica has caught up";
    } else if (others.stream().allMatch(it -> facts.stateOf(it) == State.OFFLINE)) {
      remedy = "start " + join(others);
    } else {
      remedy = "get a replica to stream";
    }
    return remedy + "; until then, do not stop or reboot " + primary;
  }

  private void checkReplica(ReplicationRecord record, NodeName node) {
    State state = facts.stateOf(node);
    // PostgreSQL connects to a new primary only when it has replayed the log that it has.
    if (state == State.NOT_STREAMING
        && facts.isReadOnlyReplica(node)
        && facts.readinessOf(node).unmet().stream().anyMatch(it -> it.kind().isReplayLag())) {
      return;
    }
    String reason = "the replica %s " + describe(state);
    switch (state) {
      case STREAMING, OFFLINE, NO_REPORT -> {}
      case NEEDS_COPY, RESTORED -> addNeedsCopy(node);
      case REWINDING, COPYING ->
          add(Code.REPLICA_NOT_STREAMING, node, reason, "wait until that has finished");
      case NOT_STREAMING ->
          add(
              Code.REPLICA_NOT_STREAMING,
              node,
              reason,
              "if it lasts, check the database log on %s, and its connection to "
                  + (record.address().isEmpty() ? record.primary() : record.address()));
      case RUNNING, UNPROTECTED, COMMITS_WAITING, STOPPED, BUSY, UNRESPONSIVE, UNKNOWN ->
          add(
              Code.REPLICA_NOT_STREAMING,
              node,
              reason,
              facts.view().settings().suspended()
                  ? "end the maintenance, during which the cluster repairs no replica"
                  : "if it lasts, check the database server and its log on %s");
    }
  }

  private void addNeedsCopy(NodeName node) {
    String advice = facts.isPrimaryRunning() ? "run" : "when the primary runs, run";
    var copy = new NextStep(advice, "ha replica copy " + facts.name(), " on %s");
    NextStep nextStep =
        facts.readinessOf(node).unmet().stream()
            .filter(it -> PRECEDE_COPY.contains(it.kind()))
            .findFirst()
            .map(it -> new ReadinessFaults(facts).remedy(node, it))
            .orElse(copy);
    add(Code.REPLICA_NEEDS_COPY, node, "the replica %s " + describe(State.NEEDS_COPY), nextStep);
  }

  /** Only a running primary renews the copies, so an older one is normal without it. */
  private void checkCopiesOfRecord(ReplicationRecord record) {
    boolean running = facts.isPrimaryRunning();
    boolean renewalExpected = running || (found.isEmpty() && !facts.context().disabled());
    List<NodeName> lacking =
        facts.view().incomplete().stream()
            .filter(it -> renewalExpected || facts.isBlank(it))
            .toList();
    if (lacking.isEmpty()) {
      return;
    }
    String check = "check the state directory and log of " + join(lacking);
    String nextStep;
    if (!running) {
      nextStep = "start the database, whose primary sends it; until then, replace no member";
    } else if (lacking.contains(record.primary())) {
      nextStep = check;
    } else {
      nextStep = "wait for %s to send it; if it lasts, %s".formatted(record.primary(), check);
    }
    String reason = "the replication record is not up to date on " + join(lacking);
    found.add(new Diagnosis(Code.RECORD_INCOMPLETE, reason, nextStep));
  }

  /** Continues a sentence whose subject is the server. */
  private static String describe(State state) {
    return switch (state) {
      case RUNNING, UNPROTECTED, COMMITS_WAITING -> "still runs as a primary";
      case STREAMING, NOT_STREAMING -> "receives no log from a primary";
      case STOPPED -> "is stopped";
      case BUSY -> "is starting or stopping";
      case UNRESPONSIVE -> "does not respond";
      case REWINDING -> "is being rewound";
      case COPYING -> "is copying the primary's data";
      case NEEDS_COPY, RESTORED -> "needs a full copy of the data";
      case UNKNOWN, NO_REPORT -> "is in an unknown state";
      case OFFLINE -> "is dead";
    };
  }

  private void add(Code code, NodeName node, String reason, String advice) {
    add(code, node, reason, new NextStep(advice));
  }

  /** In both sentences, %s stands for the node. */
  private void add(Code code, NodeName node, String reason, NextStep nextStep) {
    found.add(
        new Diagnosis(
            code,
            reason.replace("%s", node.text()),
            facts.detailOf(node),
            nextStep.withName(node.text())));
  }
}
