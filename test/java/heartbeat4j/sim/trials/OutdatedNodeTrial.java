package heartbeat4j.sim.trials;

import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.sim.checks.OutdatedNodeCheck;
import heartbeat4j.sim.checks.RecoveryCheck;
import heartbeat4j.sim.faults.Chaos;
import heartbeat4j.sim.faults.ServiceChaos;
import heartbeat4j.sim.world.Haresources;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Lets a node miss changes after the healing, and stay outdated while groups are disabled and
 * moved, daemons restart and an owner shuts down. {@link RecoveryCheck} limits each outage, and
 * {@link OutdatedNodeCheck} what the node starts.
 */
public final class OutdatedNodeTrial {
  private final World world;
  private final Chaos chaos;
  private final RecoveryCheck recovery;
  private final Haresources editor;
  private final ServiceChaos services;
  private final Random random;
  private final long bound;
  private final Machine outdated;
  private final List<Machine> current;

  /** The bound is the longest time that the cluster may take to settle. */
  public OutdatedNodeTrial(
      World world,
      long seed,
      Chaos chaos,
      RecoveryCheck recovery,
      Haresources editor,
      ServiceChaos services,
      long bound) {
    this.world = world;
    this.chaos = chaos;
    this.recovery = recovery;
    this.editor = editor;
    this.services = services;
    this.bound = bound;
    random = new Random(seed * 0x9E3779B97F4A7C15L + 54);
    // Mostly a preferred node, because a failback is the likeliest way to the old volume.
    outdated =
        random.nextInt(4) == 0
            ? any(world.machines())
            : world.machine(any(world.groups()).preferredNode());
    current = world.others(outdated);
  }

  /** Runs in every second seed; {@code awaitLiveness} waits until these machines run everything. */
  public void run(Consumer<List<Machine>> awaitLiveness) {
    if (random.nextBoolean()
        || world.mayUseHeartbeat3Protocol()
        || current.stream().allMatch(it -> world.clusterSetup().isWitness(it.index()))) {
      return;
    }
    world.verifier().outdatedNodes().setEnabled(true);
    shutDown(outdated);
    awaitLiveness.accept(current);
    for (int changes = random.nextInt(1, 3); changes > 0; changes--) {
      applyChange();
      awaitLiveness.accept(current);
    }
    startAgain(outdated);
    recovery.expectServiceFrom(world.machines());
    awaitService();
    world.verifier().verdicts().requireWarningAboutOutdatedNodes();
    for (int actions = random.nextInt(1, 4); actions > 0; actions--) {
      act();
      awaitService();
    }
    if (random.nextBoolean()) {
      failOver();
    }
    recovery.end();
    repair();
    awaitLiveness.accept(world.machines());
    world.verifier().verdicts().requireWarningAboutOutdatedNodes();
  }

  private void applyChange() {
    Group line = any(world.groups());
    Resource resource = line.resources().getLast();
    int kind = random.nextInt(5);
    world.changes().beginChange();
    if (kind < 2) {
      List<Group> file = editor.edit(world.groups());
      services.monitorNewLines(file);
      applyToCurrent(file.stream().map(Group::toHaresourcesLine).toList().toString(), file);
    } else if (kind == 2 || resource.script().equals("IPaddr")) {
      world.changes().changeCheckScript();
      applyToCurrent("another check script", world.groups());
    } else {
      world.changes().changeVolume(resource);
      whileDisabled(
          world.groups().stream().filter(it -> it.resources().contains(resource)).toList(),
          () -> applyToCurrent("another volume for " + resource, world.groups()));
    }
  }

  private void applyToCurrent(String subject, List<Group> file) {
    world.trace("world", "APPLY without %s: %s".formatted(outdated.name(), subject));
    current.forEach(it -> world.changes().apply(it, file));
  }

  private void act() {
    Group line = any(world.groups());
    switch (random.nextInt(5)) {
      case 0 -> whileDisabled(List.of(line), () -> {});
      case 1 -> {
        world.trace("world", "OPERATOR moves %s to %s".formatted(line.name(), outdated.name()));
        world.recordManualMove();
        any(world.machines())
            .submitCommand(
                new OperatorCommand.Move(line.name(), outdated.name(), Duration.ZERO, ""));
      }
      case 2 -> crashMonitoredService(line);
      case 3 -> {
        shutDown(outdated);
        startAgain(outdated);
      }
      default -> {
        Machine machine = any(current);
        world.trace(machine.name(), "OPERATOR restarts it");
        machine.whenExitedForRestart(_ -> world.scheduler().schedule(0, machine::start));
        machine.restart(30);
      }
    }
  }

  private void crashMonitoredService(Group line) {
    int last = line.resources().size() - 1;
    if (!new ResourceSlot(line, last).isAddress()
        && world.checks().rules().monitors().stream()
            .anyMatch(it -> it.group().equals(line.name()))) {
      world.machines().forEach(it -> it.scripts().crash(line.name(), last, false));
    }
  }

  /** The groups that the change has not touched must fail over, also across a restart. */
  private void failOver() {
    Machine leaving = any(current);
    shutDown(leaving);
    recovery.expectServiceFrom(world.others(leaving));
    runFor(RecoveryCheck.boundWithoutFencing(world) + 5 * Time.SECOND);
    if (world.machines().size() == 2) {
      outdated.crashDaemon();
      outdated.start();
      runFor(world.timing().initdead().toNanos() + RecoveryCheck.boundWithoutFencing(world));
    }
    recovery.end();
    startAgain(leaving);
    runFor(2 * world.timing().deadtime().toNanos());
  }

  private void repair() {
    if (random.nextBoolean()) {
      world.trace(outdated.name(), "REPAIR by ha apply");
      world.changes().apply(outdated, world.groups());
    } else {
      world.trace(outdated.name(), "REPAIR by hand");
      world.changes().copyByHand(outdated, world.groups());
    }
  }

  private void whileDisabled(List<Group> lines, Runnable action) {
    Machine operator = any(current);
    lines.forEach(it -> setDisabled(operator, it, true));
    await(
        "a disabled group does not stop",
        () -> lines.stream().allMatch(it -> current.stream().noneMatch(m -> runsWhole(m, it))));
    runFor(2 * world.timing().deadtime().toNanos());
    action.run();
    lines.forEach(it -> setDisabled(operator, it, false));
  }

  private void setDisabled(Machine operator, Group line, boolean on) {
    world.trace(
        operator.name(), "OPERATOR %s %s".formatted(on ? "disables" : "enables", line.name()));
    operator.submitCommand(
        new OperatorCommand.Administer(
            AdminSetting.Kind.DISABLED,
            line.name().text(),
            on,
            Optional.empty(),
            "root",
            world.wallSeconds()));
  }

  private void awaitService() {
    runFor(4 * world.timing().deadtime().toNanos() + 5 * Time.SECOND);
    await(
        "a group does not run while %s is outdated".formatted(outdated.name()),
        () ->
            world.groups().stream()
                .allMatch(line -> world.machines().stream().anyMatch(it -> runsWhole(it, line))));
  }

  private static boolean runsWhole(Machine machine, Group line) {
    return machine.scripts().runsAll(line.name());
  }

  private void shutDown(Machine machine) {
    world.trace(machine.name(), "OPERATOR shuts it down");
    chaos.keepOff(List.of(machine));
    machine.shutdown();
    await(machine.name() + " does not shut down", () -> !machine.daemonRuns());
  }

  private void startAgain(Machine machine) {
    runFor(Time.SECOND);
    chaos.keepOff(List.of());
    chaos.start(machine);
  }

  private void await(String failure, BooleanSupplier condition) {
    long step = world.timing().keepalive().toNanos();
    require(world.scheduler().await(condition, step, bound), "%s", failure);
  }

  private void runFor(long nanos) {
    world.scheduler().runUntil(world.now() + nanos);
  }

  private <T> T any(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }
}
