package heartbeat4j.tools.agent;

import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.GroupSummary;
import heartbeat4j.protocol.model.status.HealthCheckStatus;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusDocument.ResourceView;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The part of a daemon's status that a cluster-wide command waits for.
 *
 * @param silentMillis for each active peer, the time since its last heartbeat
 * @param differences how the nodes or the resources differ from the loaded files
 * @param outdated whether this node knows that it has missed a change
 * @param busy whether a group is starting or stopping
 * @param problems all problems of {@code ha status}, each with its remedy
 * @param monitors the monitored resources
 * @param maintenance whether the cluster, a node or a group is in maintenance
 */
public record DaemonView(
    List<String> members,
    Map<String, Long> silentMillis,
    Optional<StatusDocument.Keys> keys,
    List<Placed> groups,
    List<String> differences,
    boolean outdated,
    boolean busy,
    List<String> problems,
    List<MonitorResult> monitors,
    boolean maintenance,
    List<Database> databases) {
  private static final Set<Code> REPLICATION_PROBLEMS =
      Set.of(
          Code.NO_SYNCHRONOUS_REPLICA,
          Code.REPLICA_NOT_STREAMING,
          Code.REPLICA_NEEDS_COPY,
          Code.DATA_RESTORED,
          Code.RECORD_INCOMPLETE,
          Code.COMMITS_WAITING);

  /**
   * A replicated database.
   *
   * @param healthy a failover would lose no commit, and all replicas stream
   * @param recordProblems the reports of an incomplete record, each with its remedy
   */
  public record Database(String name, boolean healthy, List<String> recordProblems) {}

  /** A group, its state in the cluster, and the nodes on which it has that state. */
  public record Placed(String name, GroupStatus state, List<String> nodes) {}

  /**
   * The last regular check of a resource on this node.
   *
   * @param failing it has failed often enough to count
   * @param reportsRunning the last call, which may be more recent, has found nothing wrong
   * @param ageMillis the greatest value if there is no result
   * @param restarts describes the restarts of its group's resources
   */
  public record MonitorResult(
      String group,
      String resource,
      boolean passed,
      boolean failing,
      boolean reportsRunning,
      long ageMillis,
      String text,
      List<String> restarts) {}

  public boolean isHealthy(String database) {
    return databases.stream().anyMatch(it -> it.name().equals(database) && it.healthy());
  }

  public boolean isRunning(String group) {
    return groups.stream()
        .anyMatch(it -> it.name().equals(group) && it.state() == GroupStatus.RUNNING);
  }

  public static DaemonView of(StatusDocument status) {
    List<StatusDocument.Node> members =
        status.nodes().stream().filter(it -> !it.isPingNode()).toList();
    Map<String, Long> silent = new TreeMap<>();
    members.stream()
        .filter(it -> !it.self() && it.state().is(NodeStatus.ACTIVE))
        .forEach(it -> it.silentMillis().ifPresent(millis -> silent.put(it.name(), millis)));
    List<Placed> groups = status.groups().stream().map(DaemonView::toPlaced).toList();
    List<String> differences =
        Stream.concat(
                status.condition().memberObstacles().stream().map(MemberObstacle::text),
                Stream.of(Finding.Kind.CONFIGURATION_DIFFERS, Finding.Kind.RELOAD_INCOMPLETE)
                    .flatMap(it -> status.findings(it).stream())
                    .map(Finding::text))
            .toList();
    boolean busy =
        !status.findings(Finding.Kind.TRANSITION).isEmpty()
            || groups.stream()
                .anyMatch(
                    it -> it.state() == GroupStatus.STARTING || it.state() == GroupStatus.STOPPING);
    return new DaemonView(
        members.stream().map(StatusDocument.Node::name).toList(),
        silent,
        status.keys(),
        groups,
        differences,
        status.findings(Finding.Kind.NODE_OUTDATED).stream()
            .anyMatch(it -> it.subject().equals(status.self())),
        busy,
        describeProblems(status),
        status.groups().stream().flatMap(it -> monitorResults(status, it)).toList(),
        status.admin().settings().stream().anyMatch(it -> it.kind().is(SettingKind.MAINTENANCE)),
        status.databases().stream().map(it -> toDatabase(status, it)).toList());
  }

  private static Database toDatabase(StatusDocument status, DatabaseStatus database) {
    List<StatusProblem> problems =
        status.problems().stream()
            .filter(it ->
                REPLICATION_PROBLEMS.contains(it.code()) && it.subject().equals(database.group()))
            .toList();
    return new Database(
        database.name(),
        database.synchronous() && problems.isEmpty(),
        problems.stream()
            .filter(it -> it.code() == Code.RECORD_INCOMPLETE)
            .map(DaemonView::describe)
            .toList());
  }

  private static String describe(StatusProblem problem) {
    return problem.text() + "; next: " + problem.nextStep();
  }

  private static List<String> describeProblems(StatusDocument status) {
    List<String> texts = new ArrayList<>();
    status.problems().forEach(it -> texts.add(describe(it)));
    status.findings(Finding.Kind.UNANSWERED).forEach(it -> texts.add(it.text()));
    if (!status.settled()) {
      texts.add("in transition: " + status.phase());
    }
    return texts;
  }

  private static Stream<MonitorResult> monitorResults(StatusDocument status, GroupView group) {
    List<String> restarts =
        status.findings(Finding.Kind.RESTARTED).stream()
            .filter(it -> it.subject().equals(group.name()))
            .map(Finding::text)
            .toList();
    return group.resources().stream()
        .flatMap(resource ->
            status.checks().stream()
                .filter(it -> it.isMonitorOf(group.name(), resource.text()))
                .max(Comparator.comparingInt(it -> it.name().length()))
                .stream()
                .map(it -> toResult(group.name(), resource, it, restarts)));
  }

  /** A restart sets the state to passing, and keeps the failed result until the next check. */
  private static MonitorResult toResult(
      String group, ResourceView resource, HealthCheckStatus check, List<String> restarts) {
    long age = check.resultAgeMillis().orElse(Long.MAX_VALUE);
    boolean afterRestart = restarts.isEmpty() || age < check.sinceMillis().orElse(0);
    boolean running = resource.lastRun().equals(ResourceStatus.RUNNING.text());
    return new MonitorResult(
        group,
        resource.text(),
        check.state() == HealthCheckStatus.State.PASSING
            && check.streak() == 0
            && running
            && afterRestart,
        check.isFailing(),
        running,
        age,
        check.describeLastResult(),
        restarts);
  }

  private static Placed toPlaced(StatusDocument.GroupView group) {
    GroupStatus state = group.cluster().state().constant().orElse(GroupStatus.UNKNOWN);
    if (awaitsCheck(group)) {
      // The commands evaluate the monitors themselves, so that they can change a failing one.
      state = GroupStatus.RUNNING;
    } else if (state == GroupStatus.RUNNING && group.cluster().owners().isEmpty()) {
      state = GroupStatus.UNKNOWN;
    }
    return new Placed(group.name(), state, group.cluster().nodes());
  }

  /**
   * Whether its start scripts have succeeded, and only a check keeps it from counting as started.
   */
  private static boolean awaitsCheck(GroupView group) {
    GroupSummary cluster = group.cluster();
    return (cluster.state().is(GroupStatus.STARTING) || cluster.state().is(GroupStatus.FAILING))
        && cluster.running().equals(cluster.nodes())
        && !group.state().is(GroupStatus.STARTING);
  }
}
