package heartbeat4j.sim.trials;

import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.sim.RunFeature;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Checks an operator's move in a healed cluster of more than two nodes: the group must go to the
 * target, stay for the requested time, and then fail back.
 */
public final class PlannedMove {
  private static final int STAY_SECONDS_MIN = 30;

  private final World world;
  private final Random random;
  private final boolean enabled;

  public PlannedMove(World world, RunSpec spec) {
    this.world = world;
    this.random = new Random(spec.seed() * 31 + 11);
    this.enabled = spec.has(RunFeature.PLANNED_MOVE);
  }

  /**
   * Moves a random group, and fails if it does not follow.
   *
   * @param bound the time allowed for each move, in nanoseconds
   */
  public void verify(long bound) {
    if (!enabled) {
      return;
    }
    Group group = any(world.groups());
    List<Machine> order = world.eligibleOwners(group);
    Machine to = any(order.stream().filter(machine -> !runsOnlyOn(machine, group)).toList());
    Duration stay = random.nextBoolean() ? Duration.ZERO : Duration.ofSeconds(drawStaySeconds());
    long end = world.now() + bound;
    while (!runsOnlyOn(to, group)) {
      requireInTime(end, group, "was ordered to " + to.name());
      // The command is repeated: it is refused while the target has a recent failed start.
      any(world.machines())
          .submitCommand(new Event.OperatorCommand.Move(group.name(), to.name(), stay, ""));
      run(world.timing().keepalive().toNanos());
    }
    if (stay.isZero()) {
      run(2 * world.timing().deadtime().toNanos());
      Verifier.require(runsOnlyOn(to, group), "%s left %s", group.name(), to.name());
      return;
    }
    long over = world.now() + stay.toNanos() + bound;
    while (order.stream().noneMatch(it -> runsOnlyOn(it, group) && hasFailedBack(it, to, order))) {
      requireInTime(over, group, "may stay on %s no longer".formatted(to.name()));
      run(world.timing().keepalive().toNanos());
    }
  }

  private int drawStaySeconds() {
    return STAY_SECONDS_MIN + random.nextInt(STAY_SECONDS_MIN);
  }

  /**
   * Whether the group has failed back. It skips a node with a recent failed start, and with
   * auto_failback off it then stays on the next best one.
   */
  private boolean hasFailedBack(Machine owner, Machine before, List<Machine> order) {
    boolean better = order.indexOf(owner) < order.indexOf(before);
    return owner == order.getFirst() || (better && world.failback() == Failback.OFF);
  }

  private void run(long nanos) {
    world.scheduler().runUntil(world.now() + nanos);
  }

  private void requireInTime(long end, Group group, String reason) {
    Verifier.require(
        world.now() < end,
        "%s %s: %s",
        group.name(),
        reason,
        world.machines().stream().map(Machine::view).toList());
  }

  private boolean runsOnlyOn(Machine machine, Group group) {
    return machine.scripts().runsAll(group.name())
        && world.others(machine).stream().noneMatch(other -> other.scripts().runsAny(group.name()));
  }

  private <T> T any(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }
}
