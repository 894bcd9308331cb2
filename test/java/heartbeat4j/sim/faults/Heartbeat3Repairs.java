package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.checks.Heartbeat3Safety;
import heartbeat4j.sim.heartbeat3.Heartbeat3Node;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Performs the manual repairs that Heartbeat 3 needs, and would need with a Heartbeat 3 peer too.
 */
public final class Heartbeat3Repairs {
  private final World world;
  private final long healedAt;
  private final Consumer<Machine> start;

  public Heartbeat3Repairs(World world, long healedAt, Consumer<Machine> start) {
    this.world = world;
    this.healedAt = healedAt;
    this.start = start;
  }

  public void repair(Machine machine) {
    if (!(machine.program().orElse(null) instanceof Heartbeat3Node node)) {
      return;
    }
    if (node.resources().awaitsEarlierGeneration()) {
      world.trace(machine.name(), "OPERATOR ends the wait for a former life");
      machine.crashDaemon();
      start.accept(machine);
      return;
    }
    Machine other = world.other(machine);
    if (node.isLegacy()) {
      repairLegacyMode(machine, other);
    }
    repairLeftOver(machine, node, other);
    for (Group group : node.resources().failedGroups()) {
      boolean elsewhere = other.scripts().runsAny(group.name()) || claims(other, group);
      if (node.resources().holds(group) && !elsewhere) {
        world.trace(machine.name(), "OPERATOR starts " + group.name());
        machine.scripts().startGroupByHand(group.name());
      }
    }
  }

  /**
   * Heartbeat 3 neither completes nor stops what a killed daemon left running, and does not stop a
   * group that it started after handing it over.
   */
  private void repairLeftOver(Machine machine, Heartbeat3Node node, Machine other) {
    if (world.now() < healedAt + Duration.ofMinutes(3).toNanos()) {
      return;
    }
    for (Group group : world.groups()) {
      GroupName name = group.name();
      boolean left =
          machine.scripts().runsAny(name)
              && (world.verifier().startedAt(machine, name) < machine.startedAt()
                  || Heartbeat3Safety.hasStartedAfterRelease(machine, name));
      boolean there = other.scripts().runsAny(name);
      if (left && there && !node.resources().holds(group)) {
        world.trace(machine.name(), "OPERATOR stops " + name);
        machine.scripts().stopGroupByHand(name);
      } else if (left
          && !there
          && node.resources().holds(group)
          && !machine.scripts().runsAll(name)) {
        world.trace(machine.name(), "OPERATOR starts " + name);
        machine.scripts().startGroupByHand(name);
      }
    }
  }

  /** In legacy mode no node tracks holdings, and a request for a group is never repeated. */
  private void repairLegacyMode(Machine machine, Machine other) {
    for (Group group : world.groups()) {
      boolean here = machine.scripts().runsAny(group.name());
      boolean complete = machine.scripts().runsAll(group.name());
      boolean there = other.scripts().runsAny(group.name());
      boolean preferredHere = group.preferredNode().equals(machine.name());
      if (here && there && world.now() > healedAt + Duration.ofMinutes(3).toNanos()) {
        world.trace(machine.name(), "OPERATOR stops " + group.name());
        machine.scripts().stopGroupByHand(group.name());
      } else if (preferredHere && !complete && !there && other.view().get().settled()) {
        world.trace(machine.name(), "OPERATOR starts " + group.name());
        machine.scripts().startGroupByHand(group.name());
      }
    }
  }

  /** Whether the node claims the group, and so is about to start it or to retry. */
  private static boolean claims(Machine machine, Group group) {
    return machine.status().stream()
        .flatMap(status -> status.groups().stream())
        .anyMatch(view -> view.name().equals(group.name()) && view.claimed());
  }
}
