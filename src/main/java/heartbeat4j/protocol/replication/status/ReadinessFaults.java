package heartbeat4j.protocol.replication.status;

import static java.util.stream.Collectors.joining;

import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.util.ArrayList;
import java.util.List;

/** Lists the data nodes' unmet conditions, and their differences from the primary. */
record ReadinessFaults(DatabaseFacts facts) {
  List<Diagnosis> find() {
    List<Diagnosis> found = new ArrayList<>();
    for (NodeName node : facts.view().settings().dataNodes()) {
      // Restored data and the need for a copy have diagnoses of their own.
      if (facts.stateOf(node) != DatabaseStatus.State.NEEDS_COPY && !facts.isRestored(node)) {
        facts.readinessOf(node).unmet().stream()
            .filter(it -> it.kind() != UnmetCondition.Kind.BARRED)
            .filter(it -> !(it.kind().isReplayLag() && facts.isReadOnlyReplica(node)))
            .filter(it -> it.kind().isWarning() || (isMarker(it) && isChangeIncomplete()))
            .forEach(it -> found.add(diagnose(node, it)));
        facts.view().record().ifPresent(it -> found.addAll(compare(node, it.primary())));
      }
    }
    return found;
  }

  private static boolean isMarker(UnmetCondition condition) {
    return condition.kind() == UnmetCondition.Kind.APPLY_UNFINISHED;
  }

  /** False once the operator has taken the edit back, or has completed the change by hand. */
  private boolean isChangeIncomplete() {
    return settingsDiffer()
        || allReadiness().stream().anyMatch(it -> it.has(UnmetCondition.Kind.RESTART_PENDING));
  }

  private boolean settingsDiffer() {
    List<ServerReadiness> all = allReadiness();
    return all.stream()
        .flatMap(one -> all.stream().flatMap(it -> one.differencesFrom(it).stream()))
        .anyMatch(it -> it == ServerReadiness.Aspect.SETTINGS);
  }

  private List<ServerReadiness> allReadiness() {
    return facts.view().settings().dataNodes().stream().map(facts::readinessOf).toList();
  }

  /** The unmet conditions that are no faults. */
  List<DatabaseStatus.Note> findNotes() {
    List<DatabaseStatus.Note> notes = new ArrayList<>();
    if (settingsDiffer()) {
      String names =
          allReadiness().stream()
              .flatMap(it -> it.settings().values().stream())
              .filter(it -> !it.isEmpty())
              .distinct()
              .sorted()
              .collect(joining(", "));
      String text = "the settings of the data nodes differ" + (names.isEmpty() ? "" : " in ");
      notes.add(DatabaseStatus.Note.of("settings_differ", text + names, adviseApply("")));
    }
    for (NodeName node : facts.view().settings().dataNodes()) {
      facts.readinessOf(node).unmet().stream()
          .filter(it -> !it.kind().isWarning() && !isMarker(it))
          .forEach(it ->
              notes.add(DatabaseStatus.Note.of(it.kind().id(), it.describe(node), it.remedy())));
    }
    return notes;
  }

  private Diagnosis diagnose(NodeName node, UnmetCondition condition) {
    return new Diagnosis(
        Code.DATABASE_CHECK_FAILED,
        condition.kind().summaryFor(node),
        condition.cause(),
        remedy(node, condition));
  }

  /** The node has worded the remedy, unless the best one depends on the rest of the cluster. */
  NextStep remedy(NodeName node, UnmetCondition condition) {
    List<NodeName> named = facts.namedNodes();
    if (condition.kind() == UnmetCondition.Kind.NOT_SET_UP && !named.isEmpty()) {
      boolean possible = facts.isPrimaryRunning() && facts.silentMembers().isEmpty();
      NextStep init =
          condition.remedy().precededBy(possible ? "" : "when all members and the primary run, ");
      return new NextStep(init.advice(), init.command(), " on " + named.getFirst());
    }
    if (condition.kind() != UnmetCondition.Kind.PROGRAM_REPLACED) {
      return condition.remedy();
    }
    if (!facts.readinessOf(node).permitsRestart()) {
      return new NextStep(
          "first solve the other problems of %s, because its server might not start again"
              .formatted(node));
    }
    boolean movable =
        named.size() == 2
            && named.getFirst().equals(node)
            && facts.canTakeOver(named.getLast())
            && !facts.view().settings().suspended();
    return movable
        ? new NextStep(
            "run", "ha move " + facts.context().group() + " " + named.getLast(), " on " + node)
        : condition.remedy();
  }

  private List<Diagnosis> compare(NodeName node, NodeName primary) {
    return facts.readinessOf(node).differencesFrom(facts.readinessOf(primary)).stream()
        .filter(it -> it != ServerReadiness.Aspect.SETTINGS)
        .map(it -> diagnose(it, node, primary))
        .toList();
  }

  private Diagnosis diagnose(ServerReadiness.Aspect aspect, NodeName node, NodeName primary) {
    String nodes = primary + " and " + node;
    Code differ = Code.DATABASE_NODES_DIFFER;
    return switch (aspect) {
      case RULES ->
          new Diagnosis(
              differ,
              "the rules in pg_hba.conf or pg_ident.conf differ between " + nodes,
              adviseApply(""));
      case LISTENER ->
          new Diagnosis(
              differ,
              "port, ssl or listen_addresses admit other clients on %s than on %s"
                  .formatted(node, primary),
              adviseApply(" --restart"));
      case SESSION_SETTINGS, SETTINGS, PASSWORD ->
          new Diagnosis(
              differ,
              "default_transaction_read_only, search_path or the preloaded libraries differ between"
                  + " "
                  + nodes,
              adviseApply(" --restart"));
      case COLLATIONS ->
          new Diagnosis(
              differ,
              nodes
                  + " have different collation versions, so an index can give wrong results on one"
                  + " of them",
              "give both hosts the same version of the C library and of ICU, and restart PostgreSQL"
                  + " where it has changed");
    };
  }

  private NextStep adviseApply(String option) {
    String database = facts.name().replaceFirst("^primary::", "");
    return new NextStep(
        "on the node with the right files, run:", "ha replica apply" + option + " " + database);
  }
}
