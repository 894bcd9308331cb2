package heartbeat4j.daemon.monitoring;

import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.monitoring.MetricWriter.Sample;
import heartbeat4j.daemon.monitoring.PublicStatus.DatabaseServer;
import heartbeat4j.daemon.monitoring.PublicStatus.Node;
import heartbeat4j.daemon.monitoring.PublicStatus.RealServer;
import heartbeat4j.daemon.monitoring.PublicStatus.ResourceGroup;
import heartbeat4j.daemon.monitoring.PublicStatus.VirtualService;
import heartbeat4j.linux.log.Counter;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.LinkStatus;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusProblem;
import io.prometheus.metrics.model.snapshots.Labels;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Defines the metrics. Alert rules and dashboards depend on them: add, but never rename. */
final class Metrics {
  private static final List<NodeStatus> MEMBER_STATES =
      List.of(NodeStatus.INIT, NodeStatus.UP, NodeStatus.ACTIVE, NodeStatus.DEAD);
  private static final List<NodeStatus> PING_STATES = List.of(NodeStatus.PING, NodeStatus.DEAD);
  private static final List<GroupStatus> GROUP_STATES =
      Stream.of(Status.GroupState.values()).map(GroupStatus::of).toList();

  private final MetricWriter out;

  Metrics(OutputStream out) {
    this.out = new MetricWriter(out);
  }

  /** The metrics that are known even while the event loop is stalled. */
  void writeDaemon(boolean up, DurationHistogram loopDelay) throws IOException {
    out.writeGauge("up", "1 if the event loop answers.", Stream.of(Sample.of(up)));
    out.writeGauge(
        "build_info",
        "The version of the daemon.",
        Stream.of(Sample.of(1, "version", Version.text())));
    out.writeHistogram(
        "loop_delay_seconds",
        "How late the timers of the event loop ran.",
        List.of(loopDelay.snapshot(Labels.EMPTY)));
  }

  void writeTakeovers(TakeoverStatistics statistics) throws IOException {
    out.writeCounter(
        "takeovers", "Groups that this node has acquired.", statistics.takeoverCountSamples());
    out.writeCounter(
        "releases", "Groups that this node has released.", statistics.releaseCountSamples());
    out.writeHistogram(
        "takeover_duration_seconds",
        "How long the phases of successful takeovers by this node took.",
        statistics.durationHistograms());
  }

  void writeGroupChanges(Map<String, Long> unixMillis) throws IOException {
    out.writeGauge(
        "group_last_change_timestamp_seconds",
        "When this daemon saw the owner or state of the group change.",
        unixMillis.entrySet().stream()
            .map(it -> Sample.of(it.getValue() / 1000.0, "group", it.getKey())));
  }

  void writeCluster(PublicStatus status) throws IOException {
    out.writeGauge(
        "problems",
        "The number of problems that ha status reports.",
        Stream.of(StatusProblem.Code.values()).flatMap(code -> problemSamples(status, code)));
    out.writeGauge(
        "quorate",
        "1 if this node has quorum; absent with two nodes.",
        status.quorate().stream().map(it -> Sample.of(it)));
    out.writeGauge(
        "check_up",
        "1 if the health check passes on this node.",
        status.checks().stream()
            .map(it -> Sample.of(it.passing(), "check", it.name(), "group", it.group())));
    writeNodes(status.nodes());
    writeGroups(status);
    writeDatabases(status.databases());
    writeDatabaseServers(status.servers());
    writePackets(status);
  }

  private static Stream<Sample> problemSamples(PublicStatus status, StatusProblem.Code code) {
    List<StatusProblem> found =
        status.problems().list().stream().filter(it -> it.code() == code).toList();
    return Stream.of(StatusProblem.Severity.values())
        .map(severity -> {
          long count = found.stream().filter(it -> it.severity() == severity).count();
          return Sample.of((double) count, "code", code.id(), "severity", severity.id());
        });
  }

  private void writeNodes(List<Node> nodes) throws IOException {
    out.writeGauge(
        "node_state",
        "1 for the state in which this node sees the node.",
        nodes.stream().flatMap(Metrics::stateSamples));
    out.writeGauge(
        "node_shut_down",
        "1 if the node is dead because it has shut down cleanly.",
        nodes.stream()
            .filter(node -> !node.ping())
            .map(node -> Sample.of(node.state().is(NodeStatus.STOPPED), "node", node.name())));
    out.writeGauge(
        "node_standby",
        "1 if the node is in standby.",
        nodes.stream()
            .filter(node -> !node.ping())
            .map(node -> Sample.of(node.standby(), "node", node.name())));
    out.writeGauge(
        "node_last_seen_seconds",
        "The time since the last heartbeat or ping reply of the node.",
        nodes.stream().flatMap(Metrics::lastSeenSamples));
    out.writeGauge(
        "link_up",
        "1 if heartbeats of the node arrive on the link.",
        nodes.stream().flatMap(Metrics::linkSamples));
  }

  private static Stream<Sample> stateSamples(Node node) {
    OpenEnum<NodeStatus> state =
        node.state().is(NodeStatus.STOPPED) ? OpenEnum.of(NodeStatus.DEAD) : node.state();
    return stateSamples("node", node.name(), node.ping() ? PING_STATES : MEMBER_STATES, state);
  }

  private static <E extends Enum<E>> Stream<Sample> stateSamples(
      String label, String name, List<E> all, OpenEnum<E> current) {
    return all.stream()
        .map(it -> Sample.of(current.is(it), label, name, "state", OpenEnum.textOf(it)));
  }

  private static Stream<Sample> lastSeenSamples(Node node) {
    return node.silentMillis().stream()
        .mapToObj(millis -> Sample.of(millis / 1000.0, "node", node.name()));
  }

  private static Stream<Sample> linkSamples(Node node) {
    return node.links().stream()
        .map(it -> Sample.of(it.state().is(LinkStatus.UP), "link", it.name(), "node", node.name()));
  }

  private void writeGroups(PublicStatus status) throws IOException {
    List<ResourceGroup> groups = List.copyOf(status.groups().values());
    List<String> members =
        status.nodes().stream().filter(node -> !node.ping()).map(Node::name).toList();
    out.writeGauge(
        "group_info",
        "The label that group_name gives to the group.",
        groups.stream()
            .flatMap(group ->
                group.label().stream()
                    .map(it -> Sample.of(1, "group", group.name(), "label", it))));
    out.writeGauge(
        "group_state",
        "1 for the state of the group on this node.",
        groups.stream()
            .flatMap(it -> stateSamples("group", it.name(), GROUP_STATES, it.cluster().local())));
    out.writeGauge(
        "group_owner",
        "1 for the node that owns the group, as this node sees it.",
        groups.stream().flatMap(group -> ownerSamples(group, members)));
    out.writeGauge(
        "group_disabled",
        "1 if the group is disabled.",
        groups.stream().map(it -> Sample.of(it.disabled(), "group", it.name())));
    out.writeGauge(
        "group_maintenance",
        "1 if the group is in maintenance.",
        groups.stream().map(it -> Sample.of(it.unmanaged(), "group", it.name())));
  }

  private static Stream<Sample> ownerSamples(ResourceGroup group, List<String> members) {
    return members.stream()
        .map(it ->
            Sample.of(group.cluster().owners().contains(it), "group", group.name(), "node", it));
  }

  private void writeDatabases(List<DatabaseStatus> databases) throws IOException {
    out.writeGauge(
        "database_synchronous",
        "1 if commits wait for a replica that streams and could become primary.",
        databases.stream()
            .map(it -> Sample.of(it.synchronous(), "database", it.name(), "group", it.group())));
    out.writeGauge(
        "database_role",
        "1 for the role that the replication record gives to the node.",
        databases.stream().flatMap(Metrics::roleSamples));
    out.writeGauge(
        "database_lag_bytes",
        "The log that the replica has not replayed; absent while that is unknown.",
        memberSamples(databases, it -> it.behindBytes().stream().asDoubleStream()));
    out.writeGauge(
        "database_lag_seconds",
        "The delay of the replica's replay; absent while that is unknown.",
        memberSamples(databases, it -> it.behindMillis().stream().mapToDouble(ms -> ms / 1000.0)));
    out.writeGauge(
        "database_readonly",
        "1 if the node is a replica in the option readonly, which may be delayed on purpose.",
        memberSamples(databases, it -> DoubleStream.of(it.readOnly() ? 1 : 0)));
  }

  private static Stream<Sample> roleSamples(DatabaseStatus database) {
    List<Sample> samples = new ArrayList<>();
    for (DatabaseStatus.Member member : database.members()) {
      for (DatabaseStatus.Role role : DatabaseStatus.Role.values()) {
        String[] labels = {
          "database", database.name(), "node", member.node(), "role", OpenEnum.textOf(role)
        };
        samples.add(Sample.of(member.role().is(role), labels));
      }
    }
    return samples.stream();
  }

  /** The stream of a member is empty if its value is unknown. */
  private static Stream<Sample> memberSamples(
      List<DatabaseStatus> databases, Function<DatabaseStatus.Member, DoubleStream> value) {
    List<Sample> samples = new ArrayList<>();
    for (DatabaseStatus database : databases) {
      for (DatabaseStatus.Member member : database.members()) {
        String[] labels = {"database", database.name(), "node", member.node()};
        value.apply(member).forEach(it -> samples.add(Sample.of(it, labels)));
      }
    }
    return samples.stream();
  }

  private void writeDatabaseServers(List<DatabaseServer> servers) throws IOException {
    out.writeGauge(
        "database_archive_backlog_files",
        "The WAL files on this node that wait for the archive; absent while that is unknown.",
        servers.stream()
            .flatMap(server ->
                server.unarchivedFiles().stream()
                    .mapToObj(it -> Sample.of((double) it, "database", server.database()))));
    out.writeGauge(
        "database_restart_pending",
        "1 if changed settings need a restart of this node's server; absent while that is unknown.",
        servers.stream()
            .flatMap(server ->
                server.restartPending().stream()
                    .map(it -> Sample.of(it, "database", server.database()))));
  }

  private void writePackets(PublicStatus status) throws IOException {
    out.writeCounter("packets_sent", "Packets sent.", linkCounterSamples(status, "sent"));
    out.writeCounter(
        "packets_received", "Packets received.", linkCounterSamples(status, "received"));
    out.writeCounter(
        "packets_dropped",
        "Packets not sent because the link was closed or too slow.",
        linkCounterSamples(status, "dropped"));
    out.writeCounter(
        "link_errors",
        "Packets that the kernel refused to send.",
        linkCounterSamples(status, "send_errors"));
    out.writeCounter(
        "packets_refused",
        "Received packets that were discarded.",
        Stream.of(Counter.values()).map(reason -> refusedPacketsSample(status, reason.label())));
  }

  private static Stream<Sample> linkCounterSamples(PublicStatus status, String counter) {
    return status.links().stream()
        .map(it ->
            Sample.of(it.values().getOrDefault(counter, 0L).doubleValue(), "link", it.link()));
  }

  private static Sample refusedPacketsSample(PublicStatus status, String reason) {
    return Sample.of(status.refused().getOrDefault(reason, 0L).doubleValue(), "reason", reason);
  }

  /** The answer is absent while the load balancer's thread is stalled. */
  void writeDirector(Optional<List<VirtualService>> answer) throws IOException {
    List<VirtualService> services = answer.orElse(List.of());
    if (answer.isPresent() && services.isEmpty()) {
      return;
    }
    out.writeGauge(
        "director_up", "1 if the load balancer answers.", Stream.of(Sample.of(answer.isPresent())));
    out.writeGauge(
        "director_service_up",
        "1 if a real server is available for the virtual service.",
        services.stream().map(it -> Sample.of(it.up(), "virtual", it.address())));
    out.writeGauge(
        "director_server_up",
        "1 if the health check of the real server passes.",
        services.stream().flatMap(it -> realServerSamples(it, server -> server.isUp() ? 1 : 0)));
    out.writeGauge(
        "director_server_weight",
        "The effective weight of the real server.",
        services.stream().flatMap(it -> realServerSamples(it, RealServer::weight)));
  }

  private static Stream<Sample> realServerSamples(
      VirtualService service, ToDoubleFunction<RealServer> value) {
    return service.servers().stream()
        .map(it ->
            Sample.of(
                value.applyAsDouble(it), "server", it.address(), "virtual", service.address()));
  }
}
