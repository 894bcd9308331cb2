package heartbeat4j.sim.faults;

import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A set of machines that stay powered off or partitioned after everything else has healed. They are
 * a minority, so the others must run every group and they none. In a pair or with quorum off they
 * may be more, but are always powered off: behind a partition they would run every group too.
 */
public final class AbsentNodes {
  private final World world;
  private final List<Machine> absentMachines;
  private final boolean dead;
  private boolean absent;

  private AbsentNodes(World world, List<Machine> absentMachines, boolean dead) {
    this.world = world;
    this.absentMachines = List.copyOf(absentMachines);
    this.dead = dead;
  }

  /** Chooses such a set in one run out of three. */
  public static Optional<AbsentNodes> draw(World world, Random random) {
    List<Machine> machines = new ArrayList<>(world.machines());
    Collections.shuffle(machines, random);
    boolean quorum = world.clusterSetup().requiresMajority();
    int most = quorum ? (machines.size() - 1) / 2 : machines.size() - 1;
    List<Machine> absentMachines = machines.subList(0, 1 + random.nextInt(most));
    boolean dead = random.nextBoolean() || !quorum;
    return random.nextInt(3) == 0
        ? Optional.of(new AbsentNodes(world, absentMachines, dead))
        : Optional.empty();
  }

  public List<Machine> present() {
    return world.machines().stream().filter(machine -> !absentMachines.contains(machine)).toList();
  }

  /** These must not be started before they come back. */
  public List<Machine> withoutPower() {
    return dead ? absentMachines : List.of();
  }

  public boolean areAbsent() {
    return absent;
  }

  public void leave() {
    absent = true;
    String who = absentMachines.stream().map(Machine::name).toList().toString();
    world.trace(dead ? "power" : "network", "LEFT OUT " + who);
    if (dead) {
      absentMachines.forEach(Machine::powerCut);
    } else {
      Cuts.partition(world, absentMachines, present());
    }
  }

  public void comeBack(Consumer<Machine> start) {
    absent = false;
    world.trace("world", "ALL ARE BACK");
    world.network().heal();
    absentMachines.forEach(start);
  }
}
