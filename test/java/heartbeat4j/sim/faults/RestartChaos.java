package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Injects planned daemon restarts, after which the new daemon starts in time, starts too late, or
 * crashes at once. Uses its own random generator, so that the other faults of a seed are
 * unaffected.
 */
public final class RestartChaos {
  /** One planned restart in this many is withdrawn. */
  private static final int ONE_IN = 4;

  /** A daemon announces its restart for this long at most before it exits or gives up. */
  private static final long ANNOUNCES_FOR = 15 * Time.SECOND;

  private record Request(long at, long length) {}

  private final Map<Integer, List<Request>> requests = new TreeMap<>();
  private final World world;
  private final Random random;

  /** Decides which commands are killed while their restart waits for the peers. */
  private final Random withdrawals;

  private final Consumer<Machine> starter;
  private final boolean enabled;
  private boolean healed;

  /**
   * Observes the planned restarts of a cluster.
   *
   * @param enabled whether {@link #begin} also injects them
   * @param starter starts a daemon, unless the machine is to stay off
   */
  public RestartChaos(World world, long seed, boolean enabled, Consumer<Machine> starter) {
    this.world = world;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 4);
    this.withdrawals = new Random(~seed * 0x9E3779B97F4A7C15L);
    this.starter = starter;
    RunSpec.skipDraw(random);
    this.enabled = enabled || breaksRestarts(world.sabotage());
    world.machines().forEach(m -> m.whenExitedForRestart(until -> onExitedForRestart(m, until)));
  }

  private static boolean breaksRestarts(Sabotage sabotage) {
    return sabotage == Sabotage.RESTART_IGNORES_PEERS
        || sabotage == Sabotage.EXTENDED_LEASE_IS_NOT_ADVERTISED;
  }

  /** Whether this run has planned restarts. */
  public boolean isEnabled() {
    return enabled;
  }

  /** The longest silence that the machine may have announced in a heartbeat sent at that time. */
  public long announcedSilence(Machine machine, long time) {
    return requests.getOrDefault(machine.index(), List.of()).stream()
        .filter(it -> time < it.at() + ANNOUNCES_FOR + it.length())
        .mapToLong(Request::length)
        .max()
        .orElse(0);
  }

  public void begin() {
    if (enabled) {
      scheduleRestart();
    }
  }

  private void scheduleRestart() {
    long mean = world.timing().deadtime().toNanos() * 6;
    world.scheduler().schedule((long) (mean * 2 * random.nextDouble()), this::restartOne);
  }

  private void restartOne() {
    if (!healed) {
      Machine machine = world.machines().get(random.nextInt(world.machines().size()));
      long deadtime = world.timing().deadtime().toSeconds();
      int seconds = (int) (1 + random.nextInt(10) + random.nextInt(4) * deadtime);
      world.trace(machine.name(), "OPERATOR restarts it within " + seconds + " s");
      requests
          .computeIfAbsent(machine.index(), _ -> new ArrayList<>())
          .add(new Request(world.now(), AddressLease.worstCaseExpiryDelay(seconds).toNanos()));
      machine.restart(seconds);
      if (withdrawals.nextInt(ONE_IN) == 0 && !breaksRestarts(world.sabotage())) {
        long soon = (long) (world.timing().keepalive().toNanos() * withdrawals.nextDouble());
        world.scheduler().schedule(soon, machine::withdrawRestart);
      }
      scheduleRestart();
    }
  }

  /** Schedules the next daemon's start, which after healing is immediate. */
  private void onExitedForRestart(Machine machine, Moment until) {
    long promised = Math.max(Time.SECOND, machine.worldTime(until) - world.now());
    boolean inTime = random.nextInt(3) > 0;
    long delay = (long) (promised * random.nextDouble() * (inTime ? 0.9 : 4));
    world.scheduler().schedule(healed ? 0 : delay, () -> start(machine));
  }

  private void start(Machine machine) {
    starter.accept(machine);
    if (!healed && random.nextInt(3) == 0) {
      long soon = (long) (world.timing().keepalive().toNanos() * random.nextDouble());
      world.scheduler().schedule(soon, () -> crashAtStart(machine));
    }
  }

  private void crashAtStart(Machine machine) {
    if (!healed && machine.daemonRuns()) {
      world.trace(machine.name(), "DAEMON CRASH at its start");
      machine.crashDaemon();
      long down = (long) (world.timing().deadtime().toNanos() * 3 * random.nextDouble());
      world.scheduler().schedule(down, () -> starter.accept(machine));
    }
  }

  public void heal() {
    healed = true;
  }
}
