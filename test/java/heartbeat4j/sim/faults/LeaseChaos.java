package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.World;
import java.util.Random;

/**
 * Chooses the address lease of a run, and sometimes removes a virtual IP as an operator might. Uses
 * its own random generator, so that the other faults of a seed are unaffected.
 */
public final class LeaseChaos {
  private final World world;
  private final Random random;
  private final boolean removes;
  private boolean healed;

  public LeaseChaos(World world, long seed) {
    this.world = world;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 3);
    world.setLease(drawLease());
    this.removes = random.nextInt(3) == 0;
    world.setProbesAddresses(new Random(seed * 0x9E3779B97F4A7C15L + 17).nextInt(4) != 0);
  }

  /** Mixed pairs get no fixed lease: Heartbeat 3 would not wait for one that outlasts deadtime. */
  private AddressLease drawLease() {
    int least = AddressLease.minSeconds(world.timing().keepalive());
    int kind = random.nextInt(6);
    if (kind == 0) {
      return new AddressLease.Off();
    }
    return kind > 2 || world.clusterSetup().hasHeartbeat3()
        ? new AddressLease.Auto()
        : new AddressLease.Fixed(least + random.nextInt(6));
  }

  public void begin() {
    if (removes) {
      scheduleRemoval();
    }
  }

  private void scheduleRemoval() {
    long mean = world.timing().deadtime().toNanos() * 4;
    world.scheduler().schedule((long) (mean * 2 * random.nextDouble()), this::removeOne);
  }

  private void removeOne() {
    if (!healed) {
      Machine machine = world.machines().get(random.nextInt(world.machines().size()));
      if (new ResourceSlot(world.groups().getFirst(), 0).isAddress()) {
        machine.leases().remove(world.groups().getFirst().name());
      }
      scheduleRemoval();
    }
  }

  public void heal() {
    healed = true;
  }
}
