package heartbeat4j.tools.replica;

import heartbeat4j.linux.database.cluster.NamedLayout;
import heartbeat4j.tools.cluster.ClusterNode;
import heartbeat4j.tools.cluster.CommandReport;
import heartbeat4j.tools.cluster.Coordinator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The first step of {@code ha replica init} for a database that is not in Debian's layout. All
 * later checks and steps then find the same files as on Debian.
 */
record LayoutStep(Coordinator coordinator, List<ClusterNode> nodes, DatabaseGroup group) {
  /**
   * Without named places, a new node gets those of another one.
   *
   * @return false if a dry run ends here
   */
  boolean run(Optional<NamedLayout> named, boolean dryRun) {
    List<ClusterNode> dataNodes =
        nodes.stream().filter(it -> group.line().owners().contains(it.name)).toList();
    String database = group.database().resource();
    Optional<NamedLayout> found =
        named.or(() ->
            dataNodes.stream()
                .filter(ClusterNode::supportsLayouts)
                .flatMap(it -> it.postgresql.readLayout(database).stream())
                .findFirst());
    if (found.isEmpty()) {
      return true;
    }
    NamedLayout layout = found.get();
    group.requireNoOtherManager(layout.data(), layout.units(), it -> "systemctl start " + it);
    Map<ClusterNode, List<String>> plans = new LinkedHashMap<>();
    for (ClusterNode node : dataNodes) {
      if (!node.supportsLayouts()) {
        throw node.failure("its heartbeat4j supports only Debian's layout; upgrade it");
      }
      plans.put(node, node.postgresql.planLayout(database, layout));
    }
    plans.values().removeIf(List::isEmpty);
    if (plans.isEmpty()) {
      return true;
    }
    coordinator.print("\nSteps before the checks for replication:");
    for (ClusterNode node : plans.keySet()) {
      for (String step : plans.get(node)) {
        coordinator.print("  " + node.name + ": " + step);
        coordinator.report.add(node.name, CommandReport.Kind.SETUP, step);
      }
    }
    coordinator.print(dryRun ? "\nDry run: nothing was changed" : "");
    if (dryRun) {
      return false;
    }
    coordinator.confirm();
    for (ClusterNode node : plans.keySet()) {
      node.postgresql.changeLayout(database, layout);
      coordinator.print(node.name + ": changed the layout; that stays if a later step is refused");
    }
    return true;
  }
}
