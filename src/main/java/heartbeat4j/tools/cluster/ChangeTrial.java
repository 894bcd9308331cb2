package heartbeat4j.tools.cluster;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.HostInspection;
import heartbeat4j.tools.agent.NodeChecks;
import heartbeat4j.tools.agent.NodeChecks.Evidence;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Tries a change before it is loaded: inspects its new resources, and runs its new checks. */
final class ChangeTrial {
  private final Coordinator coordinator;
  private final List<ClusterNode> nodes;

  /** Of the nodes whose daemon runs. */
  private final Map<ClusterNode, NodeChecks.Changes> changes = new LinkedHashMap<>();

  private final List<String> risks = new ArrayList<>();

  ChangeTrial(Coordinator coordinator, List<ClusterNode> nodes) {
    this.coordinator = coordinator;
    this.nodes = nodes;
  }

  /** Prints warnings, and returns the risks that need --force. The files must be validated. */
  List<String> run() {
    List<String> edited = nodes.stream().flatMap(it -> it.changedFiles().stream()).toList();
    for (ClusterNode node : nodes) {
      if (node.daemon.isPresent()) {
        changes.put(node, node.checks.compare(node.wanted, edited));
      }
    }
    addedResources().forEach(this::inspect);
    touchedMonitors().forEach(this::tryOnOwner);
    changes.forEach((node, all) -> all.tracked().forEach(it -> tryIfGroupRuns(node, it)));
    return risks;
  }

  /** A resource that only an outdated node lacks is already managed by the cluster. */
  private List<NodeChecks.Added> addedResources() {
    List<List<NodeChecks.Added>> lists =
        changes.values().stream().flatMap(it -> it.added().stream()).toList();
    return lists.stream()
        .limit(1)
        .flatMap(List::stream)
        .filter(added -> StartCheck.isServiceOrStorage(added.resource()))
        .filter(added ->
            lists.stream()
                .allMatch(
                    it -> it.stream().anyMatch(other -> other.resource().equals(added.resource()))))
        .toList();
  }

  private List<PostgresqlName> addedDatabases() {
    return addedResources().stream()
        .flatMap(it -> PostgresqlName.ofResource(it.resource()).stream())
        .toList();
  }

  /** No option overrides this: only a new record is sure to name the node with the data. */
  void requireNoAddedDatabase(boolean undo) {
    List<String> reasons = addedDatabases().stream().map(it -> describeAdded(it, undo)).toList();
    if (!reasons.isEmpty()) {
      throw NodeException.refusal(String.join("\n", reasons));
    }
  }

  private static String describeAdded(PostgresqlName database, boolean undo) {
    String problem =
        undo
            ? "would return without its replication record, which the removal has retired; instead,"
            : "has no replication record; remove it from haresources, and";
    return "%s %s run on the node with the data: %s"
        .formatted(database.resource(), problem, database.initCommand());
  }

  /** The cluster adopts a copy on the node that is to run it, as when a resource is renamed. */
  private void inspect(NodeChecks.Added added) {
    List<String> owners =
        added
            .loadedGroup()
            .flatMap(this::placementOf)
            .map(DaemonView.Placed::nodes)
            .orElseGet(() -> added.owners().stream().limit(1).toList());
    StartCheck check = new StartCheck();
    for (ClusterNode node : nodes) {
      if (added.owners().contains(node.name)) {
        check.checkServices(node, owners.contains(node.name), List.of(added.resource()));
      }
    }
    risks.addAll(check.errors);
    risks.addAll(check.risks);
    Resource resource = Resource.parse(added.resource());
    if (!added.monitored()
        && ResourceIdentity.needsMonitor(resource)
        && check.unmonitorable.isEmpty()) {
      coordinator.print(
          "warning: %1$s has no monitor, so it stays down after a crash; add to ha.cf: monitor %1$s"
              .formatted(ConfigText.printable(added.resource())));
    }
  }

  private Optional<DaemonView.Placed> placementOf(String group) {
    return nodes.stream()
        .flatMap(it -> it.daemon.stream())
        .flatMap(it -> it.groups().stream())
        .filter(it -> it.name().equals(group))
        .findFirst();
  }

  /** The monitors that must pass after the reload, each as its owner describes it if it can. */
  List<NodeChecks.Monitored> touchedMonitors() {
    Map<List<String>, NodeChecks.Monitored> monitors = new LinkedHashMap<>();
    changes.forEach((node, all) ->
        all.monitored()
            .forEach(it ->
                monitors.merge(
                    List.of(it.group(), it.resource()),
                    it,
                    (first, next) -> ownerOf(next).equals(Optional.of(node)) ? next : first)));
    return List.copyOf(monitors.values());
  }

  private Optional<ClusterNode> ownerOf(NodeChecks.Monitored monitor) {
    return nodes.stream()
        .filter(node -> runsAny(node, group -> monitor.loadedGroup().equals(Optional.of(group))))
        .findFirst();
  }

  private static boolean runsAny(ClusterNode node, Predicate<String> groups) {
    return node.daemon.stream()
        .flatMap(it -> it.groups().stream())
        .filter(it -> it.state() == GroupStatus.RUNNING && it.nodes().contains(node.name))
        .anyMatch(it -> groups.test(it.name()));
  }

  private void tryOnOwner(NodeChecks.Monitored monitor) {
    if (monitor.evidence() == Evidence.NONE
        || (monitor.check().isEmpty() && !StartCheck.isServiceOrStorage(monitor.resource()))) {
      return;
    }
    String subject = describe(monitor);
    Optional<ClusterNode> owner = ownerOf(monitor);
    if (owner.isEmpty()) {
      coordinator.print(
          ("warning: %s was not tried, because its group is stopped, in maintenance or on a"
                  + " node that is off")
              .formatted(subject));
    } else if (changes.containsKey(owner.get())
        && changes.get(owner.get()).monitored().contains(monitor)) {
      runMonitor(owner.get(), monitor)
          .ifPresent(it -> report(owner.get(), subject, it, monitor.evidence() == Evidence.FULL));
    }
  }

  static String describe(NodeChecks.Monitored monitor) {
    return ConfigText.printable(
        "monitor " + monitor.resource() + monitor.check().map(it -> " " + it).orElse(""));
  }

  /** Empty if the monitor has only a {@code status} call, and that cannot be judged. */
  static Optional<NodeChecks.Trial> runMonitor(ClusterNode node, NodeChecks.Monitored monitor) {
    if (monitor.check().isPresent()) {
      return Optional.of(node.checks.tryMonitor(node.wanted, monitor.group(), monitor.resource()));
    }
    Resource resource = Resource.parse(monitor.resource());
    String script = "/" + resource.script();
    // Only the daemon can tell the status of a replicated database.
    if (DatabaseResource.of(resource).isPresent()
        || node.changedFiles().stream().anyMatch(it -> it.endsWith(script))) {
      return Optional.empty();
    }
    HostInspection.Service service = node.inspection.service(monitor.resource());
    return Optional.of(service)
        .filter(it -> it.installed() && it.unmonitorable().isEmpty())
        .map(it ->
            new NodeChecks.Trial(
                it.running(), it.running() ? "running" : "not running", Optional.empty()));
  }

  /** On other nodes, a failure stops nothing and may be intended, as on a database's standby. */
  private void tryIfGroupRuns(ClusterNode node, NodeChecks.Tracked check) {
    Predicate<String> dependent =
        group -> check.groups().isEmpty() || check.groups().contains(group);
    if (runsAny(node, dependent)) {
      // The check may test a service that only this change starts.
      boolean groupGrows =
          changes.get(node).added().stream()
              .flatMap(List::stream)
              .anyMatch(it -> it.loadedGroup().filter(dependent).isPresent());
      String subject = "check " + ConfigText.printable(check.name());
      report(node, subject, node.checks.tryTracked(node.wanted, check.name()), !groupGrows);
    }
  }

  private void report(
      ClusterNode node, String subject, NodeChecks.Trial trial, boolean conclusive) {
    String prefix = node.name + ": " + subject;
    if (trial.passed()) {
      coordinator.print(
          trial.warning().map(it -> "warning: " + prefix + ": " + it).orElse(prefix + " passes"));
    } else if (conclusive) {
      risks.add(
          ("%s fails there (%s), so the cluster could stop or move a working service; correct"
                  + " the line in ha.cf, or repair what it tests")
              .formatted(prefix, trial.result()));
    } else {
      coordinator.print(
          "warning: %s fails there (%s), and must pass after the change"
              .formatted(prefix, trial.result()));
    }
  }
}
