package heartbeat4j.sim;

import java.util.List;
import java.util.Random;

/** Fails the watchdog of a self-fencing node while resources are active there, for a time. */
final class WatchdogChaos {
  /** One run with self-fencing in this many has the fault. */
  private static final int ONE_IN = 2;

  private final World world;
  private final Random random;
  private boolean healed;

  WatchdogChaos(World world, long seed) {
    this.world = world;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 73);
  }

  void begin() {
    if (random.nextInt(ONE_IN) == 0 && Row.of(world) == Row.WATCHDOG) {
      world.scheduler().repeatRandomly(random, 5 * deadtime(), () -> !healed, this::fail);
    }
  }

  private void fail() {
    List<Machine> owners =
        world.machines().stream()
            .filter(it -> it.watchdog().isRunning() && !it.scripts().active().isEmpty())
            .toList();
    if (owners.isEmpty()) {
      return;
    }
    Machine owner = owners.get(random.nextInt(owners.size()));
    boolean stillResets = random.nextBoolean();
    world.trace(owner.name(), "WATCHDOG FAILS, and " + (stillResets ? "expires" : "stops"));
    owner.watchdog().failWhileArmed(stillResets);
    world
        .scheduler()
        .schedule(random.nextLong(6 * deadtime()), () -> owner.watchdog().setBroken(false));
  }

  void heal() {
    healed = true;
    world.machines().forEach(machine -> machine.watchdog().setBroken(false));
  }

  private long deadtime() {
    return world.timing().deadtime().toNanos();
  }
}
