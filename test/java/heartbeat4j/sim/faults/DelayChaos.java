package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.SimulatedFences;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Random;

/**
 * Makes links hold their packets for many deadtimes, in the rows whose guarantee does not depend on
 * network delay. The delays are mixed with the faults that make an outdated heartbeat dangerous.
 */
public final class DelayChaos {

  private static final int DEADTIMES_MAX = 12;

  private final World world;
  private final Random random;
  private final Chaos chaos;

  /** Incremented by {@link #heal}, which cancels the later steps of the faults so far. */
  private int healings;

  public DelayChaos(World world, long seed, Chaos chaos) {
    this.world = world;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 83);
    this.chaos = chaos;
  }

  /** Half of the runs have no delays in this phase, so that the other faults also occur alone. */
  public void begin() {
    if (random.nextBoolean()) {
      chaos.scheduleFault(deadtimes(4, 16), this::injectFault);
    }
  }

  public void heal() {
    healings++;
  }

  /**
   * Injects one fault into a healthy cluster, and heals it. Amid the other faults, a cluster seldom
   * stays up for as long as its heartbeats are delayed.
   */
  public void disturbHealthyCluster() {
    injectFault();
    world.scheduler().runUntil(world.now() + deadtimes(DEADTIMES_MAX, 2 * DEADTIMES_MAX));
    world.trace("world", "HEALED");
    heal();
    world.network().heal();
    world.fences().ifPresent(SimulatedFences::heal);
    world.machines().forEach(chaos::start);
  }

  private void injectFault() {
    int kind = random.nextInt(5);
    if (kind == 0) {
      congest(world.now() + deadtimes(1, DEADTIMES_MAX));
    } else if (kind == 1 || (kind == 2 && world.clusterSetup().isMultiNode())) {
      restartBehindSlowLink();
    } else {
      failDuringMove();
    }
  }

  /** Delays all paths alike, or each path by a time of its own and some not at all. */
  private void congest(long until) {
    boolean alike = random.nextInt(3) > 0;
    long common = deadtimes(1, 4);
    for (Machine from : world.machines()) {
      for (Machine to : world.others(from)) {
        for (int link = 0; link < world.linkCount(); link++) {
          if (alike || random.nextBoolean()) {
            lag(from, to, link, alike ? common : deadtimes(0, DEADTIMES_MAX), until);
          }
        }
      }
    }
  }

  /**
   * The network fails while groups are stopped for a move, and takes the fence devices with it. It
   * returns congested, and the devices return later.
   */
  private void failDuringMove() {
    List<Machine> owners =
        world.machines().stream().filter(it -> !it.scripts().active().isEmpty()).toList();
    Machine owner = any(owners.isEmpty() ? world.machines() : owners);
    standBy(owner);
    long returnsAt = world.now() + deadtimes(0, 4);
    long until = returnsAt + deadtimes(3, DEADTIMES_MAX);
    new Cuts(world, random).isolate(owner, returnsAt);
    congest(until);
    long repairedAt = returnsAt + deadtimes(1, DEADTIMES_MAX);
    world.trace("network", "FENCE DEVICES UNREACHABLE until " + Time.text(repairedAt));
    world.fences().ifPresent(it -> it.makeUnreachable(repairedAt));
    if (random.nextInt(3) == 0) {
      later(random.nextLong(until - world.now()), () -> restart(any(world.machines())));
    }
  }

  /**
   * One machine's heartbeats are delayed on the first link while groups move. The other links then
   * fail and a peer restarts, so that its new daemon receives older heartbeats than the last one.
   */
  private void restartBehindSlowLink() {
    Machine sender = any(world.machines());
    Machine receiver = any(world.others(sender));
    long lag = deadtimes(4, DEADTIMES_MAX);
    long until = world.now() + 2 * lag;
    world.others(sender).forEach(it -> lag(sender, it, 0, lag, until));
    long moveAfter = random.nextLong(lag / 2, lag);
    later(moveAfter, () -> world.others(sender).forEach(this::standBy));
    later(
        moveAfter + deadtimes(0, 1),
        () -> {
          world.trace("network", "CUT the other links of " + sender.name());
          for (Machine peer : world.others(sender)) {
            for (int link = 1; link < world.linkCount(); link++) {
              world.network().cut(sender.index(), peer.index(), link, until);
            }
          }
          restart(receiver);
          if (random.nextBoolean()) {
            world.trace(sender.name(), "DAEMON CRASH");
            sender.crashDaemon();
            later(lag, () -> chaos.start(sender));
          }
        });
  }

  private void lag(Machine from, Machine to, int link, long nanos, long until) {
    world.trace(
        "network",
        "LAG %s to %s on link %d by %s until %s"
            .formatted(from.name(), to.name(), link, Time.text(nanos), Time.text(until)));
    world.network().lag(from.index(), to.index(), link, nanos, until);
  }

  private void standBy(Machine machine) {
    world.trace(machine.name(), "OPERATOR moves all groups away");
    world.recordManualMove();
    machine.submitCommand(new Event.OperatorCommand.Standby(Holdings.ALL));
  }

  private void restart(Machine machine) {
    world.trace(machine.name(), "DAEMON CRASH");
    machine.crashDaemon();
    chaos.start(machine);
  }

  private void later(long nanos, Runnable fault) {
    int healingsBefore = healings;
    world
        .scheduler()
        .schedule(
            nanos,
            () -> {
              if (healings == healingsBefore) {
                fault.run();
              }
            });
  }

  private long deadtimes(int least, int most) {
    long deadtime = world.timing().deadtime().toNanos();
    return random.nextLong(least * deadtime, most * deadtime);
  }

  private Machine any(List<Machine> machines) {
    return machines.get(random.nextInt(machines.size()));
  }
}
