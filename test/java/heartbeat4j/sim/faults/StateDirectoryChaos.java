package heartbeat4j.sim.faults;

import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Makes state directories unwritable for a time. A running daemon then cannot rejoin, and loses
 * what it stores, except for its member state, whose write it repeats. No new daemon starts, and a
 * planned restart is refused.
 */
public final class StateDirectoryChaos {
  /** One run in this many has the fault. */
  private static final int ONE_IN = 4;

  private final World world;
  private final Random random;
  private final Consumer<Machine> starter;
  private boolean healed;

  /**
   * Creates the generator.
   *
   * @param starter starts a daemon, unless the machine is to stay off
   */
  public StateDirectoryChaos(World world, long seed, Consumer<Machine> starter) {
    this.world = world;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 72);
    this.starter = starter;
  }

  public void begin() {
    if (random.nextInt(ONE_IN) == 0) {
      world.scheduler().repeatRandomly(random, 6 * deadtime(), () -> !healed, this::fill);
    }
  }

  private void fill() {
    Machine machine = world.machines().get(random.nextInt(world.machines().size()));
    world.trace(machine.name(), "STATE DIRECTORY IS UNWRITABLE");
    machine.directories().setWritable(false);
    world.scheduler().schedule(random.nextLong(10 * deadtime()), () -> repair(machine));
  }

  private void repair(Machine machine) {
    if (!healed) {
      world.trace(machine.name(), "STATE DIRECTORY IS WRITABLE");
      machine.directories().setWritable(true);
      starter.accept(machine);
    }
  }

  public void heal() {
    healed = true;
    world.machines().forEach(machine -> machine.directories().setWritable(true));
  }

  private long deadtime() {
    return world.timing().deadtime().toNanos();
  }
}
