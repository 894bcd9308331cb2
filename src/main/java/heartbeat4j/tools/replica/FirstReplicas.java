package heartbeat4j.tools.replica;

import static heartbeat4j.tools.remote.NodeException.refusal;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.tools.agent.NodeReplication;
import heartbeat4j.tools.cluster.ClusterNode;
import heartbeat4j.tools.cluster.ConfigSource;
import heartbeat4j.tools.cluster.Convergence;
import heartbeat4j.tools.cluster.Coordinator;
import heartbeat4j.tools.cluster.ReplicatedDatabases;
import heartbeat4j.tools.cluster.Rollout;
import heartbeat4j.tools.remote.HaCommands;
import heartbeat4j.tools.remote.NodeException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Turns this node's running server, with any replicas that it has, into a replicated database.
 * Until the last step, which adds it to haresources, no daemon touches a server or a record, so all
 * earlier steps can be repeated.
 */
record FirstReplicas(
    Coordinator coordinator, List<ClusterNode> nodes, DatabaseGroup group, boolean dryRun) {
  /** The command fails after this many requests for a record. */
  private static final int RECORD_ATTEMPTS_MAX = 5;

  /** For the parameter, see {@link Adoption#choose}. */
  void run(Optional<String> consent) {
    DataNodeCheck check = new DataNodeCheck(group.database());
    ReplicaSteps all = inspect(check);
    Adoption adoption = Adoption.choose(coordinator, all.primary(), all.replicas(), consent, check);
    ReplicaSteps steps = chooseTargets(all, adoption.adopted(), check);
    requireGroupHere();
    ConfigSource.all(coordinator).offerTo(nodes);
    nodes.forEach(this::requireSameFiles);
    Rollout rollout = editFiles();
    printSteps(steps, adoption);
    if (!confirm()) {
      return;
    }
    steps.prepareHosts(group.layout().connectionTimeoutMillis());
    ClusterNode local = coordinator.local();
    local.postgresql.preparePrimary(resource());
    coordinator.print(local.name + ": created the replication role");
    adoption.followPrimary(coordinator);
    for (DataNode target : steps.targets()) {
      target.node().postgresql.startCopy(resource(), local.postgresql.source(resource()));
      target.awaitCopy(coordinator, steps.primary());
    }
    adoption.dropSlots(steps);
    createRecord(steps);
    rollOut(rollout);
  }

  /** Continues after an interruption of the last step, when all members have the record. */
  void complete() {
    if (nodes.stream()
        .noneMatch(it -> ReplicatedDatabases.namedIn(it.loaded).contains(group.database()))) {
      requireGroupHere();
      // The record names this node, so its server must still be the primary.
      var _ = coordinator.local().postgresql.source(resource());
    }
    ConfigSource.all(coordinator).offerTo(nodes);
    Rollout rollout = editFiles();
    coordinator.print("The replicas and the record exist; all nodes have yet to load the database");
    rollout.printDifferences();
    rollout.reportReloads();
    if (confirm()) {
      rollOut(rollout);
    }
  }

  /**
   * For a database that the daemons have loaded without a record, as when its line has returned.
   * They now own the files of the record, so they create it, as after the loss of a majority.
   */
  void runForLoadedDatabase() {
    DataNodeCheck check = new DataNodeCheck(group.database());
    ReplicaSteps steps = chooseTargets(inspect(check), List.of(), check);
    for (DataNode other : steps.targets()) {
      if (other.facts().running() && other.facts().data() == Data.PRIMARY) {
        throw refusal(
            "%s: its server is a primary too; if this node has the data, run there: %s"
                .formatted(other.name(), other.node().serverCommand(group.database(), "stop")));
      }
    }
    ClusterNode local = coordinator.local();
    steps.printPreparation();
    steps.printFormerSettings(steps.all());
    steps.printStep(local.name, "store a new record that names it as primary");
    steps.printRestart();
    steps.printCopies();
    steps.printWarnings();
    if (!confirm()) {
      return;
    }
    steps.prepareHosts(group.layout().connectionTimeoutMillis());
    local.postgresql.preparePrimary(resource());
    createRecordByDaemons(local);
    coordinator.print(local.name + ": stored the record");
    // A start that has found no record would be retried only after a minute.
    local.ha("clear", "--", group.line().group());
    new Convergence(coordinator, nodes).awaitRunningGroups();
    steps.copyByDaemons();
    new Convergence(coordinator, nodes).awaitReplicationOf(resource());
  }

  /** A stop of the group interrupts the request, before or after it has taken effect. */
  private void createRecordByDaemons(ClusterNode local) {
    for (int attempts = 1; ; attempts++) {
      HaCommands.Output output = local.ha("replica", "accept-loss", "--yes", resource());
      if (output.exit() == 0) {
        return;
      }
      String cause = output.text().strip().lines().reduce("", (_, last) -> last);
      coordinator.pause();
      if (new ReplicatedDatabases(coordinator, nodes)
          .findRecordInForce(group.database())
          .isPresent()) {
        coordinator.print("warning: " + local.name + ": " + cause);
        return;
      }
      if (attempts == RECORD_ATTEMPTS_MAX) {
        throw local.failure(cause);
      }
    }
  }

  private String resource() {
    return group.database().resource();
  }

  /** Returns the steps without any copies. */
  private ReplicaSteps inspect(DataNodeCheck check) {
    ClusterNode local = coordinator.local();
    List<String> owners = group.line().owners();
    if (owners.size() < 2 || !owners.contains(local.name)) {
      throw refusal(
          ("group %s can run only on %s; it needs this node and another one, so change its line"
                  + " in haresources, or run the command on the node with the data")
              .formatted(group.name(), String.join(", ", owners)));
    }
    DataNode primary = DataNode.inspect(local, group.database());
    List<DataNode> replicas =
        nodes.stream()
            .filter(it -> owners.contains(it.name) && !it.equals(local))
            .map(it -> DataNode.inspect(it, group.database()))
            .toList();
    check.checkInstallation(primary);
    replicas.forEach(check::checkInstallation);
    check.refuseIfAny();
    group.requireNoOtherManager(
        primary.facts().dataDirectory(),
        List.of(),
        _ -> local.serverCommand(group.database(), "start"));
    check.checkSource(primary, replicas);
    replicas.forEach(check::checkManagers);
    check.refuseIfAny();
    return new ReplicaSteps(coordinator, primary, replicas, List.of());
  }

  private ReplicaSteps chooseTargets(
      ReplicaSteps steps, List<DataNode> adopted, DataNodeCheck check) {
    DataNode primary = steps.primary();
    check.refuseIfAny();
    adopted.forEach(it -> check.checkReplica(it, primary));
    List<DataNode> targets = steps.replicas().stream().filter(it -> !adopted.contains(it)).toList();
    targets.forEach(it -> check.checkTarget(it, primary));
    if (adopted.isEmpty() && primary.server().former().synchronous()) {
      check.add(
          primary,
          "its commits wait for a replica that is not adopted; remove synchronous_standby_names,"
              + " and reload PostgreSQL");
    }
    check.refuseIfAny();
    return new ReplicaSteps(coordinator, primary, steps.replicas(), targets);
  }

  private void requireGroupHere() {
    String owner = group.requireOwner(coordinator.local());
    if (!owner.equals(coordinator.localName())) {
      throw new NodeException(
          ("group %1$s runs on %2$s, but the data is on %3$s; run ha move %1$s %3$s, and then this"
                  + " command again")
              .formatted(group.name(), owner, coordinator.localName()));
    }
  }

  private void requireSameFiles(ClusterNode node) {
    if (!node.changedFiles().isEmpty()) {
      throw refusal(
          "%s: its %s differs from that of %s; run ha apply on the node with the right file first"
              .formatted(node.name, node.changedFiles().getFirst(), coordinator.localName()));
    }
  }

  /** Sets and validates the wanted files. */
  private Rollout editFiles() {
    ClusterNode local = coordinator.local();
    // The edit is not on this node's disk, so a rollback and an undo return to its present files.
    coordinator.setSource(local, false);
    nodes.forEach(it -> it.edit(ConfigFiles.HARESOURCES, group::addTo));
    validate();
    if (lacksMonitor(local)) {
      // The check starts no process. With the default interval, a crash would go unnoticed for 10
      // s.
      String line = "monitor " + resource() + " interval=2s\n";
      nodes.forEach(it ->
          it.edit(ConfigFiles.HA_CF, text -> text + (text.endsWith("\n") ? "" : "\n") + line));
      validate();
    }
    return new Rollout(coordinator, nodes);
  }

  /** Omits the warnings, because they include those that the steps will resolve. */
  private void validate() {
    for (ClusterNode node : nodes) {
      List<String> errors = node.files.validate(node.wanted).errors();
      if (!errors.isEmpty()) {
        throw refusal(node.name + ": " + String.join("\n", errors));
      }
    }
  }

  private boolean lacksMonitor(ClusterNode node) {
    return node.checks.compare(node.wanted, List.of()).added().stream()
        .flatMap(List::stream)
        .anyMatch(it -> it.resource().equals(resource()) && !it.monitored());
  }

  private void printSteps(ReplicaSteps steps, Adoption adoption) {
    steps.printPreparation();
    steps.printFormerSettings(steps.all());
    String local = coordinator.localName();
    if (steps.primary().facts().restartNeeded()) {
      steps.printRestart();
    }
    steps.printStep(local, "create the replication role");
    adoption.printSteps(steps);
    List<String> members = nodes.stream().map(it -> it.name).toList();
    steps.printStep(members, "store the record that names " + local + " as primary");
    steps.printStep(
        members,
        "add %s to group %s, with a monitor; the database keeps running"
            .formatted(resource(), group.name()));
    coordinator.print("    the group becomes: " + group.describeNewLine());
    DatabaseResource.describeMisplaced(group.predecessors())
        .forEach(it -> coordinator.print("warning: " + it));
    steps.printWarnings();
  }

  private boolean confirm() {
    if (dryRun) {
      coordinator.print("Dry run: nothing was changed");
      return false;
    }
    coordinator.confirm();
    return true;
  }

  /** The copies may have taken hours, so the group and the server are examined again. */
  private void createRecord(ReplicaSteps steps) {
    requireGroupHere();
    ClusterNode local = coordinator.local();
    DriverOperation.Source source = local.postgresql.source(resource());
    if (!source.systemId().equals(steps.primary().facts().systemId())) {
      throw local.failure("its data has been replaced meanwhile; run the command again");
    }
    SecureRandom random = new SecureRandom();
    Map<String, Long> voters = new TreeMap<>();
    nodes.forEach(it -> voters.put(it.name, random.nextLong(1, Long.MAX_VALUE)));
    NodeReplication.Initial initial =
        new NodeReplication.Initial(
            local.name,
            source.address(),
            source.systemId(),
            source.position(),
            steps.names(),
            voters,
            System.currentTimeMillis());
    for (ClusterNode node : nodes) {
      node.replication.createRecord(resource(), initial);
      coordinator.print(node.name + ": stored the record");
    }
  }

  private void rollOut(Rollout rollout) {
    rollout.run();
    new Convergence(coordinator, nodes).awaitReplicationOf(resource());
  }
}
