package heartbeat4j.tools.replica;

import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.tools.cluster.ClusterNode;
import heartbeat4j.tools.cluster.Convergence;
import heartbeat4j.tools.cluster.Coordinator;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.List;

/** Sets up the new or reinstalled data nodes of a replicated database, and repairs its logins. */
record ReplicaAddition(
    Coordinator coordinator, List<ClusterNode> nodes, DatabaseGroup group, boolean dryRun) {
  /** A repaired role must reach the replicas within this many polls. */
  private static final int POLLS_MAX = 10;

  void run() {
    String resource = group.database().resource();
    ReplicaSteps steps = inspect();
    List<String> failures = tryLogins(steps);
    failures.forEach(coordinator::print);
    if (failures.isEmpty() && steps.newcomers().isEmpty()) {
      coordinator.printNothingToDo(
          "%s is set up on %s; ha replica shows its state"
              .formatted(resource, String.join(", ", steps.names())));
      return;
    }
    steps.printPreparation();
    steps.printFormerSettings(steps.targets());
    if (!failures.isEmpty()) {
      steps.printStep(steps.primary().name(), "restore the replication role and its password");
    }
    steps.printCopies();
    steps.printWarnings();
    if (dryRun) {
      coordinator.print("Dry run: nothing was changed");
      return;
    }
    coordinator.confirm();
    steps.prepareHosts(group.layout().connectionTimeoutMillis());
    if (!failures.isEmpty()) {
      steps.primary().node().postgresql.restoreRole(resource);
      awaitLogins(steps);
    }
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
    List<DataNode> replicas = all.stream().filter(it -> !it.name().equals(owner)).toList();
    List<DataNode> targets = replicas.stream().filter(it -> !it.hasDatabaseOf(primary)).toList();
    ReplicaSteps steps = new ReplicaSteps(coordinator, primary, replicas, targets);
    steps.newcomers().forEach(check::checkManagers);
    targets.forEach(it -> check.checkTarget(it, primary));
    check.refuseIfAny();
    return steps;
  }

  /** The primary also logs in to itself, which tests the role if no replica is left. */
  private List<String> tryLogins(ReplicaSteps steps) {
    List<DataNode> nodes = new ArrayList<>(steps.all());
    nodes.removeAll(steps.newcomers());
    List<String> failures = new ArrayList<>();
    for (DataNode from : nodes) {
      for (DataNode to : nodes) {
        if (to.equals(steps.primary())
            || (!to.equals(from) && to.server().upstream().isPresent())) {
          String address = ConnectionStrings.address(to.address(), "" + to.facts().port());
          try {
            from.node()
                .postgresql
                .tryLogin(group.database().resource(), address)
                .ifPresent(it ->
                    failures.add(
                        "%s: cannot log in to %s: %s".formatted(from.name(), to.name(), it)));
          } catch (NodeException e) {
            coordinator.print("warning: a login has not been tested: " + e.getMessage());
          }
        }
      }
    }
    return failures;
  }

  private void awaitLogins(ReplicaSteps steps) {
    for (int polls = 0; ; polls++) {
      List<String> failures = tryLogins(steps);
      if (failures.isEmpty()) {
        return;
      }
      if (polls == POLLS_MAX) {
        throw new NodeException(
            String.join("\n", failures)
                + "\nthe role and the managed rules are restored; check the firewalls,"
                + " listen_addresses, ssl, and any rules before the managed block of pg_hba.conf");
      }
      coordinator.pause();
    }
  }
}
