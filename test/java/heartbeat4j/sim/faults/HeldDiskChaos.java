package heartbeat4j.sim.faults;

import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.OwnershipReason;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Lets containers hold the disks of groups, amid the other faults and commands. No planned move may
 * then stop such a group while its services work. Only the report is simulated: a stop that waits
 * or fails is among the faults of the scripts.
 */
public final class HeldDiskChaos {
  private static final Set<OwnershipReason> PLANNED =
      Set.of(OwnershipReason.OPERATOR, OwnershipReason.STANDBY, OwnershipReason.FAILBACK);

  private final World world;
  private final Random random;
  private boolean healed;

  public HeldDiskChaos(World world, long seed) {
    this.world = world;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 151);
  }

  public void begin() {
    long mean = world.timing().deadtime().toNanos() * (1 + random.nextInt(6));
    for (Machine machine : world.machines()) {
      machine.stepObserver = (_, _, changes, _) -> check(machine, changes);
      world.scheduler().repeatRandomly(random, mean, () -> !healed, () -> changeHolders(machine));
    }
  }

  private void changeHolders(Machine machine) {
    Set<GroupName> held = new TreeSet<>();
    machine.groups().stream()
        .map(Group::name)
        .filter(it -> machine.scripts().runsAny(it) && random.nextInt(3) > 0)
        .forEach(held::add);
    world.trace(machine.name(), "HELD DISKS " + held);
    machine.reportHeldDisks(held);
  }

  private void check(Machine machine, List<StateChange> changes) {
    for (StateChange change : changes) {
      if (change instanceof StateChange.OwnerChanged move
          && !move.acquired()
          && PLANNED.contains(move.reason())
          && !Collections.disjoint(move.groups(), machine.heldDisks())) {
        require(
            world.mayUseHeartbeat3Protocol() || hasFailure(machine, move.groups()),
            "%s gives up %s for %s at %s s, although a disk is held",
            machine.name(),
            move.groups(),
            move.reason(),
            Time.text(world.now()));
      }
    }
  }

  private static boolean hasFailure(Machine machine, List<GroupName> groups) {
    return machine.groups().stream()
        .filter(it -> groups.contains(it.name()))
        .anyMatch(it ->
            hasFailedLastStart(machine, it)
                || machine.scripts().hasCrashedSince(it.name(), 0)
                || machine.scripts().failsApplicationCheck(it));
  }

  /** By the machine's own line, which may differ from that of the newest haresources. */
  private static boolean hasFailedLastStart(Machine machine, Group line) {
    return machine.scripts().hasFailedLastStart(line.name())
        || IntStream.range(0, line.resources().size())
            .anyMatch(it -> machine.scripts().hasFailedLastStart(new ResourceSlot(line, it)));
  }

  public void heal() {
    healed = true;
    world.machines().forEach(it -> it.reportHeldDisks(Set.of()));
  }
}
