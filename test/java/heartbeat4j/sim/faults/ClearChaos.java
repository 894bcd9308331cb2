package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.sim.RunFeature;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.Random;

/** Runs {@code ha clear} on random nodes amid the other faults; every command must get a reply. */
public final class ClearChaos {
  private final World world;
  private final Random random;
  private final boolean enabled;
  private boolean healed;

  public ClearChaos(World world, RunSpec spec) {
    this.world = world;
    this.random = new Random(spec.seed() * 0x9E3779B97F4A7C15L + 97);
    RunSpec.skipDraw(random);
    this.enabled = spec.has(RunFeature.CLEARS);
  }

  public void begin() {
    if (enabled) {
      long mean = world.timing().deadtime().toNanos() * (1 + random.nextInt(6));
      world.scheduler().repeatRandomly(random, mean, () -> !healed, this::clearRandomGroup);
    }
  }

  private void clearRandomGroup() {
    Machine machine = world.machines().get(random.nextInt(world.machines().size()));
    Group group = world.groups().get(random.nextInt(world.groups().size()));
    world.trace(machine.name(), "OPERATOR clears " + group.name());
    machine.submitCommand(new OperatorCommand.Clear(group.name()));
  }

  public void heal() {
    healed = true;
  }
}
