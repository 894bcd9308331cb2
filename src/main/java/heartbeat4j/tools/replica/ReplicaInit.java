package heartbeat4j.tools.replica;

import static heartbeat4j.tools.remote.NodeException.refusal;

import heartbeat4j.linux.database.cluster.NamedLayout;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeReplication;
import heartbeat4j.tools.cluster.ClusterNode;
import heartbeat4j.tools.cluster.ConfigSource;
import heartbeat4j.tools.cluster.Coordinator;
import heartbeat4j.tools.cluster.ReplicatedDatabases;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the cluster for {@code ha replica init}, and finds out how far the database has got: it is
 * in no haresources, in some after an interruption, or in all.
 */
record ReplicaInit(
    Coordinator coordinator, PostgresqlName database, Optional<String> group, boolean dryRun) {

  /** For a database in Debian's layout, or one whose layout has been named before. */
  void run(Optional<String> consent) {
    run(consent, Optional.empty());
  }

  /** For the consent, see {@link Adoption#choose}. */
  void run(Optional<String> consent, Optional<NamedLayout> named) {
    if (database.version() < PostgresqlName.VERSION_MIN) {
      throw refusal(
          "replication needs PostgreSQL %d or newer; upgrade the database first"
              .formatted(PostgresqlName.VERSION_MIN));
    }
    PostgresqlSetup.of(database.instance())
        .describeUntestedVersion()
        .ifPresent(it -> coordinator.print("warning: " + it));
    List<String> members = coordinator.members();
    List<ClusterNode> nodes = coordinator.lockAll(members);
    nodes.forEach(it -> requireReady(it, members));
    ConfigSource.requireSameMembers(nodes, members, Set.of());
    NodeReplication.Layout layout = coordinator.local().replication.layout();
    requireMajority(layout, members);
    DatabaseGroup chosen = DatabaseGroup.choose(layout, database, group);
    if (!new LayoutStep(coordinator, nodes, chosen).run(named, dryRun)) {
      return;
    }
    FirstReplicas setup = new FirstReplicas(coordinator, nodes, chosen, dryRun);
    if (nodes.stream().allMatch(it -> lists(it.present) && lists(it.loaded))) {
      if (new ReplicatedDatabases(coordinator, nodes).findRecordInForce(database).isPresent()) {
        nodes.forEach(ReplicaInit::requireNoChange);
        new ReplicaAddition(coordinator, nodes, chosen, dryRun).run();
      } else {
        // The change that has added the line cannot finish without a record.
        nodes.forEach(ReplicaInit::requireLoadedFiles);
        setup.runForLoadedDatabase();
      }
      return;
    }
    if (nodes.stream().anyMatch(it -> lists(it.present) || lists(it.loaded))) {
      requireInterruptedSetup(nodes);
      setup.complete();
    } else {
      nodes.forEach(ReplicaInit::requireNoChange);
      setup.run(consent);
    }
  }

  private static void requireReady(ClusterNode node, List<String> members) {
    if (node.daemon.isEmpty()) {
      throw refusal(node.name + ": heartbeat is not running; start it there");
    }
    requireThisRelease(node);
    DaemonView view = node.daemon.get();
    for (String peer : members) {
      if (!peer.equals(node.name)
          && view.members().contains(peer)
          && !view.silentMillis().containsKey(peer)) {
        throw refusal("%s: it has no heartbeats from %s; see ha status".formatted(node.name, peer));
      }
    }
    if (view.maintenance()) {
      throw refusal("the cluster is in maintenance; end that first, as ha status shows");
    }
  }

  private static void requireThisRelease(ClusterNode node) {
    if (!node.control.runsInstalledVersion()) {
      throw refusal(
          node.name + ": its daemon is not of the installed version; run ha restart there");
    }
  }

  private static void requireMajority(NodeReplication.Layout layout, List<String> members) {
    if (members.size() < 3) {
      throw refusal(
          "replication needs three members, of which a majority records who has the newest data;"
              + " add a witness with ha node add NAME --witness");
    }
    if (!layout.needsMajority()) {
      throw refusal("replication needs a quorum; remove quorum off from ha.cf, and run ha apply");
    }
  }

  private boolean lists(Map<String, NodeFile> files) {
    return ReplicatedDatabases.namedIn(files).contains(database);
  }

  private static void requireLoadedFiles(ClusterNode node) {
    if (!node.hasTextsOf(node.loaded) || node.daemon.orElseThrow().outdated()) {
      throw refusal(node.name + ": its daemon has not loaded the latest files; run ha apply first");
    }
  }

  private static void requireNoChange(ClusterNode node) {
    requireLoadedFiles(node);
    DaemonView view = node.daemon.orElseThrow();
    if (!view.differences().isEmpty()) {
      throw refusal(
          "%s: a change is unfinished: %s; see ha status"
              .formatted(node.name, view.differences().getFirst()));
    }
  }

  /** Anything else is an edit by hand, and no record may be written while that exists. */
  private void requireInterruptedSetup(List<ClusterNode> nodes) {
    String local = coordinator.localName();
    List<Optional<NodeReplication.Stored>> records =
        nodes.stream().map(it -> it.replication.readRecord(database.resource())).toList();
    boolean inUse = nodes.stream().anyMatch(it -> lists(it.loaded));
    if (inUse && !nodes.stream().allMatch(it -> lists(it.present))) {
      throw refusal(
          "only some nodes have %s in haresources; run ha apply on a node with the right file"
              .formatted(database.resource()));
    }
    if (!records.stream()
        .allMatch(it ->
            it.filter(one -> inUse || (one.unused() && one.primary().equals(local))).isPresent())) {
      List<String> edited =
          nodes.stream().filter(it -> lists(it.present)).map(it -> it.name).toList();
      throw refusal(
          ("%s: haresources has %s, which has not been set up; remove it there, run ha apply, and"
                  + " run this command again")
              .formatted(String.join(", ", edited), database.resource()));
    }
  }
}
