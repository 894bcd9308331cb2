package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.sim.RunFeature;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Random;

/**
 * Makes ping nodes unreachable from single machines, in the runs that have them. After healing,
 * verifies that groups follow connectivity in a pair, and stay in place in a larger cluster.
 */
public final class PingChaos {
  private final World world;
  private final Random random;
  private boolean healed;

  public PingChaos(World world, RunSpec spec) {
    this.world = world;
    this.random = new Random(spec.seed() * 31 + 5);
    if (spec.has(RunFeature.PING_NODES)) {
      world.setPingNodes(random.nextBoolean() ? new String[] {"router"} : twoPingNodes());
    }
  }

  private static String[] twoPingNodes() {
    return new String[] {"router", "isp"};
  }

  private boolean isEnabled() {
    return !world.pings().names().isEmpty();
  }

  /** The mean time between two faults; 0 means never. */
  public long mean() {
    return isEnabled() ? deadtime() * (1 + random.nextInt(8)) : 0;
  }

  private long deadtime() {
    return world.timing().deadtime().toNanos();
  }

  public void unplug() {
    NodeName node = world.pings().names().get(random.nextInt(world.pings().names().size()));
    Machine machine = world.machines().get(random.nextInt(world.machines().size()));
    world.pings().unplug(machine, node);
    world
        .scheduler()
        .schedule(
            (long) (deadtime() * random.nextDouble() * 4),
            () -> {
              if (!healed) {
                world.pings().plug(machine, node);
              }
            });
  }

  public void heal() {
    healed = true;
    world.pings().heal();
  }

  /** Waits until ping nodes have replied, counts are compared, and resulting moves have begun. */
  public void awaitPingComparison() {
    if (isEnabled()) {
      world.scheduler().runUntil(world.now() + deadtime() * 2 + 20 * Time.SECOND);
    }
  }

  /** One machine loses its ping nodes, then the other too, then both have them again. */
  public void verifyPlacement(Runnable awaitLiveness, long bound) {
    if (!isEnabled() || world.failback() == Failback.LEGACY) {
      return;
    }
    Machine disconnected = world.machines().get(random.nextInt(world.machines().size()));
    if (world.clusterSetup().isMultiNode()) {
      awaitExpiryOfFailedStarts(disconnected, awaitLiveness);
      verifyGroupsStay(disconnected);
      return;
    }
    Machine connected = world.other(disconnected);
    world.pings().unplugAll(disconnected);
    long end = world.now() + bound;
    while (!runsAll(connected)) {
      Verifier.require(
          world.now() < end,
          "the groups have not moved to %s, which alone reaches its ping nodes: %s / %s",
          connected.name(),
          disconnected.status(),
          connected.status());
      world.scheduler().runUntil(world.now() + world.timing().keepalive().toNanos());
    }
    // If all groups already ran there, an empty resource set may still have to move.
    awaitPingComparison();
    awaitLiveness.run();
    world.pings().unplugAll(connected);
    awaitPingComparison();
    Verifier.require(runsAll(connected), "groups left %s although both lost", connected.name());
    world.pings().heal();
    awaitPingComparison();
    awaitLiveness.run();
    Verifier.require(
        world.failback() == Failback.ON || runsAll(connected),
        "groups left %s with auto_failback off when both had them again",
        connected.name());
  }

  /** After a failed start, the node's other groups leave too as soon as a peer is healthy. */
  private void awaitExpiryOfFailedStarts(Machine machine, Runnable awaitLiveness) {
    long remembered = HealthReport.FAILED_START_TIMEOUT.toNanos();
    if (machine.scripts().hasFailedSince(Verb.START, world.now() - remembered)) {
      world.scheduler().runUntil(world.now() + remembered);
      awaitLiveness.run();
    }
  }

  private void verifyGroupsStay(Machine disconnected) {
    List<Group> before =
        world.groups().stream().filter(g -> disconnected.scripts().runsAll(g.name())).toList();
    world.pings().unplugAll(disconnected);
    awaitPingComparison();
    for (Group group : before) {
      // A delayed failback may legitimately happen now.
      Machine preferred = world.eligibleOwners(group).getFirst();
      Verifier.require(
          world.others(disconnected).stream()
              .filter(other -> other != preferred)
              .noneMatch(other -> other.scripts().runsAll(group.name())),
          "%s has left %s, which has lost its ping nodes",
          group.name(),
          disconnected.name());
    }
    world.pings().heal();
    awaitPingComparison();
  }

  private boolean runsAll(Machine machine) {
    return world.groups().stream().allMatch(g -> machine.scripts().runsAll(g.name()));
  }
}
