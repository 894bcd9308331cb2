package heartbeat4j.tools.replica;

import static heartbeat4j.tools.remote.NodeException.refusal;
import static java.util.stream.Collectors.joining;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.linux.database.settings.SharedFiles;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeReplication.Stored;
import heartbeat4j.tools.agent.NodeSettings.Managed;
import heartbeat4j.tools.agent.NodeSettings.Shared;
import heartbeat4j.tools.cluster.ClusterNode;
import heartbeat4j.tools.cluster.CommandReport.Kind;
import heartbeat4j.tools.cluster.Convergence;
import heartbeat4j.tools.cluster.Coordinator;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The steps of {@code ha replica apply}. Each follows from the nodes' present files and servers, so
 * a repeated command continues an interrupted one.
 */
final class ReplicaApply {
  private static final String LOADED = "the servers have loaded their files";

  private final Coordinator coordinator;
  private final DatabaseGroup group;
  private final String database;
  private final boolean restart;
  private final boolean dryRun;

  /** The data nodes with their files before the change, the primary last. */
  private final Map<ClusterNode, Shared> nodes = new LinkedHashMap<>();

  ReplicaApply(Coordinator coordinator, DatabaseGroup group, boolean restart, boolean dryRun) {
    this.coordinator = coordinator;
    this.group = group;
    this.database = group.database().resource();
    this.restart = restart;
    this.dryRun = dryRun;
  }

  void run() {
    readNodes();
    ClusterNode local = coordinator.local();
    List<String> errors = local.settings.findErrors(database);
    if (!errors.isEmpty()) {
      markUnfinished();
      throw refusal(describe(local, errors) + "\ncorrect that, and run the command again");
    }
    ServerRestarts restarts = new ServerRestarts(coordinator, group, List.copyOf(nodes.keySet()));
    boolean differs = printDifferences();
    if (restart && !dryRun) {
      restarts.requireRunningGroup();
    }
    List<ClusterNode> toReload =
        nodes.keySet().stream().filter(it -> differs || needsReload(it)).toList();
    toReload.forEach(it -> coordinator.report.add(it.name, Kind.RELOAD, "PostgreSQL"));
    boolean changes = !toReload.isEmpty() || (restart && !restarts.report(Kind.RESTART).isEmpty());
    if (changes) {
      printWarnings();
    }
    if (dryRun) {
      endDryRun(restarts, changes);
      return;
    }
    if (differs || (restart && changes)) {
      coordinator.confirm();
    }
    carryOut(restarts, toReload, restart && changes);
  }

  private void endDryRun(ServerRestarts restarts, boolean changes) {
    if (!changes) {
      coordinator.printNothingToDo(LOADED);
    }
    if (restart) {
      restarts.report(Kind.RESTART).forEach(coordinator::print);
    } else {
      restarts.printPending();
    }
    coordinator.print("Dry run: nothing was changed");
  }

  private void carryOut(ServerRestarts restarts, List<ClusterNode> toReload, boolean restarting) {
    nodes.forEach(this::requireUnchanged);
    if (restarting) {
      markUnfinished();
    }
    try {
      nodes.keySet().forEach(this::install);
      // The installation also derives the managed files again, which may change them.
      List<ClusterNode> reloaded =
          nodes.keySet().stream().filter(it -> toReload.contains(it) || needsReload(it)).toList();
      // The others are signalled too, because a removed file does not always show.
      nodes.keySet().forEach(it -> reload(it, reloaded.contains(it)));
      if (restarting) {
        restarts.restartReplicas();
      } else if (reloaded.isEmpty()) {
        coordinator.printNothingToDo(LOADED);
      }
    } catch (NodeException e) {
      throw new NodeException(e.getMessage() + restoreOtherNodes());
    }
    if (restarting) {
      restarts.restartPrimary(managed());
    } else {
      restarts.printPending();
    }
    nodes.keySet().forEach(this::markFinished);
    if (restart) {
      new Convergence(coordinator, List.of(coordinator.local())).awaitReplicationOf(database);
    }
  }

  /** The marker outlasts a command that fails or is killed, and lets the status warn. */
  private void markUnfinished() {
    if (restart && !dryRun) {
      coordinator.local().settings.setUnfinished(database, true);
    }
  }

  private void markFinished(ClusterNode node) {
    try {
      node.settings.setUnfinished(database, false);
    } catch (NodeException e) {
      coordinator.print("warning: " + e.getMessage());
    }
  }

  private void readNodes() {
    List<String> names = group.line().owners();
    if (!names.contains(coordinator.localName())) {
      throw refusal(
          "%s keeps no data; run the command on the node with the edit: %s"
              .formatted(coordinator.localName(), String.join(" or ", names)));
    }
    Optional<String> primary =
        coordinator.local().replication.readRecord(database).map(Stored::primary);
    List<ClusterNode> locked = new ArrayList<>(coordinator.lockAll(names));
    locked.sort(Comparator.comparing(it -> primary.equals(Optional.of(it.name))));
    for (ClusterNode node : locked) {
      Shared shared = node.settings.readShared(database);
      if (shared.address().isEmpty() || node.postgresql.readPassword(database).isEmpty()) {
        throw refusal(
            "%s: it is not set up for replication; run %s"
                .formatted(node.name, group.database().initCommand()));
      }
      nodes.put(node, shared);
    }
  }

  private SettingsCopy copyTo(ClusterNode node) {
    return new SettingsCopy(nodes.get(coordinator.local()), nodes.get(node));
  }

  /** Returns whether any file changes. */
  private boolean printDifferences() {
    boolean differs = false;
    for (ClusterNode node : nodes.keySet()) {
      SettingsCopy copy = copyTo(node);
      for (Map.Entry<String, NodeFile> file : copy.changes().entrySet()) {
        String text =
            ConfigText.printable(file.getKey())
                + (file.getValue().exists() ? " changes" : " is removed")
                + copy.describeLines(file.getKey());
        coordinator.print(node.name + ": " + text);
        coordinator.report.add(node.name, Kind.FILE, text);
        differs = true;
      }
    }
    coordinator.print(
        differs
            ? "Each former file is kept in the configuration directory, as NAME"
                + SharedFiles.BACKUP_SUFFIX
            : "The data nodes have the same files");
    return differs;
  }

  /** A node that cannot tell, as with version 4.5.0, is reloaded. */
  private boolean needsReload(ClusterNode node) {
    try {
      return node.settings.needsReload(database, restart);
    } catch (NodeException _) {
      return true;
    }
  }

  private void printWarnings() {
    String overridden = "warning: your edit has no effect until you run ALTER SYSTEM RESET ";
    nodes.keySet().stream()
        .flatMap(it -> copyTo(it).overriddenEdits())
        .distinct()
        .forEach(it -> coordinator.print(overridden + it));
    if (nodes.values().stream().noneMatch(Shared::checksRules)) {
      coordinator.print("warning: no server runs, so the access rules cannot be validated");
    }
    if (!ReplicaSettings.limitedAddresses(nodes.get(coordinator.local()).files()).isEmpty()) {
      coordinator.print(ReplicaSettings.LIMITED_ADDRESSES);
    }
    if (restart) {
      coordinator.print(
          "warning: a restart of the primary DISCONNECTS its clients. During that of the"
              + " synchronous replica, commits have only one copy, or wait with alone=no");
    }
  }

  private void requireUnchanged(ClusterNode node, Shared shown) {
    Shared present = node.settings.readShared(database);
    if (!new SettingsCopy(shown, present).changes().isEmpty()) {
      throw refusal(node.name + ": its files have just been changed; run the command again");
    }
  }

  private Managed managed() {
    List<String> addresses =
        group.line().owners().stream()
            .map(it -> nodes.get(coordinator.connect(it)).address().orElseThrow())
            .toList();
    return new Managed(addresses, group.layout().connectionTimeoutMillis(), restart);
  }

  private void install(ClusterNode node) {
    Map<String, NodeFile> changes = copyTo(node).changes();
    node.settings.installShared(database, changes, managed());
    List<String> errors = node.settings.findErrors(database);
    if (!errors.isEmpty()) {
      throw new NodeException(
          describe(node, errors)
              + "\nif the hosts need different values, move the setting into conf.d/local.conf"
              + " on each of them");
    }
  }

  private void reload(ClusterNode node, boolean changed) {
    coordinator.report.begun |= changed;
    List<String> refusals = node.settings.reloadServer(database);
    if (!refusals.isEmpty()) {
      throw new NodeException(
          describe(node, refusals)
              + "\nthe cluster needs local sessions of postgres without a password"
              + " (local all postgres peer)");
    }
    if (changed) {
      coordinator.print(node.name + ": reloaded");
      coordinator.report.add(node.name, Kind.RELOAD, "PostgreSQL");
    }
  }

  private static String describe(ClusterNode node, List<String> errors) {
    return errors.stream()
        .map(it -> node.name + ": " + ConfigText.printable(it))
        .collect(joining("\n"));
  }

  /** Returns a line for each node, and the next step. This node keeps the operator's edit. */
  private String restoreOtherNodes() {
    StringBuilder report = new StringBuilder();
    for (ClusterNode node : nodes.keySet()) {
      try {
        node.settings.restoreShared(database, managed());
        if (!copyTo(node).changes().isEmpty()) {
          node.settings.reloadServer(database);
          report.append("\n").append(node.name).append(": it has its former files");
        }
      } catch (NodeException e) {
        report.append("\n").append(e.getMessage()).append("; it may still have the new files");
      }
    }
    return report + "\ncorrect the cause, and run the command again";
  }
}
