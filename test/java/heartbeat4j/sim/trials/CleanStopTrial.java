package heartbeat4j.sim.trials;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.sim.checks.MajoritySafety;
import heartbeat4j.sim.checks.RecoveryCheck;
import heartbeat4j.sim.faults.Chaos;
import heartbeat4j.sim.faults.Cuts;
import heartbeat4j.sim.faults.OneWayFailure;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.SimulatedFences;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Tests the promise of the verdict OK by trying it. A lasting fault damages the cluster's
 * protection; if any node still reports OK, every group must survive the shutdown of any one node.
 */
public final class CleanStopTrial {
  /** A fault that lasts until it is healed, and need not stop a group by itself. */
  record LatentFault(String description, Runnable injection) {}

  private final World world;

  public CleanStopTrial(World world) {
    this.world = world;
  }

  /** Tries one fault and one node, and then repairs both. */
  public void runAndHeal(long seed, Chaos chaos) {
    Random random = new Random(seed * 0x9E3779B97F4A7C15L + 89);
    List<LatentFault> faults = faults();
    Machine stopping = world.machines().get(random.nextInt(world.machines().size()));
    if (isOkDespite(faults.get(random.nextInt(faults.size())))) {
      chaos.keepOff(List.of(stopping));
      requireServiceWithout(stopping);
      chaos.keepOff(List.of());
    }
    heal();
    world.machines().forEach(chaos::start);
  }

  /** The faults that apply to this cluster; the first one changes nothing. */
  List<LatentFault> faults() {
    List<LatentFault> faults = new ArrayList<>();
    faults.add(new LatentFault("none", () -> {}));
    world
        .fences()
        .ifPresent(it ->
            faults.add(new LatentFault("fencing fails", () -> it.makeUnreachable(Long.MAX_VALUE))));
    for (Machine machine : world.machines()) {
      faults.addAll(tiebreakerFaults(machine));
      if (Row.of(world) == Row.WATCHDOG) {
        faults.add(
            new LatentFault(
                "the watchdog of %s fails".formatted(machine.name()),
                () -> machine.watchdog().failWhileArmed(/* stillResets= */ false)));
      }
      if (world.clusterSetup().isMultiNode() && world.clusterSetup().quorum()) {
        world.others(machine).forEach(peer -> faults.addAll(linkFaults(machine, peer)));
      }
    }
    return faults;
  }

  private List<LatentFault> tiebreakerFaults(Machine machine) {
    List<LatentFault> faults = new ArrayList<>();
    List<NodeName> addresses = world.tiebreaker().addresses();
    for (int count = 1; count <= addresses.size(); count++) {
      List<NodeName> lost = addresses.subList(0, count);
      faults.add(
          new LatentFault(
              "%s cannot reach %s".formatted(machine.name(), lost),
              () -> lost.forEach(it -> world.pings().unplug(machine, it))));
    }
    return faults;
  }

  private List<LatentFault> linkFaults(Machine machine, Machine peer) {
    List<Machine> rest = world.others(machine).stream().filter(it -> it != peer).toList();
    String path = machine.name() + " to " + peer.name();
    return List.of(
        new LatentFault("no packets from " + path, () -> Cuts.cutOneWay(world, machine, peer)),
        new LatentFault("late packets from " + path, () -> delayBeyondVotes(machine, peer)),
        new LatentFault(
            "%s reaches only %s".formatted(machine.name(), peer.name()),
            () -> Cuts.partition(world, List.of(machine), rest)));
  }

  /** The heartbeats keep arriving, but the votes that they renew have expired by then. */
  private void delayBeyondVotes(Machine from, Machine to) {
    long delay = MajoritySafety.voteTimeout(world.timing()) / 2;
    for (int link = 0; link < world.linkCount(); link++) {
      world.network().lag(from.index(), to.index(), link, delay, Long.MAX_VALUE);
    }
  }

  /** Injects the fault, and returns whether any node reports OK once it can have been noticed. */
  boolean isOkDespite(LatentFault fault) {
    world.trace("world", "LATENT FAULT: " + fault.description());
    fault.injection().run();
    world.scheduler().runUntil(world.now() + RecoveryCheck.boundWithoutFencing(world));
    return world.verifier().verdicts().isOkOnAnyNode();
  }

  /** Shuts the node down, and fails if a group is then down for longer than the liveness bound. */
  public void requireServiceWithout(Machine stopping) {
    world.trace(stopping.name(), "OPERATOR shuts it down, because a node reports OK");
    stopping.shutdown();
    OneWayFailure.requireService(world, "after OK and a clean stop of " + stopping.name());
  }

  private void heal() {
    world.trace("world", "HEALED");
    world.network().heal();
    world.fences().ifPresent(SimulatedFences::heal);
    for (Machine machine : world.machines()) {
      machine.watchdog().repair();
      world.tiebreaker().addresses().forEach(it -> world.pings().plug(machine, it));
    }
  }
}
