package heartbeat4j.tools.replica;

import heartbeat4j.tools.cluster.ClusterNode;
import heartbeat4j.tools.cluster.Convergence;
import heartbeat4j.tools.cluster.Coordinator;
import heartbeat4j.tools.remote.NodeException;
import java.util.List;

/** Sets up the new or reinstalled data nodes of a database that is already replicated. */
record ReplicaAddition(
    Coordinator coordinator, List<ClusterNode> nodes, DatabaseGroup group, boolean dryRun) {

  void run() {
    String resource = group.database().resource();
    ReplicaSteps steps = inspect();
    if (steps.newcomers().isEmpty() && steps.all().stream().allMatch(it -> admitsAll(it, steps))) {
      coordinator.print(
          "Nothing to do: %s is set up on %s; ha replica shows its state"
              .formatted(resource, String.join(", ", steps.names())));
      return;
    }
    steps.printPreparation();
    steps.printCopies();
    steps.printWarnings();
    if (dryRun) {
      coordinator.print("Dry run: nothing was changed");
      return;
    }
    coordinator.confirm();
    steps.prepareHosts(group.layout().connectionTimeoutMillis());
    steps.copyByDaemons();
    new Convergence(coordinator, nodes).awaitReplicationOf(resource);
  }

  private ReplicaSteps inspect() {
    String owner = group.requireOwner(coordinator.local());
    List<DataNode> all =
        nodes.stream()
            .filter(it -> group.line().owners().contains(it.name))
            .map(it -> DataNode.inspect(it, group.database()))
            .toList();
    DataNodeCheck check = new DataNodeCheck(group.database());
    all.forEach(check::checkInstallation);
    check.refuseIfAny();
    DataNode primary = all.stream().filter(it -> it.name().equals(owner)).findFirst().orElseThrow();
    if (primary.node().postgresql.readPassword(group.database().resource()).isEmpty()) {
      throw NodeException.refusal(
          owner + ": it has lost the replication password; restore it from another data node");
    }
    List<DataNode> replicas = all.stream().filter(it -> !it.name().equals(owner)).toList();
    List<DataNode> targets = replicas.stream().filter(it -> !it.hasDatabaseOf(primary)).toList();
    targets.forEach(it -> check.checkTarget(it, primary));
    check.refuseIfAny();
    return new ReplicaSteps(coordinator, primary, replicas, targets);
  }

  private static boolean admitsAll(DataNode node, ReplicaSteps steps) {
    return steps.all().stream().allMatch(it -> ReplicaSettings.admits(node.server(), it.address()));
  }
}
