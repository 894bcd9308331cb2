package heartbeat4j.tools.replica;

import heartbeat4j.tools.agent.NodeSettings.Managed;
import heartbeat4j.tools.cluster.ClusterNode;
import heartbeat4j.tools.cluster.CommandReport.Kind;
import heartbeat4j.tools.cluster.Convergence;
import heartbeat4j.tools.cluster.Coordinator;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Restarts the servers whose settings need that, one at a time and each in its role.
 *
 * <p>The replicas come first: they try the settings, and need a raised limit such as
 * max_connections before the primary has it. They can take a lowered one only after the primary.
 */
record ServerRestarts(Coordinator coordinator, DatabaseGroup group, List<ClusterNode> nodes) {
  /** The maintenance of an interrupted command has expired after this many polls. */
  private static final int POLLS_MAX = 60;

  void requireRunningGroup() {
    for (int polls = 0; !isGroupRunning(); polls++) {
      if (polls == 0) {
        coordinator.print("Waiting until group " + group.name() + " runs outside maintenance");
      } else if (polls == POLLS_MAX) {
        throw NodeException.refusal(
            "the group must run for a restart; see ha status, or omit --restart");
      }
      coordinator.pause();
    }
  }

  private boolean isGroupRunning() {
    String name = group.line().group();
    return coordinator.local().control.status().filter(it -> it.isRunning(name)).isPresent();
  }

  /** Adds the restarts that the servers need to the report, and describes them. */
  List<String> report(Kind kind) {
    List<String> lines = new ArrayList<>();
    for (ClusterNode node : nodes) {
      for (String settings : findPending(node).stream().toList()) {
        coordinator.report.add(node.name, kind, settings);
        lines.add(node.name + ": needs a restart for " + settings);
      }
    }
    return lines;
  }

  void printPending() {
    List<String> lines = report(Kind.RESTART_PENDING);
    if (!lines.isEmpty()) {
      coordinator.print(String.join("\n", lines) + "\nRun ha replica apply with --restart");
    }
  }

  void restartReplicas() {
    awaitProtection();
    for (ClusterNode node : nodes) {
      if (!node.equals(primary())) {
        restartIfPending(node);
      }
    }
  }

  /** Also restarts the replicas that can now take a lower limit, and verifies the result. */
  void restartPrimary(Managed managed) {
    String database = group.database().resource();
    ClusterNode primary = primary();
    restartIfPending(primary);
    for (ClusterNode node : nodes) {
      if (!node.equals(primary)) {
        node.settings.installShared(database, Map.of(), managed);
        restartIfPending(node);
      }
    }
    List<String> left = report(Kind.RESTART_PENDING);
    if (!left.isEmpty()) {
      throw new NodeException(
          String.join("\n", left)
              + "\nthose values are still not in force; check whether an option in pg_ctl.conf"
              + " overrides them, and run the command again");
    }
  }

  private ClusterNode primary() {
    return coordinator.connect(group.requireOwner(coordinator.local()));
  }

  private void restartIfPending(ClusterNode node) {
    Optional<String> pending = findPending(node);
    if (pending.isPresent()) {
      coordinator.print("%s: restarting PostgreSQL for %s".formatted(node.name, pending.get()));
      coordinator.report.add(node.name, Kind.RESTART, pending.get());
      try {
        node.settings.restartServer(group.database().resource(), group.line().group());
      } catch (NodeException e) {
        throw new NodeException(
            e.getMessage()
                + "\nif the files are the cause, correct them now: every server that has them"
                + " may fail at its next start, and a primary then fails over");
      }
      awaitProtection();
    }
  }

  private Optional<String> findPending(ClusterNode node) {
    return node.settings.findPendingRestart(group.database().resource());
  }

  private void awaitProtection() {
    new Convergence(coordinator, nodes)
        .awaitProtectionOf(group.database().resource(), group.line().group());
  }
}
