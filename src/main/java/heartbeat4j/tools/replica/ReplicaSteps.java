package heartbeat4j.tools.replica;

import heartbeat4j.linux.database.cluster.DiskLayout;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.cluster.CommandReport;
import heartbeat4j.tools.cluster.Coordinator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The steps that the first replicas of a database and later ones have in common.
 *
 * @param replicas all other data nodes
 * @param targets those among them that get a copy
 */
record ReplicaSteps(
    Coordinator coordinator, DataNode primary, List<DataNode> replicas, List<DataNode> targets) {

  List<DataNode> all() {
    return Stream.concat(Stream.of(primary), replicas.stream()).toList();
  }

  List<String> names() {
    return all().stream().map(DataNode::name).toList();
  }

  /** A reinstalled host may have kept its data, but still needs the settings. */
  List<DataNode> newcomers() {
    return replicas.stream().filter(it -> targets.contains(it) || !it.facts().prepared()).toList();
  }

  void printPreparation() {
    coordinator.print("\nSteps:");
    for (DataNode target : newcomers()) {
      Map<String, NodeFile> copies = settingsOf(target).copies();
      if (!copies.isEmpty()) {
        printStep(
            target.name(),
            "take these configuration files from %s: %s"
                .formatted(primary.name(), String.join(", ", copies.keySet())));
      }
    }
    printStep(names(), "write the settings, access rules and password for replication");
    printStep(names(), "let PostgreSQL listen on the network, and disable its start at boot");
  }

  void printFormerSettings(List<DataNode> nodes) {
    for (DataNode node : nodes) {
      for (Map.Entry<String, List<String>> file : node.server().former().settings().entrySet()) {
        String names = String.join(", ", file.getValue().stream().distinct().toList());
        printStep(node.name(), "comment out in " + file.getKey() + ": " + names);
      }
    }
  }

  void printCopies() {
    for (DataNode target : targets) {
      String rename =
          target.facts().data() == Data.NONE
              ? ""
              : ", rename " + target.facts().dataDirectory() + " to keep it";
      printStep(
          target.name(),
          "stop PostgreSQL, copy %s from %s%s, and start the copy as a replica"
              .formatted(
                  DatabaseStatus.formatBytes(primary.facts().dataBytes()), primary.name(), rename));
      String logParent = target.inheritedLogParent(primary).orElse(target.facts().logParent());
      if (!logParent.isEmpty()) {
        printStep(target.name(), "keep the log of that copy in a new directory in " + logParent);
      }
    }
  }

  void printStep(String node, String step) {
    printStep(List.of(node), step);
  }

  void printStep(List<String> nodes, String step) {
    coordinator.print("  " + String.join(", ", nodes) + ": " + step);
    nodes.forEach(it -> coordinator.report.add(it, CommandReport.Kind.SETUP, step));
  }

  void printRestart() {
    String step = "RESTART PostgreSQL, which disconnects its clients";
    coordinator.print("  " + primary.name() + ": " + step);
    coordinator.report.add(primary.name(), CommandReport.Kind.RESTART, step);
  }

  void printWarnings() {
    for (DataNode target : newcomers()) {
      if (targets.contains(target) && target.server().hasUserData()) {
        coordinator.print(
            ("warning: %s: %s HOLDS USER DATABASES; after this command, that node serves only the"
                    + " data of %s")
                .formatted(target.name(), target.facts().dataDirectory(), primary.name()));
      }
      for (String difference : settingsOf(target).describeDifferences()) {
        coordinator.print(
            "warning: %s: after a failover, its own lines (-) apply instead of %s's (+) in %s"
                .formatted(target.name(), primary.name(), difference));
      }
    }
    if (!ReplicaSettings.limitedAddresses(primary.server().settings()).isEmpty()) {
      coordinator.print(ReplicaSettings.LIMITED_ADDRESSES);
    }
    if (primary.facts().archiving()) {
      coordinator.print(
          "warning: all data nodes must reach the same WAL archive. After a failover, it can have"
              + " a gap until the former primary returns, so make a new backup then");
    }
    coordinator.print("");
  }

  /** The primary must run under the cluster. */
  void copyByDaemons() {
    for (DataNode target : targets) {
      target.node().postgresql.startCopyByDaemon(primary.database().resource());
      target.awaitCopy(coordinator, primary);
    }
  }

  private ReplicaSettings settingsOf(DataNode target) {
    return new ReplicaSettings(primary.server(), target.server());
  }

  /** The primary comes first, so that a repeated command finds the password there. */
  void prepareHosts(long timeoutMillis) {
    String database = primary.database().resource();
    String password =
        primary.node().postgresql.readPassword(database).orElseGet(PostgresqlSetup::newPassword);
    List<String> addresses = all().stream().map(DataNode::address).toList();
    for (DataNode node : all()) {
      if (newcomers().contains(node)) {
        node.node().postgresql.writeSettings(database, settingsOf(node).copies());
      }
      node.inheritedLogParent(primary)
          .filter(_ -> targets.contains(node))
          .map(it -> Map.of(DiskLayout.LOG_PARENT_FILE, NodeFile.of(it + "\n", "rw-r--r--")))
          .ifPresent(it -> node.node().postgresql.writeSettings(database, it));
      node.node().postgresql.prepareHost(database, addresses, timeoutMillis, password);
      coordinator.print(node.name() + ": prepared PostgreSQL");
    }
  }
}
