package heartbeat4j.daemon.monitoring;

import heartbeat4j.balancer.DirectorView;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.PublicNames;
import heartbeat4j.daemon.history.ResourceLabels;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.ClusterCounts;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.GroupSummary;
import heartbeat4j.protocol.model.status.HealthCheckStatus;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.protocol.replication.model.ReplicationView;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/**
 * The part of the status that may be served without authentication: public names, states and
 * numbers. It has no free text, because reasons, commands and script output can quote passwords.
 * Responses are built only from these records and from redacted history events.
 *
 * @param operational this node has joined the cluster and sends heartbeats
 * @param groups by public name, in haresources order
 * @param databases with the public names of their groups
 * @param servers this node's server of each database
 * @param quorate absent in a cluster of two nodes
 * @param votes how many nodes are in contact and how many are required; empty with two nodes
 * @param refused the number of refused packets, by reason
 * @param unixMillis when the status was read
 * @param publicName maps the internal name of a present or former group to its public name
 */
record PublicStatus(
    String clusterName,
    String self,
    boolean operational,
    List<Node> nodes,
    Map<String, ResourceGroup> groups,
    List<DatabaseStatus> databases,
    List<DatabaseServer> servers,
    Optional<Boolean> quorate,
    String votes,
    List<Check> checks,
    List<StatusDocument.Counters> links,
    Map<String, Long> refused,
    StatusProblems problems,
    ClusterCounts counts,
    boolean settled,
    long unixMillis,
    UnaryOperator<String> publicName) {

  /** A cluster member or ping node; this node has no links. */
  record Node(
      String name,
      boolean ping,
      boolean witness,
      OpenEnum<NodeStatus> state,
      boolean standby,
      OptionalLong silentMillis,
      List<StatusDocument.Link> links) {}

  /** A resource group, where it runs, and the time since that changed. */
  record ResourceGroup(
      String name,
      Optional<String> label,
      List<String> resources,
      boolean disabled,
      boolean unmanaged,
      GroupSummary cluster,
      OptionalLong ageMillis) {
    String displayName() {
      return label.orElse(name);
    }
  }

  /**
   * A health check that has a result.
   *
   * @param group empty unless it concerns exactly one group
   */
  record Check(String name, String group, boolean passing) {}

  /**
   * What only the node of a server knows about it. An unknown value is absent.
   *
   * @param readable it is a replica that keeps up, and its node is not in standby
   */
  record DatabaseServer(
      String database,
      boolean readable,
      Optional<Boolean> restartPending,
      OptionalLong unarchivedFiles) {
    static DatabaseServer of(ReplicationView view) {
      ServerReadiness own = view.readinessOf(view.settings().self());
      return new DatabaseServer(
          view.settings().database(),
          view.currentReplica(),
          own.isRestartPending(),
          own.unarchivedFiles());
    }
  }

  /** A virtual service of the load balancer. */
  record VirtualService(String address, boolean up, List<RealServer> servers) {
    static VirtualService of(DirectorView.Service service) {
      // A file may list a server twice.
      Map<String, RealServer> servers = new LinkedHashMap<>();
      for (DirectorView.Server it : service.servers()) {
        OpenEnum<ServerStatus> state = OpenEnum.parse(ServerStatus.values(), it.state());
        servers.putIfAbsent(
            it.address(), new RealServer(it.address(), state, it.weight(), it.outReason()));
      }
      return new VirtualService(service.address(), service.up(), List.copyOf(servers.values()));
    }
  }

  /** A real server; see {@link DirectorView.Server}. */
  record RealServer(String address, OpenEnum<ServerStatus> state, int weight, String outReason) {
    /** Whether its health check passes; it may still be drained. */
    boolean isUp() {
      return !state.is(ServerStatus.OUT) && !state.is(ServerStatus.UNKNOWN);
    }
  }

  static PublicStatus of(StatusSource.NodeState state) {
    StatusDocument document = state.document();
    Map<String, Group> groupsByName = groupsByName(state);
    Map<String, String> names = PublicNames.ofGroups(List.copyOf(groupsByName.values()));
    Map<String, ResourceGroup> groups = new LinkedHashMap<>();
    for (GroupView group : document.groups()) {
      String name = names.get(group.name());
      groups.put(name, toResourceGroup(document, group, name, groupsByName.get(group.name())));
    }
    return new PublicStatus(
        ConfigText.printable(state.clusterName()),
        ConfigText.printable(document.self()),
        document.state().is(NodeStatus.ACTIVE) && !state.silent(),
        document.nodes().stream().map(node -> toNode(state, node)).toList(),
        groups,
        document.databases().stream()
            .map(it -> it.redacted(publicNameOf(it.group(), names)))
            .toList(),
        state.databases().stream().map(DatabaseServer::of).toList(),
        document.quorum().map(Status.Quorate::present),
        document.quorum().map(Status.Quorate::detail).orElse(""),
        toChecks(document.checks(), names),
        document.links(),
        document.dropped(),
        new StatusProblems(
            document.problems().stream().map(problem -> redacted(problem, names)).toList()),
        ClusterCounts.of(document, document.groups()),
        document.settled(),
        System.currentTimeMillis(),
        group -> publicNameOf(group, names));
  }

  /** A group that a reload has removed is in the status until it has stopped. */
  private static Map<String, Group> groupsByName(StatusSource.NodeState state) {
    Map<String, Group> all = new LinkedHashMap<>();
    state.groups().forEach(group -> all.put(group.name().text(), group));
    for (GroupView group : state.document().groups()) {
      all.computeIfAbsent(group.name(), _ -> group.toGroup());
    }
    return all;
  }

  private static ResourceGroup toResourceGroup(
      StatusDocument document, GroupView group, String name, Group configuredGroup) {
    GroupSummary cluster = group.cluster();
    return new ResourceGroup(
        name,
        group.label(),
        configuredGroup.resources().stream().map(it -> describeResource(it, group)).toList(),
        document.isDisabled(group),
        document.admin().unmanaged().contains(group.name()),
        new GroupSummary(
            cluster.state(),
            printable(cluster.nodes()),
            printable(cluster.owners()),
            printable(cluster.running()),
            cluster.local(),
            cluster.down()),
        group.ageMillis());
  }

  private static List<String> printable(List<String> nodes) {
    return nodes.stream().map(ConfigText::printable).toList();
  }

  /** The public name and, for a service or a monitored resource, how it is monitored. */
  private static String describeResource(Resource resource, GroupView group) {
    boolean database = resource.isDatabaseCalled("postgresql");
    return (database ? resource.text() : PublicNames.ofResource(resource))
        + group.resources().stream()
            .filter(it -> it.text().equals(resource.text()))
            .findFirst()
            .flatMap(StatusDocument.ResourceView::describeMonitor)
            .map(" (monitor: %s)"::formatted)
            .orElse("");
  }

  private static Node toNode(StatusSource.NodeState state, StatusDocument.Node node) {
    return new Node(
        ConfigText.printable(node.name()),
        node.isPingNode(),
        state.witnesses().stream().anyMatch(it -> it.text().equals(node.name())),
        node.effectiveState(),
        state.document().admin().standbySetting(node.name()).isPresent(),
        node.silentMillis(),
        node.self() ? List.of() : node.links());
  }

  private static List<Check> toChecks(List<HealthCheckStatus> all, Map<String, String> groups) {
    Map<String, PublicNames> namesByGroup = new HashMap<>();
    List<Check> checks = new ArrayList<>();
    for (HealthCheckStatus check : all) {
      String group =
          check.groups().size() == 1 ? publicNameOf(check.groups().getFirst(), groups) : "";
      String name =
          namesByGroup
              .computeIfAbsent(group, _ -> new PublicNames())
              .assignUnique(PublicNames.withoutArguments(check.name()));
      check.passing().ifPresent(passing -> checks.add(new Check(name, group, passing)));
    }
    return List.copyOf(checks);
  }

  private static StatusProblem redacted(StatusProblem problem, Map<String, String> groups) {
    boolean group = problem.code().subjectType() == StatusProblem.SubjectType.GROUP;
    return problem.redacted(
        it -> group ? publicNameOf(it, groups) : PublicNames.withoutArguments(it));
  }

  private static String publicNameOf(String group, Map<String, String> names) {
    return names.containsKey(group)
        ? names.get(group)
        : PublicNames.withoutArguments(ResourceLabels.withoutTag(group));
  }

  /** Finds a group by its public name or its label. */
  Optional<ResourceGroup> findGroup(String name) {
    return Optional.ofNullable(groups.get(name))
        .or(() -> groups.values().stream().filter(it -> it.displayName().equals(name)).findFirst());
  }

  /** Maps the internal name of a present or former group to its label, or else its public name. */
  String displayName(String group) {
    String name = publicName.apply(group);
    return groups.containsKey(name) ? groups.get(name).displayName() : name;
  }

  /**
   * Whether clients should be sent to this node: all resources of the group have started here, no
   * other node is known to own it, and this node has quorum. Maintenance changes nothing.
   */
  boolean isServing(ResourceGroup group) {
    return operational
        && quorate.orElse(true)
        && group.cluster().local().is(GroupStatus.RUNNING)
        && group.cluster().owners().equals(List.of(self));
  }
}
