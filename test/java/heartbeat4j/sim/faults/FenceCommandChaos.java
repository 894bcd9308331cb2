package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Random;

/** Injects {@code ha fence}, and {@code ha fence-confirm} by an operator who tells the truth. */
public final class FenceCommandChaos {
  /** One run in this many has each of the two commands. */
  private static final int ONE_IN = 3;

  private final World world;
  private final Random random;
  private boolean healed;

  public FenceCommandChaos(World world, long seed) {
    this.world = world;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 71);
  }

  public void begin() {
    schedule(this::fence);
    schedule(this::powerOff);
  }

  private void schedule(Runnable command) {
    if (random.nextInt(ONE_IN) == 0) {
      world.scheduler().repeatRandomly(random, 6 * deadtime(), () -> !healed, command);
    }
  }

  public void heal() {
    healed = true;
  }

  /** Any node may be named; the daemon refuses itself, and everything without a device. */
  private void fence() {
    Machine machine = any(world.machines());
    Machine victim = any(world.machines());
    world.trace(machine.name(), "OPERATOR fences " + victim.name());
    machine.submitCommand(new OperatorCommand.Fence(victim.name()));
  }

  private void powerOff() {
    Machine victim = any(world.machines());
    world.trace(victim.name(), "OPERATOR powers it off");
    victim.powerCut();
    world.scheduler().schedule(random.nextLong(3 * deadtime()), () -> confirm(victim));
  }

  /**
   * The host must be off when the daemon reads the confirmation. So it is powered off again, in
   * case it has booted meanwhile, and no stalled daemon is asked.
   */
  private void confirm(Machine victim) {
    if (healed) {
      return;
    }
    victim.powerCut();
    boolean everywhere = random.nextBoolean();
    for (Machine machine : everywhere ? world.others(victim) : List.of(any(world.machines()))) {
      if (machine.isResponsive()) {
        world.trace(machine.name(), "OPERATOR confirms that %s is off".formatted(victim.name()));
        machine.submitCommand(new OperatorCommand.ConfirmFence(victim.name()));
        world.verifier().reception().onFenced(victim);
      }
    }
    world.onFenced(victim);
  }

  private long deadtime() {
    return world.timing().deadtime().toNanos();
  }

  private Machine any(List<Machine> machines) {
    return machines.get(random.nextInt(machines.size()));
  }
}
