package heartbeat4j.protocol.replication.status;

import static heartbeat4j.protocol.replication.status.DatabaseFacts.join;

import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.DatabaseStatus.State;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicationMessage.Report;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the reason why no node can become the primary of a database. */
record StartObstacles(DatabaseFacts facts) {
  /**
   * Why a node that the record names cannot become primary.
   *
   * @param predicate continues a sentence whose subject is the node
   * @param mayLast only accepting a loss helps if the remedy is impossible
   */
  private record NodeObstacle(NodeName node, String predicate, NextStep remedy, boolean mayLast) {}

  Optional<Diagnosis> find() {
    if (facts.view().record().isEmpty()) {
      return Optional.of(diagnoseMissingRecord());
    }
    ReplicationRecord record = facts.view().record().get();
    if (facts.isMajorityLost()) {
      return Optional.of(diagnoseLostMajority(record));
    }
    if (!facts.isMajorityOnline(record) && !facts.isPrimaryRunning()) {
      return Optional.of(diagnoseMinority());
    }
    if (!facts.view().confirmed()) {
      return Optional.of(
          new Diagnosis(
              Code.RECORD_INCOMPLETE,
              "no majority of the members has confirmed the replication record",
              remedyForSilentMembers()));
    }
    return facts.isPrimaryRunning() ? Optional.empty() : diagnoseNamedNodes(record);
  }

  private Diagnosis diagnoseMissingRecord() {
    NodeName self = facts.view().settings().self();
    if (!facts.isLoaded()) {
      return new Diagnosis(
          Code.RECORD_INCOMPLETE,
          self + " has not read its replication record yet",
          "if it lasts, check the state directory and log of " + self);
    }
    List<NodeName> members = facts.view().settings().members();
    List<NodeName> silent = facts.silentMembers();
    List<NodeName> holders =
        members.stream().filter(it -> !silent.contains(it) && !facts.isBlank(it)).toList();
    if (2 * (holders.size() + silent.size()) > members.size() && !holders.isEmpty()) {
      return new Diagnosis(
          Code.RECORD_INCOMPLETE,
          self + " has not received the replication record",
          new NextStep("wait until the primary sends it; on another node, run", "ha status"));
    }
    if (!silent.isEmpty()) {
      return new Diagnosis(
          Code.RECORD_INCOMPLETE,
          "no majority of the members reports a replication record",
          remedyForSilentMembers());
    }
    return new Diagnosis(
        Code.RECORD_INCOMPLETE,
        (holders.isEmpty() ? "no member has" : "too few members have")
            + " a replication record, so replication has been ended or was never set up",
        new NextStep("on the node with the newest data, run", initCommand()));
  }

  private String initCommand() {
    return "ha replica init " + facts.name().replaceFirst("^primary::", "");
  }

  private Diagnosis diagnoseLostMajority(ReplicationRecord record) {
    return new Diagnosis(
        Code.RECORD_INCOMPLETE,
        "too many members have lost the replication record, so no node can be promoted",
        new NextStep(
            "with all members up, run",
            "ha replica accept-loss " + facts.name(),
            (" on the node with the newest data; the last known primary is %s; if replication has"
                    + " been ended since, run %s there instead")
                .formatted(record.primary(), initCommand())));
  }

  private Diagnosis diagnoseMinority() {
    NodeName self = facts.view().settings().self();
    String start = "start " + join(facts.silentMembers());
    boolean usable = facts.view().settings().keepsData() && facts.stateOf(self) != State.NEEDS_COPY;
    return new Diagnosis(
        Code.RECORD_INCOMPLETE,
        "no majority of the members is online, so it is unknown which node has all commits",
        facts.context().quorate() && usable
            ? acceptLoss(start + "; if that is impossible and they are off, run", self)
            : new NextStep(
                start + "; if that is impossible, see \"Run without a majority\" in the manual"));
  }

  private NextStep acceptLoss(String advice, NodeName node) {
    return new NextStep(advice, "ha replica accept-loss " + facts.name(), " on " + node);
  }

  private String remedyForSilentMembers() {
    List<NodeName> silent = facts.silentMembers();
    if (silent.isEmpty()) {
      return "wait a few seconds; if it lasts, check the state directory and log of each member";
    }
    return silent.stream().anyMatch(facts.context().online()::contains)
        ? "make sure that heartbeat runs with this haresources on " + join(silent)
        : "start " + join(silent);
  }

  private Optional<Diagnosis> diagnoseNamedNodes(ReplicationRecord record) {
    List<NodeObstacle> obstacles =
        facts.namedNodes().stream().flatMap(it -> obstacleOf(it).stream()).toList();
    if (obstacles.size() < facts.namedNodes().size()) {
      return Optional.empty();
    }
    Optional<NodeName> restored = facts.namedNodes().stream().filter(facts::isRestored).findFirst();
    // A named node that is only away has every commit, so bringing it back comes first.
    if (restored.isPresent()
        && facts.namedNodes().stream().allMatch(it -> facts.isRestored(it) || hasLostCommits(it))) {
      NextStep choice = new RestoreFaults(facts).describeChoice(restored.get());
      return Optional.of(
          new Diagnosis(Code.NO_SYNCHRONOUS_REPLICA, facts.describeCopies(record), choice));
    }
    String states =
        obstacles.stream()
            .map(it -> (obstacles.size() == 1 ? "it" : it.node()) + " " + it.predicate())
            .collect(Collectors.joining(" and "));
    String reason =
        obstacles.size() == 1
            ? facts.describeCopies(record) + ", and "
            : (facts.namedNodes().stream().anyMatch(this::hasLostCommits)
                    ? "the record names " + join(facts.namedNodes())
                    : facts.describeCopies(record))
                + ", but ";
    String details =
        facts.namedNodes().stream()
            .filter(it -> !facts.eligibilityOf(it).orElse(true))
            .map(it ->
                facts.obstacleOf(it).map(unmet -> unmet.describe(it)).orElse(facts.detailOf(it)))
            .filter(it -> !it.isEmpty())
            .collect(Collectors.joining("; "));
    NextStep remedies =
        // A remedy that ends with a shell command must come last.
        obstacles.stream()
            .sorted(Comparator.comparing(it -> facts.obstacleOf(it.node()).isPresent()))
            .map(NodeObstacle::remedy)
            .reduce((first, second) -> second.precededBy(first.text() + ", or "))
            .orElseThrow();
    if (obstacles.stream().allMatch(NodeObstacle::mayLast)) {
      remedies = offerAcceptingLoss(remedies, record);
    }
    return Optional.of(
        new Diagnosis(Code.NO_SYNCHRONOUS_REPLICA, reason + states, details, remedies));
  }

  private Optional<NodeObstacle> obstacleOf(NodeName node) {
    if (facts.stateOf(node) == State.OFFLINE) {
      return Optional.of(new NodeObstacle(node, "is dead", new NextStep("start " + node), true));
    }
    Optional<UnmetCondition> unmet = facts.obstacleOf(node);
    if (unmet.isPresent()) {
      return Optional.of(
          new NodeObstacle(node, "cannot become primary", unmet.get().remedy(), false));
    }
    if (hasLostCommits(node)) {
      var remedy = new NextStep("repair the database on " + node);
      return Optional.of(new NodeObstacle(node, "cannot become primary", remedy, true));
    }
    var online = new NextStep("run", "ha online " + node);
    return facts.context().standby().contains(node)
        ? Optional.of(new NodeObstacle(node, "is in standby", online, false))
        : Optional.empty();
  }

  /** Whether a named node objects to its own data. */
  private boolean hasLostCommits(NodeName node) {
    return !facts.eligibilityOf(node).orElse(true) && facts.obstacleOf(node).isEmpty();
  }

  /** Suggests the node of the present history whose log ends last. */
  private NextStep offerAcceptingLoss(NextStep remedy, ReplicationRecord record) {
    String commits = record.replica().isEmpty() ? "those commits" : "the newest commits";
    return facts.view().settings().dataNodes().stream()
        .filter(it -> facts.reportOf(it).isPresent() && !lacksUsableData(it, record))
        .max(
            Comparator.comparing((NodeName it) -> record.lineage().nodes().contains(it))
                .thenComparing(
                    it -> facts.reportOf(it).map(Report::secured).orElse(LogPosition.NONE)))
        .map(it -> acceptLoss(remedy.text() + "; to give " + commits + " up, run", it))
        .orElse(remedy);
  }

  /** A replica whose data is empty, damaged or another database's reports no position. */
  private boolean lacksUsableData(NodeName node, ReplicationRecord record) {
    return !node.equals(record.primary())
        && facts.stateOf(node) == State.NEEDS_COPY
        && facts.reportOf(node).orElseThrow().secured().equals(LogPosition.NONE);
  }
}
