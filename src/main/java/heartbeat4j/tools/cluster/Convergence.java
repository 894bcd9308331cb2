package heartbeat4j.tools.cluster;

import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.NodeChecks;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Waits until the daemons show that a change has taken effect. */
public final class Convergence {
  /** The wait fails after a minute in which no group was starting or stopping. */
  private static final int IDLE_POLLS_MAX = 120;

  /** It also fails after half an hour. */
  private static final int POLLS_MAX = 3600;

  /** A daemon acts on a reload only after an exchange of heartbeats, so one poll proves little. */
  private static final int STABLE_POLLS = 4;

  /** A warning may outlast the change by a few heartbeats; after this time, it is printed. */
  private static final int WARNING_POLLS_MAX = 20;

  private final Coordinator coordinator;
  private final List<ClusterNode> nodes;

  /** The groups that did not run before the change, for which a takeover does not wait. */
  private final Set<String> excused = new HashSet<>();

  /** Creates a wait for these nodes, whose daemons must be running. */
  public Convergence(Coordinator coordinator, List<ClusterNode> nodes) {
    this.coordinator = coordinator;
    this.nodes = nodes;
  }

  Convergence exceptGroupsThatDidNotRun() {
    List<DaemonView.Placed> before =
        nodes.stream()
            .flatMap(it -> it.daemon.stream())
            .flatMap(it -> it.groups().stream())
            .toList();
    before.forEach(it -> excused.add(it.name()));
    before.stream()
        .filter(it -> it.state() == GroupStatus.RUNNING)
        .forEach(it -> excused.remove(it.name()));
    return this;
  }

  /** Waits until the nodes exchange heartbeats, agree and run the groups; prints the status. */
  void awaitAgreement() {
    awaitAgreementAndPassOf(List.of());
  }

  /** As {@link #awaitAgreement}, and these monitors must pass too. */
  void awaitAgreementAndPassOf(List<NodeChecks.Monitored> monitors) {
    awaitRunningGroups();
    new MonitorWait(coordinator, nodes).await(monitors);
    printStatus();
  }

  /** As {@link #awaitAgreement}, and the replication records must have the new members too. */
  void awaitNewMembers() {
    awaitRunningGroups();
    new ReplicatedDatabases(coordinator, nodes).awaitRecords();
    printStatus();
  }

  public void awaitRunningGroups() {
    coordinator.print("Waiting until the nodes agree and the groups run");
    requireContactWithStartedNodes();
    await(
        STABLE_POLLS,
        (node, view, waited) ->
            Stream.of(
                    silentPeers(node, view, waited),
                    view.differences().stream(),
                    waitingGroups(view))
                .flatMap(it -> it),
        "the new files are in effect; correct the cause, and run the command again");
  }

  /** Waits until the groups run and a failover would lose no commit; prints the status. */
  public void awaitReplicationOf(String database) {
    coordinator.print("Waiting until a failover would lose no commit");
    await(
        STABLE_POLLS,
        (_, view, _) ->
            view.isHealthy(database)
                ? view.differences().stream()
                : Stream.of(database + " is not fully replicated yet"),
        "the setup is complete, and the cluster keeps trying; ha replica shows the progress");
    printStatus();
  }

  /** Waits until the group runs outside maintenance, and all its replicas stream. */
  public void awaitProtectionOf(String database, String group) {
    await(
        STABLE_POLLS,
        (_, view, _) ->
            (view.isHealthy(database) && view.isRunning(group))
                ? Stream.empty()
                : Stream.of("the group must run, and all replicas must stream"),
        "no further server is restarted");
  }

  private void printStatus() {
    // The status calls its own host "this node".
    ClusterNode shown =
        nodes.stream()
            .filter(it -> it.name.equals(coordinator.localName()))
            .findFirst()
            .orElse(nodes.getFirst());
    for (int polls = 0; polls < WARNING_POLLS_MAX && reportsProblems(shown); polls++) {
      coordinator.pause();
    }
    coordinator.print("\n" + shown.ha("status").text());
  }

  /** A daemon that this command has started must not stay running without its peers. */
  private void requireContactWithStartedNodes() {
    List<ClusterNode> started = nodes.stream().filter(it -> it.daemon.isEmpty()).toList();
    if (started.isEmpty()) {
      return;
    }
    List<String> report =
        new ArrayList<>(
            poll(
                1,
                (node, view, waited) ->
                    silentAmong(started.contains(node) ? nodes : started, node, view, waited)));
    if (report.isEmpty()) {
      return;
    }
    for (ClusterNode node : started) {
      try {
        node.control.disableAndStop();
        report.add(node.name + ": stopped and disabled heartbeat; it is still a member");
      } catch (NodeException e) {
        report.add(e.getMessage() + "; stop heartbeat there");
      }
    }
    report.add(
        "check that the firewall of each node allows heartbeats (by default, UDP port 694)"
            + " from all others, and run the command again");
    throw new NodeException(String.join("\n", report));
  }

  private static boolean reportsProblems(ClusterNode node) {
    return node.control.status().filter(it -> !it.problems().isEmpty()).isPresent();
  }

  /** Waits until each node has accepted a packet that its peers sent after this call. */
  void awaitHeartbeats() {
    await(1, this::silentPeers, "correct the cause, and run the command again");
  }

  /** Waits until the groups of a stopped or dead node run elsewhere. */
  void awaitTakeoverFrom(String departed) {
    await(
        STABLE_POLLS,
        (_, view, _) ->
            Stream.concat(
                view.groups().stream()
                    .filter(it -> it.nodes().contains(departed))
                    .map(it -> "group %s may still run on %s".formatted(it.name(), departed)),
                waitingGroups(view)),
        departed
            + " is still a member and has its files; start heartbeat there, or"
            + " correct the cause and run the command again");
  }

  private interface Goal {
    Stream<String> obstacles(ClusterNode node, DaemonView view, long waitedMillis);
  }

  private void await(int stablePolls, Goal goal, String advice) {
    List<String> report = poll(stablePolls, goal);
    if (!report.isEmpty()) {
      throw new NodeException(String.join("\n", report) + "\n" + advice);
    }
  }

  /** Returns the obstacles that remain at the timeout, or nothing once the goal is reached. */
  private List<String> poll(int stablePolls, Goal goal) {
    int stable = 0;
    int idle = 0;
    for (int polls = 1; stable < stablePolls; polls++) {
      coordinator.pause();
      long waited = polls * Coordinator.POLL_INTERVAL.toMillis();
      List<String> report = new ArrayList<>();
      boolean busy = false;
      for (ClusterNode node : nodes) {
        DaemonView view =
            node.control
                .status()
                .orElseThrow(() -> node.failure("heartbeat has stopped; see its log"));
        busy |= view.busy();
        List<String> obstacles = goal.obstacles(node, view, waited).toList();
        if (!obstacles.isEmpty()) {
          Stream.concat(obstacles.stream(), view.problems().stream())
              .forEach(it -> report.add(node.name + ": " + it));
        }
      }
      stable = report.isEmpty() ? stable + 1 : 0;
      idle += busy ? 0 : 1;
      if (stable == 0 && (idle > IDLE_POLLS_MAX || polls > POLLS_MAX)) {
        return List.copyOf(report);
      }
    }
    return List.of();
  }

  private Stream<String> silentPeers(ClusterNode node, DaemonView view, long waitedMillis) {
    return silentAmong(nodes, node, view, waitedMillis);
  }

  private static Stream<String> silentAmong(
      List<ClusterNode> peers, ClusterNode node, DaemonView view, long waitedMillis) {
    return peers.stream()
        .filter(it -> !it.equals(node))
        .filter(it -> view.silentMillis().getOrDefault(it.name, Long.MAX_VALUE) > waitedMillis)
        .map(it -> "no heartbeats from " + it.name);
  }

  private Stream<String> waitingGroups(DaemonView view) {
    return Stream.concat(
        view.groups().stream()
            .filter(it -> !excused.contains(it.name()))
            .filter(it ->
                !Set.of(GroupStatus.RUNNING, GroupStatus.DISABLED, GroupStatus.MAINTENANCE)
                    .contains(it.state()))
            .map(it -> "group %s is %s".formatted(it.name(), OpenEnum.textOf(it.state()))),
        view.busy() ? Stream.of("a group is starting or stopping") : Stream.empty());
  }
}
