package heartbeat4j.protocol.replication.status;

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
            .filter(it -> it.kind().isWarning())
            .forEach(it -> found.add(diagnose(node, it)));
        facts.view().record().ifPresent(it -> found.addAll(compare(node, it.primary())));
      }
    }
    return found;
  }

  /** The unmet conditions that are no faults. */
  List<DatabaseStatus.Note> findNotes() {
    List<DatabaseStatus.Note> notes = new ArrayList<>();
    for (NodeName node : facts.view().settings().dataNodes()) {
      facts.readinessOf(node).unmet().stream()
          .filter(it -> !it.kind().isWarning())
          .forEach(it -> notes.add(new DatabaseStatus.Note(it.describe(node), it.remedy())));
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
  String remedy(NodeName node, UnmetCondition condition) {
    List<NodeName> named = facts.namedNodes();
    if (condition.kind() == UnmetCondition.Kind.NOT_SET_UP && !named.isEmpty()) {
      boolean possible = facts.isPrimaryRunning() && facts.silentMembers().isEmpty();
      return (possible ? "" : "when all members and the primary run, ")
          + condition.remedy()
          + " on "
          + named.getFirst();
    }
    if (condition.kind() != UnmetCondition.Kind.PROGRAM_REPLACED) {
      return condition.remedy();
    }
    if (!facts.readinessOf(node).permitsRestart()) {
      return "first solve the other problems of %s, because its server might not start again"
          .formatted(node);
    }
    boolean movable =
        named.size() == 2
            && named.getFirst().equals(node)
            && facts.canTakeOver(named.getLast())
            && !facts.view().settings().suspended();
    return movable
        ? "run ha move %s %s on %s".formatted(facts.context().group(), named.getLast(), node)
        : condition.remedy();
  }

  private List<Diagnosis> compare(NodeName node, NodeName primary) {
    return facts.readinessOf(node).differencesFrom(facts.readinessOf(primary)).stream()
        .map(it -> diagnose(it, node, primary))
        .toList();
  }

  private static Diagnosis diagnose(
      ServerReadiness.Aspect aspect, NodeName node, NodeName primary) {
    String nodes = primary + " and " + node;
    return switch (aspect) {
      case PASSWORD ->
          difference(
              nodes + " have different replication passwords",
              "copy heartbeat.pgpass in PostgreSQL's configuration directory from %s to %s"
                  .formatted(primary, node));
      case ACCESS_RULES ->
          difference(
              "the rules in pg_hba.conf or pg_ident.conf differ between " + nodes,
              "give both nodes the same rules, and reload PostgreSQL there");
      case LISTENER ->
          difference(
              "port, ssl or listen_addresses admit other clients on %s than on %s"
                  .formatted(node, primary),
              "give both nodes the same settings, and restart PostgreSQL where they have changed");
      case SESSION_SETTINGS ->
          difference(
              "default_transaction_read_only, search_path or the preloaded libraries differ between"
                  + " "
                  + nodes,
              "give both nodes the same settings, and reload or restart PostgreSQL where they have"
                  + " changed");
      case COLLATIONS ->
          difference(
              nodes
                  + " have different collation versions, so an index can give wrong results on one"
                  + " of them",
              "give both hosts the same version of the C library and of ICU, and restart PostgreSQL"
                  + " where it has changed");
    };
  }

  private static Diagnosis difference(String reason, String nextStep) {
    return new Diagnosis(Code.DATABASE_NODES_DIFFER, reason, nextStep);
  }
}
