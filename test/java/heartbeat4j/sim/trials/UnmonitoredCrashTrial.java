package heartbeat4j.sim.trials;

import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Crashes a service or disk that has no monitor, and starts it again by hand. Every node must
 * report the crash and its end, and no node may restart the resource. Runs after healing.
 */
public final class UnmonitoredCrashTrial {
  private static final long CHECK_INTERVAL = 45 * Time.SECOND;
  private static final long INTERVAL_WHILE_DOWN = 5 * Time.SECOND;
  private static final long WAIT_AFTER_TIMEOUT = 600 * Time.SECOND;

  private final World world;
  private final Random random;

  public UnmonitoredCrashTrial(World world, long seed) {
    this.world = world;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 97);
  }

  public void run() {
    List<ResourceSlot> services =
        world.groups().stream()
            .flatMap(line ->
                IntStream.range(0, line.resources().size())
                    .mapToObj(i -> new ResourceSlot(line, i)))
            .filter(it -> !List.of("IPaddr", "floatip").contains(it.resource().script()))
            .toList();
    if (services.isEmpty() || world.mayUseHeartbeat3Protocol()) {
      return;
    }
    ResourceSlot slot = services.get(random.nextInt(services.size()));
    Group line = slot.line();
    awaitChecks(CHECK_INTERVAL + (hasStatusFailedRecently() ? WAIT_AFTER_TIMEOUT : 0));
    Machine owner =
        world.machines().stream()
            .filter(it -> it.scripts().runsAll(line.name()))
            .findFirst()
            .orElseThrow();

    owner.scripts().crash(line.name(), slot.index(), /* forGood= */ false);
    awaitChecks(CHECK_INTERVAL);
    require(!owner.scripts().runs(slot), "%s has restarted %s", owner.name(), slot.resource());
    requireReports(slot, /* expected= */ true);

    world.trace(owner.name(), "OPERATOR starts " + slot.resource());
    owner.scripts().startByHand(slot);
    awaitChecks(INTERVAL_WHILE_DOWN);
    requireReports(slot, /* expected= */ false);
  }

  private boolean hasStatusFailedRecently() {
    return world.machines().stream()
        .anyMatch(it -> it.scripts().hasFailedSince(Verb.STATUS, world.now() - WAIT_AFTER_TIMEOUT));
  }

  /** A node makes one call at a time, with a heartbeat, and reports the result with the next. */
  private void awaitChecks(long interval) {
    long resources = world.groups().stream().mapToLong(it -> it.resources().size()).sum();
    long perCall = Time.SECOND + world.timing().keepalive().toNanos();
    world.scheduler().runUntil(world.now() + interval + (resources + 1) * perCall);
  }

  private void requireReports(ResourceSlot slot, boolean expected) {
    for (Machine machine : world.machines()) {
      require(
          Verdicts.subjectsOf(machine, "group_incomplete").contains(slot.group().text())
              == expected,
          "%s reports %s at %s s, while %s is %s",
          machine.name(),
          Verdicts.describe(machine),
          Time.text(world.now()),
          slot.resource(),
          expected ? "down" : "running");
    }
  }
}
