package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.FlapLimit;
import heartbeat4j.protocol.model.policy.Tiebreaker;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Chooses the flap damping and the tie-breaker of a run, and injects cuts that isolate one machine.
 * Uses its own random generator, so that the other faults of a seed are unaffected.
 */
public final class TiebreakChaos {
  private static final List<NodeName> ADDRESSES =
      List.of(NodeName.of("192.0.2.251"), NodeName.of("192.0.2.252"), NodeName.of("192.0.2.253"));

  private final World world;
  private final Random random;
  private boolean healed;

  public TiebreakChaos(World world, RunSpec spec) {
    this.world = world;
    this.random = new Random(spec.seed() * 0x9E3779B97F4A7C15L + 5);
    int moves = random.nextInt(6);
    long period = deadtime() * (2 + random.nextInt(8));
    world.setFlaps(moves < 2 ? FlapLimit.OFF : new FlapLimit(moves, Duration.ofNanos(period)));
    if (spec.topology().hasTiebreaker()) {
      RunSpec.skipDraw(random);
      world.setTiebreaker(new Tiebreaker(ADDRESSES.subList(0, 1 + random.nextInt(3))));
    }
  }

  private long deadtime() {
    return world.timing().deadtime().toNanos();
  }

  public void begin() {
    if (world.tiebreaker().isConfigured()) {
      scheduleFault();
    }
  }

  private void scheduleFault() {
    world.scheduler().schedule((long) (deadtime() * 12 * random.nextDouble()), this::injectFault);
  }

  private void injectFault() {
    if (healed) {
      return;
    }
    Machine machine = world.machines().get(random.nextInt(world.machines().size()));
    long length = (long) (deadtime() * (0.3 + 4 * random.nextDouble()));
    int kind = random.nextInt(4);
    if (kind > 0) {
      cutOff(machine, world.now() + length);
    }
    for (NodeName address : world.tiebreaker().addresses()) {
      if (kind == 1 || kind == 2 || random.nextBoolean()) {
        world.pings().unplug(machine, address);
        world.scheduler().schedule(length, () -> plug(machine, address));
      }
    }
    scheduleFault();
  }

  private void cutOff(Machine machine, long until) {
    Machine other = world.other(machine);
    world.trace(machine.name(), "CUT OFF until " + Time.text(until));
    for (int link = 0; link < world.linkCount(); link++) {
      world.network().cut(machine.index(), other.index(), link, until);
      world.network().cut(other.index(), machine.index(), link, until);
    }
  }

  private void plug(Machine machine, NodeName address) {
    if (!healed) {
      world.pings().plug(machine, address);
    }
  }

  public void heal() {
    healed = true;
    for (Machine machine : world.machines()) {
      world.tiebreaker().addresses().forEach(a -> world.pings().plug(machine, a));
    }
  }

  /** The time that flap damping adds to the liveness bound by delaying a failback. */
  public long extraLivenessNanos() {
    // The highest penalty halves this often before the hold ends.
    int halfLives = Integer.numberOfTrailingZeros(FlapLimit.MOVES_MAX);
    return world.flaps().isOff() ? 0 : halfLives * world.flaps().halfLife().toNanos();
  }
}
