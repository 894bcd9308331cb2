package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.sim.checks.MajoritySafety;
import heartbeat4j.sim.world.Haresources;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.SimulatedScripts;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;

/**
 * Injects reloads, slow and failing scripts, VM pauses, lasting one-way cuts, dropped fragments and
 * a missing watchdog, each in some of the runs.
 */
public final class HostChaos {
  /** The smallest MTU of IPv6. */
  private static final int MTU = 1280;

  private final World world;
  private final Random random;

  /** Separate, so that the other faults of a kept seed stay what they were. */
  private final Random hardwareRandom;

  private final Haresources editor;
  private final ServiceChaos services;
  private final List<Machine> outdated = new ArrayList<>();
  private boolean healed;

  public HostChaos(World world, long seed, ServiceChaos services) {
    this.services = services;
    this.world = world;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 21);
    this.hardwareRandom = new Random(seed * 0x9E3779B97F4A7C15L + 32);
    this.editor = new Haresources(random, world.clusterSetup());
  }

  public void begin() {
    scheduleFault(3, 3, this::reloadOne);
    scheduleFault(2, 3, this::slowScript);
    scheduleFault(3, 6, this::failStopAndStatus);
    scheduleFault(3, 8, this::freeze);
    scheduleFault(6, 20, () -> OneWayFailure.cut(world, random));
    if (hardwareRandom.nextInt(4) == 0) {
      world.network().dropFragments(MTU);
    }
    if (hardwareRandom.nextInt(4) == 0 && Row.of(world) == Row.WATCHDOG) {
      bootWithoutWatchdog(world.machines().get(hardwareRandom.nextInt(world.machines().size())));
    }
  }

  /** The device appears later. One that fails under a running group is outside the guarantee. */
  private void bootWithoutWatchdog(Machine machine) {
    world.trace(machine.name(), "WATCHDOG IS MISSING");
    machine.watchdog().setBroken(true);
    world
        .scheduler()
        .schedule(
            hardwareRandom.nextLong(20 * world.timing().deadtime().toNanos()),
            () -> machine.watchdog().setBroken(false));
  }

  private void scheduleFault(int oneIn, int deadtimes, Runnable fault) {
    if (random.nextInt(oneIn) == 0) {
      world
          .scheduler()
          .repeatRandomly(
              random, deadtimes * world.timing().deadtime().toNanos(), () -> !healed, fault);
    }
  }

  public void heal() {
    healed = true;
    world.machines().forEach(Machine::thaw);
    world.machines().forEach(machine -> machine.watchdog().setBroken(false));
    while (!outdated.isEmpty()) {
      reloadOne();
    }
  }

  boolean isHealed() {
    return healed;
  }

  /** Shared, so that no two edits add the same resource. */
  public Haresources editor() {
    return editor;
  }

  /** These machines lack the newest file, and get it later. */
  void setOutdated(List<Machine> machines) {
    outdated.clear();
    outdated.addAll(machines);
  }

  private void reloadOne() {
    reloadOne(editor::edit);
  }

  /** The operator copies an edit to one node at a time, and then makes the next edit. */
  void reloadOne(UnaryOperator<List<Group>> edit) {
    List<Group> file = world.groups();
    if (outdated.isEmpty()) {
      file = edit.apply(file);
      services.monitorNewLines(file);
      outdated.addAll(world.machines());
      Collections.shuffle(outdated, random);
    }
    Machine machine = outdated.removeLast();
    world.trace(machine.name(), "RELOAD " + file.stream().map(Group::toHaresourcesLine).toList());
    machine.reload(file);
  }

  private void slowScript() {
    Verb verb = random.nextBoolean() ? Verb.START : Verb.STOP;
    any(world.machines()).scripts().delay(anyResource(), verb, upToFourVoteTimeouts());
  }

  private void failStopAndStatus() {
    Machine machine = any(world.machines());
    String resource = anyResource();
    int times = 1 + random.nextInt(2 * world.limits().stopRetries());
    world.trace(machine.name(), "STOP AND STATUS of %s FAIL %d times".formatted(resource, times));
    machine
        .scripts()
        .injectFailure(resource, Verb.STOP, new SimulatedScripts.InjectedFailure(times, false));
    machine
        .scripts()
        .injectFailure(
            resource,
            Verb.STATUS,
            new SimulatedScripts.InjectedFailure(times, random.nextInt(4) == 0));
  }

  private void freeze() {
    Machine machine = any(world.machines());
    long length = upToFourVoteTimeouts();
    world.trace(machine.name(), "FREEZE until " + Time.text(world.now() + length));
    machine.freeze();
    world.scheduler().schedule(length, machine::thaw);
  }

  private long upToFourVoteTimeouts() {
    return random.nextLong(4 * MajoritySafety.voteTimeout(world.timing()));
  }

  private String anyResource() {
    return any(any(world.groups()).resources()).text();
  }

  private <T> T any(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }
}
