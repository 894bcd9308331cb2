package heartbeat4j.tools.cluster;

import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.NodeChecks;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Waits until the monitors that a loaded change has touched have passed on their owners. */
final class MonitorWait {
  /** The wait for a monitor fails this long after its grace period. */
  private static final long WAIT_MILLIS_MAX = 60_000;

  /** With a longer interval, the check is run for the command instead of being waited for. */
  private static final long INTERVAL_MILLIS_MAX = 20_000;

  private final Coordinator coordinator;
  private final List<ClusterNode> nodes;

  /** The first description of each owner's restarts; another one shows a further restart. */
  private final Map<List<String>, List<String>> restartsAtFirst = new HashMap<>();

  /** Creates a wait for these nodes, whose daemons must be running. */
  MonitorWait(Coordinator coordinator, List<ClusterNode> nodes) {
    this.coordinator = coordinator;
    this.nodes = nodes;
  }

  /** Throws as soon as one of the monitors has failed. */
  void await(List<NodeChecks.Monitored> monitors) {
    List<NodeChecks.Monitored> pending = new ArrayList<>(monitors);
    for (int polls = 1; !pending.isEmpty(); polls++) {
      coordinator.pause();
      long waitedMillis = polls * Coordinator.POLL_INTERVAL.toMillis();
      Map<ClusterNode, DaemonView> views = new HashMap<>();
      nodes.forEach(it -> views.put(it, statusOf(it)));
      pending.removeIf(it -> isSettled(it, views, waitedMillis));
    }
  }

  private static DaemonView statusOf(ClusterNode node) {
    return node.control
        .status()
        .orElseThrow(() -> node.failure("heartbeat has stopped; see its log"));
  }

  /** Whether the monitor has passed, or runs nowhere because an operator wants that. */
  private boolean isSettled(
      NodeChecks.Monitored monitor, Map<ClusterNode, DaemonView> views, long waitedMillis) {
    boolean overdue = waitedMillis > monitor.graceMillis() + WAIT_MILLIS_MAX;
    for (ClusterNode node : nodes) {
      for (DaemonView.Placed group : views.get(node).groups()) {
        if (!group.name().equals(monitor.group())) {
          continue;
        }
        if (group.state() == GroupStatus.DISABLED || group.state() == GroupStatus.MAINTENANCE) {
          return true;
        }
        if (group.state() == GroupStatus.RUNNING && group.nodes().contains(node.name)) {
          return resultOf(monitor, views.get(node))
              .map(it -> hasPassed(monitor, node, it, waitedMillis, overdue))
              .orElse(true);
        }
      }
    }
    if (overdue) {
      throw new NodeException(
          "%s has not passed, because its group does not run\nthe new files are in effect"
              .formatted(ChangeTrial.describe(monitor)));
    }
    return false;
  }

  /** Empty for a disabled resource of a running group. */
  private static Optional<DaemonView.MonitorResult> resultOf(
      NodeChecks.Monitored monitor, DaemonView view) {
    return view.monitors().stream()
        .filter(
            it -> it.group().equals(monitor.group()) && it.resource().equals(monitor.resource()))
        .findFirst();
  }

  private boolean hasPassed(
      NodeChecks.Monitored monitor,
      ClusterNode owner,
      DaemonView.MonitorResult result,
      long waitedMillis,
      boolean overdue) {
    boolean isNew = result.ageMillis() <= waitedMillis;
    List<String> restarts =
        restartsAtFirst.computeIfAbsent(
            List.of(owner.name, monitor.group()), _ -> result.restarts());
    if (isNew && result.passed()) {
      return true;
    }
    if (overdue || (isNew && result.failing()) || !restarts.containsAll(result.restarts())) {
      throw owner.failure(
          "%s has not passed (%s)\nthe new files are in effect"
              .formatted(ChangeTrial.describe(monitor), result.text()));
    }
    return monitor.intervalMillis() > INTERVAL_MILLIS_MAX
        && result.reportsRunning()
        && (monitor.check().isEmpty() || passesNow(owner, monitor));
  }

  private static boolean passesNow(ClusterNode owner, NodeChecks.Monitored monitor) {
    return owner.checks.tryMonitor(owner.wanted, monitor.group(), monitor.resource()).passed();
  }
}
