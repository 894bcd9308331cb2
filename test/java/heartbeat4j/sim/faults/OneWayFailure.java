package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.sim.checks.Exemption;
import heartbeat4j.sim.checks.RecoveryCheck;
import heartbeat4j.sim.checks.TiedLines;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.SimulatedFences;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/** A permanent one-way link failure, and the liveness bound that holds under it. */
public final class OneWayFailure {
  private OneWayFailure() {}

  /** One node stops receiving or stops being received, on the path to one peer or to all. */
  public static void cut(World world, Random random) {
    Machine victim = world.machines().get(random.nextInt(world.machines().size()));
    List<Machine> others = world.others(victim);
    boolean inbound = random.nextBoolean();
    for (Machine peer :
        random.nextInt(3) > 0 ? others : List.of(others.get(random.nextInt(others.size())))) {
      Machine from = inbound ? peer : victim;
      Machine to = inbound ? victim : peer;
      world.trace("network", "CUT %s to %s permanently".formatted(from.name(), to.name()));
      Cuts.cutOneWay(world, from, to);
    }
  }

  /** Runs for twice the bound, and fails if a group is down for longer than the bound in total. */
  public static void requireService(World world) {
    requireService(
        world,
        "under a one-way cut",
        group ->
            world.verifier().excuse(Exemption.UNFENCED_STORAGE, mayAwaitStorage(world, group)));
  }

  /** Only a cut between two nodes that may run the group can hold back its storage. */
  private static boolean mayAwaitStorage(World world, Group group) {
    List<Integer> owners = world.eligibleOwners(group).stream().map(Machine::index).toList();
    return !Row.SAFE.contains(Row.of(world))
        && owners.stream()
            .anyMatch(from ->
                owners.stream()
                    .anyMatch(to -> !to.equals(from) && !world.network().reaches(from, to)))
        && TiedLines.movingTogether(world, group).stream()
            .flatMap(it -> it.resources().stream())
            .anyMatch(ResourceSlot::isExclusiveStorage);
  }

  /** The same after another event, which the message of a failure names. */
  public static void requireService(World world, String circumstance) {
    requireService(world, circumstance, _ -> false);
  }

  private static void requireService(World world, String circumstance, Predicate<Group> mayWait) {
    long bound = bound(world);
    long step = world.timing().keepalive().toNanos();
    long[] down = new long[world.groups().size()];
    for (long passed = 0; passed < 2 * bound; passed += step) {
      world.scheduler().runUntil(world.now() + step);
      for (int i = 0; i < down.length; i++) {
        Group group = world.groups().get(i);
        if (world.machines().stream().noneMatch(it -> it.scripts().runsAll(group.name()))) {
          down[i] += step;
        }
        Verifier.require(
            down[i] <= bound || mayWait.test(group),
            "row %s: %s is down for more than %s s %s, at %s s",
            Row.of(world),
            group.name(),
            Time.text(bound),
            circumstance,
            Time.text(world.now()));
      }
    }
  }

  private static long bound(World world) {
    return RecoveryCheck.boundWithoutFencing(world)
        + world.fences().map(SimulatedFences::durationNanosMax).orElse(0L);
  }
}
