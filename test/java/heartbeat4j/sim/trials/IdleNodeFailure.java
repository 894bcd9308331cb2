package heartbeat4j.sim.trials;

import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.sim.RunFeature;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.SimulatedScripts;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks that no group is affected when a node that runs nothing loses power and comes back. Runs
 * after healing, in some clusters of more than two nodes.
 */
public final class IdleNodeFailure {
  private final World world;
  private final boolean enabled;

  public IdleNodeFailure(World world, RunSpec spec) {
    this.world = world;
    this.enabled = spec.has(RunFeature.PLANNED_MOVE);
  }

  /**
   * Fails when a group stops, starts again or moves.
   *
   * @param start starts the daemon of a machine
   */
  public void verify(Consumer<Machine> start) {
    if (enabled) {
      awaitFailuresForgotten();
    }
    Optional<Machine> idle =
        world.machines().stream().filter(this::runsNothing).reduce((_, last) -> last);
    if (!enabled || idle.isEmpty()) {
      return;
    }
    Map<String, Long> before = starts();

    idle.get().powerCut();
    runForDeadtimes(3);
    requireSame(before, idle.get(), "died");
    start.accept(idle.get());
    runForDeadtimes(2);
    requireSame(before, idle.get(), "came back");
  }

  /** Waits until failed stops and starts expire, which causes a failback whatever else happens. */
  public void awaitFailuresForgotten() {
    if (world.machines().stream().anyMatch(it -> it.scripts().awaitsStopRetry())) {
      world.scheduler().runUntil(world.now() + SimulatedScripts.stopRetryNanos(world));
      runForDeadtimes(3);
    }
    if (world.machines().stream().anyMatch(it -> failedStarts(it) > 0)) {
      world.scheduler().runUntil(world.now() + HealthReport.FAILED_START_TIMEOUT.toNanos());
      runForDeadtimes(3);
    }
  }

  /** How many groups that machine still refuses because they did not start there. */
  public static long failedStarts(Machine machine) {
    return machine.status().stream()
        .flatMap(status -> status.groups().stream())
        .flatMap(group -> group.ownership().stream())
        .filter(Status.Ownership::failedStart)
        .count();
  }

  private boolean runsNothing(Machine machine) {
    return world.groups().stream().noneMatch(it -> machine.scripts().runsAny(it.name()));
  }

  private void runForDeadtimes(int deadtimes) {
    world.scheduler().runUntil(world.now() + deadtimes * world.timing().deadtime().toNanos());
  }

  /** Where each group runs, and when one of its resources was last started there. */
  private Map<String, Long> starts() {
    Map<String, Long> starts = new TreeMap<>();
    for (Group group : world.groups()) {
      for (Machine machine : hostsRunning(group)) {
        starts.put(
            group.name() + " on " + machine.name(),
            world.verifier().startedAt(machine, group.name()));
      }
    }
    return starts;
  }

  private List<Machine> hostsRunning(Group group) {
    return world.machines().stream()
        .filter(machine -> machine.scripts().runsAll(group.name()))
        .toList();
  }

  private void requireSame(Map<String, Long> before, Machine idle, String what) {
    Map<String, Long> now = starts();
    Verifier.require(
        now.equals(before),
        "%s, which ran nothing, %s, and groups were touched: %s, before %s",
        idle.name(),
        what,
        now,
        before);
  }
}
