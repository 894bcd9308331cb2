package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.LEGACY_FAILBACK_KEEPS_ADDRESSES;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.SimulatedLeases;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.function.ToLongBiFunction;

/**
 * Checks that a node gives up a virtual IP when its interface is down and it receives no
 * heartbeats. Another node will have the address by the time the link is back.
 */
final class DeadInterfaceSafety {
  private final World world;
  private final ActivityHistory history;
  private final ToLongBiFunction<Machine, Machine> silence;

  /**
   * Creates the check for one simulated cluster.
   *
   * @param silence how long the first machine has received no heartbeat from the second
   */
  DeadInterfaceSafety(
      World world, ActivityHistory history, ToLongBiFunction<Machine, Machine> silence) {
    this.world = world;
    this.history = history;
    this.silence = silence;
  }

  /** Called once in every keepalive. */
  void audit(Machine machine) {
    boolean isHeartbeat4j = world.kind(machine.index()) == NodeProgram.Kind.HEARTBEAT4J;
    boolean legacyProtocol =
        world.mayUseHeartbeat3Protocol()
            && world.clusterSetup().failbacks().contains(Failback.LEGACY);
    if (!isHeartbeat4j || !machine.isResponsive()) {
      return;
    }
    long limit = world.timing().deadtime().toNanos() + world.checks().reactionNanosMax();
    long from = world.now() - limit;
    boolean alone =
        world.others(machine).stream()
            .allMatch(other -> silence.applyAsLong(machine, other) > limit);
    if (!alone || history.wasUnresponsive(machine, from, world.now())) {
      return;
    }
    for (Group group : world.groups()) {
      GroupName name = group.name();
      boolean dead = world.checks().interfaceDownNanos(machine, name) > limit;
      // No script is aborted for a dead interface, and a group may queue behind another's.
      boolean stops =
          history.isReleasing(machine, group, from)
              || history.sharedScriptRan(machine, group, from);
      require(
          !dead
              || stops
              || !SimulatedLeases.isAddress(group, 0)
              || !machine.scripts().runs(name, 0)
              || world.verifier().excuse(LEGACY_FAILBACK_KEEPS_ADDRESSES, legacyProtocol)
              || world.verifier().excuseUnreliableStatus(name),
          "%s keeps the address of %s at %s s, on a dead interface and alone for %s s",
          machine.name(),
          name,
          Time.text(world.now()),
          Time.text(limit));
    }
  }
}
