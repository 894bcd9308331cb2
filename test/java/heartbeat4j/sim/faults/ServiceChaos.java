package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.sim.RunFeature;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.database.ReplicatedGroup;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.SimulatedLeases;
import heartbeat4j.sim.world.SimulatedScripts;
import heartbeat4j.sim.world.SimulatedScripts.ApplicationFault;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Makes monitored services crash, or fail their application check while they run, some of them
 * again after every start on one machine. Uses its own random generators, so that the other faults
 * of a seed are unaffected.
 */
public final class ServiceChaos {

  private final World world;
  private final Random random;
  private final Random applicationRandom;
  private final List<Monitor> monitors = new ArrayList<>();
  private boolean healed;

  public ServiceChaos(World world, RunSpec spec) {
    this.world = world;
    this.random = new Random(spec.seed() * 0x9E3779B97F4A7C15L + 7);
    this.applicationRandom = new Random(spec.seed() * 0x9E3779B97F4A7C15L + 0x51C4);
    RunSpec.skipDraw(random);
    // Heartbeat 3 does not monitor services.
    if (!world.clusterSetup().hasHeartbeat3()
        && (spec.has(RunFeature.MONITORS) || world.sabotage() == Sabotage.NOTHING_IS_MONITORED)) {
      world.groups().forEach(group -> monitors.add(drawMonitor(group)));
      if (applicationRandom.nextBoolean()) {
        world.groups().forEach(this::addApplicationCheck);
      }
      world.checks().monitor(monitors);
    }
  }

  /** Gives the group's last resource a URL, with the timing of the group's monitor. */
  private void addApplicationCheck(Group group) {
    if (SimulatedLeases.isAddress(group, group.resources().size() - 1)) {
      return;
    }
    Resource last = group.resources().getLast();
    Monitor rule = Monitor.ruleFor(group.name(), last, monitors).orElseThrow();
    monitors.add(
        new Monitor(
            group.name(),
            Optional.of(last),
            rule.interval(),
            rule.timeout(),
            rule.fall(),
            rule.rise(),
            rule.restarts(),
            rule.grace(),
            Monitor.Method.URL));
  }

  /** Lines that an edit has added or renamed are monitored too. */
  public void monitorNewLines(List<Group> file) {
    for (Group group : file) {
      if (isEnabled() && monitors.stream().noneMatch(it -> it.group().equals(group.name()))) {
        monitors.add(drawMonitor(group));
        world.checks().monitor(monitors);
      }
    }
  }

  private Monitor drawMonitor(Group group) {
    return new Monitor(
        group.name(),
        Optional.empty(),
        Duration.ofNanos(deadtime() * (1 + random.nextInt(8)) / 4),
        Duration.ofMillis(500 + random.nextInt(3000)),
        1 + random.nextInt(3),
        1 + random.nextInt(3),
        random.nextInt(4));
  }

  private long deadtime() {
    return world.timing().deadtime().toNanos();
  }

  /** Whether services crash in this run. */
  boolean isEnabled() {
    return !monitors.isEmpty();
  }

  public void begin() {
    if (isEnabled()) {
      long mean = deadtime() * (1 + random.nextInt(8));
      world.scheduler().repeatRandomly(random, mean, () -> !healed, this::crashRandomService);
    }
  }

  private void crashRandomService() {
    Machine machine = world.machines().get(random.nextInt(world.machines().size()));
    Group group = world.groups().get(random.nextInt(world.groups().size()));
    int index = random.nextInt(group.resources().size());
    boolean permanently = random.nextInt(3) == 0;
    // Addresses do not crash; LeaseChaos removes them.
    if (!SimulatedLeases.isAddress(group, index)) {
      breakService(machine, group, index, permanently);
    }
  }

  private void breakService(Machine machine, Group group, int index, boolean permanently) {
    SimulatedScripts scripts = machine.scripts();
    if (scripts.hasApplicationCheck(group, group.resources().get(index))
        && applicationRandom.nextInt(4) > 0) {
      ApplicationFault passing =
          applicationRandom.nextBoolean() ? ApplicationFault.HANGS : ApplicationFault.UNTIL_STOPPED;
      scripts.injectApplicationFault(
          new ResourceSlot(group, index), permanently ? ApplicationFault.ALWAYS : passing);
    } else {
      scripts.crash(group.name(), index, permanently);
    }
  }

  public void heal() {
    healed = true;
    world.machines().forEach(machine -> machine.scripts().stopCrashing());
  }

  /** Waits until no node reports a failed check any more. */
  public void awaitFailuresCleared() {
    long end = world.now() + Duration.ofMinutes(10).toNanos();
    while (isFailureReported()) {
      Verifier.require(world.now() < end, "what has died is never forgotten");
      world.scheduler().runUntil(world.now() + deadtime());
    }
  }

  /** Whether a node still reports a failed check. */
  public boolean isFailureReported() {
    return isEnabled() && world.machines().stream().anyMatch(ServiceChaos::hasFailedCheck);
  }

  /** The check of a database fails on each node that its record does not name. */
  private static boolean hasFailedCheck(Machine machine) {
    return machine.status().stream()
        .flatMap(status -> status.checks().stream())
        .filter(check -> !check.name().equals(ReplicatedGroup.CHECK.name().text()))
        .anyMatch(check -> check.passing().equals(Optional.of(false)));
  }

  /** Verifies that a service that keeps failing on one node of a pair moves to the other. */
  public void verifyPlacement(Runnable awaitLiveness, long bound) {
    if (!isEnabled() || world.clusterSetup().isMultiNode()) {
      return;
    }
    Group group = world.groups().get(random.nextInt(world.groups().size()));
    int last = group.resources().size() - 1;
    Machine owner =
        world.machines().stream()
            .filter(machine -> machine.scripts().runsAll(group.name()))
            .findFirst()
            .orElseThrow();
    if (SimulatedLeases.isAddress(group, last)) {
      return;
    }
    breakService(owner, group, last, true);
    long end = world.now() + bound;
    while (!world.other(owner).scripts().runsAll(group.name())) {
      Verifier.require(
          world.now() < end,
          "%s dies on %s for good, and does not run on the other node",
          group.name(),
          owner.name());
      world.scheduler().runUntil(world.now() + world.timing().keepalive().toNanos());
    }
    owner.scripts().stopCrashing();
    awaitFailuresCleared();
    awaitLiveness.run();
  }
}
