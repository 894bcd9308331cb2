package heartbeat4j.sim.trials;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Role;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.Simulation;
import heartbeat4j.sim.checks.RequiredCheckSafety;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.faults.HealthChaos;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One simulation with required checks. During the faults, {@link HealthChaos} changes their results
 * and {@link RequiredCheckSafety} applies. After the healing, they fail on some nodes and then on
 * all, and the groups must stop there and run elsewhere.
 */
final class RequiredCheckTrial {
  private final Simulation simulation;
  private final World world;
  private final Random random;
  private final List<Check> checks = new ArrayList<>();

  /**
   * Adds one or two checks to the run's cluster.
   *
   * @param enforced false configures them as ordinary checks, which the trial must detect
   */
  RequiredCheckTrial(RunSpec spec, boolean enforced, Consumer<String> transcript) {
    simulation = new Simulation(spec, Sabotage.NONE, transcript);
    world = simulation.world();
    random = new Random(spec.seed() * 0x9E3779B97F4A7C15L + 61);
    for (int i = random.nextInt(2); i < 2; i++) {
      GroupName one = world.groups().get(random.nextInt(world.groups().size())).name();
      checks.add(
          new Check(
              new CheckName("required" + i),
              1 + random.nextInt(3),
              1 + random.nextInt(3),
              OptionalInt.empty(),
              random.nextBoolean() ? List.of(one) : List.of(),
              enforced));
    }
    transcript.accept(checks.toString());
    checks.forEach(world.checks()::add);
    checks.forEach(world.verifier().requiredChecks()::require);
  }

  void run() {
    setResults(0.7);
    simulation.runUntilRecovered();
    for (double passing : List.of(0.5, 0.0, 0.5, 1.0)) {
      setResults(passing);
      awaitPlacement();
    }
  }

  private void setResults(double passing) {
    for (Machine machine : world.machines()) {
      checks.forEach(it -> world.checks().set(machine, it.name(), random.nextDouble() < passing));
    }
  }

  /** Waits until the placement has been right for longer than any check needs to react. */
  private void awaitPlacement() {
    long end = world.now() + simulation.livenessBound();
    long steady = world.checks().reactionNanosMax() + world.timing().deadtime().toNanos();
    long rightSince = world.now();
    while (world.now() < rightSince + steady) {
      world.scheduler().runUntil(world.now() + world.timing().keepalive().toNanos());
      List<String> faults = world.groups().stream().flatMap(it -> findFault(it).stream()).toList();
      if (!faults.isEmpty()) {
        Verifier.require(world.now() < end, "%s at %s s", faults, Time.text(world.now()));
        rightSince = world.now();
      }
    }
  }

  private Optional<String> findFault(Group group) {
    List<Machine> owners = world.eligibleOwners(group);
    for (Machine machine : owners) {
      Optional<Role> role = world.verifier().roles().lastRole(machine, group.name());
      if (fails(machine, group)
          && (runsOwnResource(machine, group) || !role.equals(Optional.of(Role.FAULT)))) {
        return Optional.of(
            "%s is not stopped with FAULT on %s".formatted(group.name(), machine.name()));
      }
    }
    boolean mustRun =
        owners.stream().noneMatch(it -> fails(it, group))
            || (hasHandovers() && owners.stream().anyMatch(this::passesAll));
    boolean runs = world.machines().stream().anyMatch(it -> it.scripts().runsAll(group.name()));
    return mustRun && !runs ? Optional.of(group.name() + " runs nowhere") : Optional.empty();
  }

  /** A resource that another line names may run for that line. */
  private boolean runsOwnResource(Machine machine, Group group) {
    List<String> shared =
        world.groups().stream()
            .filter(it -> !it.equals(group))
            .flatMap(RequiredCheckTrial::slots)
            .map(ResourceSlot::id)
            .toList();
    return slots(group).anyMatch(it -> !shared.contains(it.id()) && machine.scripts().runs(it));
  }

  private static Stream<ResourceSlot> slots(Group group) {
    return IntStream.range(0, group.resources().size()).mapToObj(i -> new ResourceSlot(group, i));
  }

  private boolean hasHandovers() {
    return !world.clusterSetup().hasHeartbeat3()
        || !world.clusterSetup().failbacks().contains(Failback.LEGACY);
  }

  private boolean passesAll(Machine machine) {
    return world.groups().stream().noneMatch(it -> fails(machine, it));
  }

  private boolean fails(Machine machine, Group group) {
    return world.kind(machine.index()) != NodeProgram.Kind.HEARTBEAT3
        && checks.stream()
            .filter(it -> it.appliesTo(group.name()))
            .anyMatch(it -> !world.checks().isPassing(machine, it.name()));
  }
}
