package heartbeat4j.sim.faults;

import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Creates network partitions between machines, as failing cables, switches and filters do. */
public final class Cuts {
  private static final int KINDS = 6;

  private final World world;
  private final Random random;

  public Cuts(World world, Random random) {
    this.world = world;
    this.random = random;
  }

  /** Creates a partition of a random shape, on one link or on all. */
  void cut(long until) {
    List<Machine> machines = new ArrayList<>(world.machines());
    Collections.shuffle(machines, random);
    Machine first = machines.getFirst();
    boolean allLinks = random.nextInt(3) > 0;
    boolean oneWay = random.nextDouble() < world.faults().oneWay();
    String kind =
        switch (random.nextInt(KINDS)) {
          case 0 -> cutBetween(first, machines.get(1), oneWay, allLinks, until);
          case 1 -> isolate(first, allLinks, until);
          case 2 -> split(machines, oneWay, allLinks, until);
          case 3 -> cutInbound(first, allLinks, until);
          case 4 -> cutOutbound(first, allLinks, until);
          default -> cutPartially(machines, allLinks, until);
        };
    world.trace(
        "network",
        "CUT %s on %s until %s".formatted(kind, allLinks ? "all links" : "one", Time.text(until)));
  }

  private String cutBetween(Machine a, Machine b, boolean oneWay, boolean allLinks, long until) {
    cutPath(a, b, allLinks, until);
    if (!oneWay) {
      cutPath(b, a, allLinks, until);
    }
    return "%s %s %s".formatted(a.name(), oneWay ? "to" : "and", b.name());
  }

  /** Cuts the machine off from all others, on all links. */
  public void isolate(Machine machine, long until) {
    String kind = isolate(machine, true, until);
    world.trace("network", "CUT %s until %s".formatted(kind, Time.text(until)));
  }

  private String isolate(Machine machine, boolean allLinks, long until) {
    cutInbound(machine, allLinks, until);
    cutOutbound(machine, allLinks, until);
    return machine.name() + " from all";
  }

  private String cutInbound(Machine machine, boolean allLinks, long until) {
    world.others(machine).forEach(other -> cutPath(other, machine, allLinks, until));
    return "all to " + machine.name();
  }

  private String cutOutbound(Machine machine, boolean allLinks, long until) {
    world.others(machine).forEach(other -> cutPath(machine, other, allLinks, until));
    return machine.name() + " to all";
  }

  private String split(List<Machine> machines, boolean oneWay, boolean allLinks, long until) {
    int size = 1 + random.nextInt(machines.size() - 1);
    List<Machine> some = machines.subList(0, size);
    for (Machine from : some) {
      for (Machine to : machines.subList(size, machines.size())) {
        cutBetween(from, to, oneWay, allLinks, until);
      }
    }
    return (oneWay ? "one way from the rest: " : "from the rest: ") + names(some);
  }

  /** Cuts the first machine off from the second and from the middle one; other paths stay up. */
  private String cutPartially(List<Machine> machines, boolean allLinks, long until) {
    cutBetween(machines.get(0), machines.get(1), false, allLinks, until);
    return cutBetween(machines.get(0), machines.get(machines.size() / 2), false, allLinks, until);
  }

  private static String names(List<Machine> machines) {
    return String.join(" ", machines.stream().map(m -> m.name().text()).toList());
  }

  /** Cuts two sets of machines apart until healed, in both directions and on all links. */
  public static void partition(World world, List<Machine> some, List<Machine> rest) {
    for (Machine one : some) {
      for (Machine other : rest) {
        cutOneWay(world, one, other);
        cutOneWay(world, other, one);
      }
    }
  }

  /** Cuts one direction until healed, on all links. */
  public static void cutOneWay(World world, Machine from, Machine to) {
    for (int link = 0; link < world.linkCount(); link++) {
      world.network().cut(from.index(), to.index(), link, Long.MAX_VALUE);
    }
  }

  private void cutPath(Machine from, Machine to, boolean allLinks, long until) {
    int links = allLinks ? world.linkCount() : 1;
    for (int link = 0; link < links; link++) {
      world.network().cut(from.index(), to.index(), link, until);
    }
  }
}
