package heartbeat4j.sim.faults;

import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Random;

/**
 * Disturbs the watchdog of a self-fencing node while resources are active there: it fails for a
 * time, refuses some feeds, or delays one.
 */
public final class WatchdogChaos {
  /** One run with self-fencing in this many has the fault. */
  private static final int ONE_IN = 2;

  /** More than the feeds of one device timeout. */
  private static final int REFUSALS_MAX = 12;

  private final World world;
  private final Random random;
  private boolean healed;

  public WatchdogChaos(World world, long seed) {
    this.world = world;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 73);
  }

  public void begin() {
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
    switch (random.nextInt(3)) {
      case 0 -> failForATime(owner, stillResets);
      case 1 -> refuseFeeds(owner, stillResets);
      default -> delayFeed(owner, stillResets);
    }
  }

  private void refuseFeeds(Machine owner, boolean stillResets) {
    int count = 1 + random.nextInt(REFUSALS_MAX);
    world.trace(owner.name(), "WATCHDOG REFUSES " + count + " feeds");
    owner.watchdog().refuseFeeds(count);
    loseTimerUnless(stillResets, owner);
  }

  private void delayFeed(Machine owner, boolean stillResets) {
    long delay = 1 + random.nextLong(random.nextBoolean() ? deadtime() : 6 * deadtime());
    world.trace(owner.name(), "WATCHDOG DELAYS a feed by " + Time.text(delay) + " s");
    owner.watchdog().delayNextFeed(delay);
    loseTimerUnless(stillResets, owner);
  }

  private void loseTimerUnless(boolean stillResets, Machine owner) {
    if (!stillResets) {
      world.trace(owner.name(), "WATCHDOG LOSES its timer");
      owner.watchdog().loseTimer();
    }
  }

  private void failForATime(Machine owner, boolean stillResets) {
    world.trace(owner.name(), "WATCHDOG FAILS, and " + (stillResets ? "expires" : "stops"));
    owner.watchdog().failWhileArmed(stillResets);
    world
        .scheduler()
        .schedule(random.nextLong(6 * deadtime()), () -> owner.watchdog().setBroken(false));
  }

  public void heal() {
    healed = true;
    world.machines().forEach(machine -> machine.watchdog().repair());
  }

  private long deadtime() {
    return world.timing().deadtime().toNanos();
  }
}
