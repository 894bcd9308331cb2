package heartbeat4j.sim.trials;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.StopFailure;
import heartbeat4j.protocol.model.policy.Tiebreaker;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.plan.Change;
import heartbeat4j.protocol.plan.NoPlanException;
import heartbeat4j.protocol.plan.Plan;
import heartbeat4j.protocol.plan.Planner;
import heartbeat4j.protocol.resources.GroupRunner;
import heartbeat4j.protocol.safety.resourcechange.ConfigChecksums;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.MultiNodeSetups;
import heartbeat4j.sim.Topology;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Haresources;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Operation;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.SimulatedFences;
import heartbeat4j.sim.world.SimulatedScripts;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One comparison of a plan with the simulator: a random cluster suffers random faults, a random
 * node makes the plan, and then the change really happens.
 */
final class PlanTrial {
  /** The three kinds of change. */
  enum Kind {
    KILL,
    STANDBY,
    RELOAD
  }

  /**
   * The result of a trial.
   *
   * @param noPlan why no plan was made
   * @param difference how the simulator's behaviour differed from the plan
   * @param features what the trial has exercised
   */
  record Result(
      long seed,
      Optional<NoPlanException> noPlan,
      Optional<String> difference,
      Set<String> features) {}

  private static final Timing TIMING =
      new Timing(
          Duration.ofSeconds(1),
          Duration.ofSeconds(3),
          Duration.ofSeconds(5),
          Duration.ofSeconds(10),
          Duration.ofMillis(250));

  /** No plan is requested sooner after a fault: no node would have noticed it. */
  private static final long CHECK_INTERVAL = 4 * Time.SECOND;

  /** Longer than a takeover with self-fencing. */
  private static final long REST = 30 * Time.SECOND;

  private final long seed;
  private final Random random;
  private final List<String> transcript = new ArrayList<>();
  private final Set<String> features = new TreeSet<>();
  private final Haresources files;
  private final World world;

  PlanTrial(long seed, boolean requiredChecks) {
    this.seed = seed;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 1);
    Topology topology = Topology.inTurn(seed / 3);
    ClusterSetup clusterSetup =
        ClusterSetup.heartbeat4jOnly(
                pick(List.of(Failback.ON, Failback.OFF)), topology.machines(), topology.witnesses())
            .with(pick(List.of(GroupMoves.TOGETHER, GroupMoves.LINKED, GroupMoves.ALONE)));
    clusterSetup = topology.quorum() ? clusterSetup : clusterSetup.withoutQuorum();
    this.files = new Haresources(random, clusterSetup);
    List<Group> groups =
        random.nextBoolean()
            ? files.draw(random.nextInt(8) == 0)
            : MultiNodeSetups.groups(random, clusterSetup);
    this.world =
        new World(
            random,
            Faults.NONE,
            TIMING,
            clusterSetup,
            groups,
            Sabotage.NONE,
            Method.CRC,
            transcript::add);
    world.setSelfFence(topology.row() == Row.WATCHDOG);
    if (topology.row() == Row.FENCING) {
      Duration delay = Duration.ofSeconds(random.nextBoolean() ? 0 : 4);
      world.installFences(
          new SimulatedFences.Quality(Time.SECOND, 0, 0, delay, StopFailure.BLOCK), random);
    }
    if (topology.hasTiebreaker()) {
      world.setTiebreaker(new Tiebreaker(List.of(NodeName.of("192.0.2.251"))));
    }
    if (random.nextInt(4) == 0) {
      world.setPingNodes("192.0.2.252");
    }
    world.setHealthChecks(
        new HealthRules(checks(requiredChecks, groups), List.of(), Duration.ZERO, Optional.empty()),
        CHECK_INTERVAL);
    transcript.add("%s %s %s".formatted(topology, clusterSetup, groups));
  }

  private static List<Check> checks(boolean required, List<Group> groups) {
    return List.of(
        new Check(new CheckName("disk"), 1, 1, OptionalInt.empty(), List.of(), required),
        new Check(new CheckName("load"), 1, 1, OptionalInt.of(200), List.of()),
        new Check(
            new CheckName("app"),
            1,
            1,
            required ? OptionalInt.empty() : OptionalInt.of(100),
            List.of(groups.getFirst().name()),
            required));
  }

  List<String> transcript() {
    return transcript;
  }

  /**
   * Runs the trial.
   *
   * @param sabotage falsifies the planner's input
   */
  Result run(UnaryOperator<ClusterSnapshot> sabotage) {
    world.machines().forEach(Machine::start);
    runFor(REST / 2);
    for (int faults = random.nextInt(5); faults > 0; faults--) {
      injectFault();
      // Some plans are requested while the cluster still reacts.
      runFor(
          random.nextInt(8) == 0 ? random.nextLong(CHECK_INTERVAL + Time.SECOND, REST / 3) : REST);
    }
    world.machines().forEach(it -> it.scripts().heal());
    Machine local = pick(liveMachines());
    List<ClusterSnapshot> captured = new ArrayList<>();
    local.input(engine -> captured.add(engine.clusterSnapshot(local.moment()).orElseThrow()));
    ClusterSnapshot snapshot = captured.getFirst();
    Kind kind = Kind.values()[(int) (seed % Kind.values().length)];
    List<Operation> actual = new ArrayList<>();
    world.verifier().observe(actual::add);
    Change change = perform(kind, local);
    Plan plan;
    try {
      plan = Planner.plan(sabotage.apply(snapshot), change, () -> false);
    } catch (NoPlanException e) {
      return new Result(seed, Optional.of(e), Optional.empty(), features);
    }
    runFor(REST);
    if (snapshot.claims().stream().anyMatch(it -> !it.failedOn().isEmpty())) {
      runFor(GroupRunner.RETRY.toNanos());
    }

    transcript.add("%s on %s:%n%s%n%s".formatted(change, local.name(), snapshot, plan));
    noteFeatures(kind, snapshot, plan);
    return new Result(seed, Optional.empty(), difference(snapshot, plan, actual), features);
  }

  private void injectFault() {
    Machine machine = pick(liveMachines());
    Group group = pick(world.groups());
    NodeName node = pick(world.machines()).name();
    // With most nodes down there would be no quorum, and so never a plan.
    boolean spare =
        2 * (liveMachines().size() - 1) > world.machines().size()
            || (world.machines().size() == 2 && liveMachines().size() == 2);
    int fault = random.nextInt(spare ? 0 : 2, 13);
    world.trace(machine.name(), "FAULT %d %s %s".formatted(fault, group.name(), node));
    switch (fault) {
      case 0 -> machine.powerCut();
      case 1 -> machine.shutdown();
      case 2 -> {
        machine.powerCut();
        runFor(REST);
        machine.start();
      }
      case 3, 4 -> world.checks().set(machine, pick(world.checks().checks()).name(), false);
      case 5 ->
          machine.submitCommand(new OperatorCommand.Move(group.name(), node, Duration.ZERO, ""));
      case 6 -> machine.submitCommand(new OperatorCommand.Standby(Holdings.ALL));
      case 7 -> machine.submitCommand(setting(AdminSetting.Kind.STANDBY, node.text()));
      case 8 -> machine.submitCommand(setting(AdminSetting.Kind.DISABLED, group.name().text()));
      case 9 ->
          machine.submitCommand(
              setting(
                  AdminSetting.Kind.MAINTENANCE, random.nextBoolean() ? "" : group.name().text()));
      case 10 -> {
        world.pings().unplugAll(machine);
        runFor(TIMING.deadtime().toNanos());
      }
      default -> failStart(group);
    }
  }

  /** The owner hands the group to a node on which it does not start. */
  private void failStart(Group group) {
    String last = group.resources().getLast().text();
    for (Machine machine : liveMachines()) {
      if (machine.scripts().runsAll(group.name())) {
        pick(world.others(machine))
            .scripts()
            .injectFailure(last, Verb.START, new SimulatedScripts.InjectedFailure(1, false));
        machine.submitCommand(new OperatorCommand.Standby(Holdings.ALL));
      }
    }
  }

  private OperatorCommand setting(AdminSetting.Kind kind, String target) {
    return new OperatorCommand.Administer(
        kind, target, true, Optional.empty(), "root", world.wallSeconds());
  }

  private Change perform(Kind kind, Machine local) {
    Machine target = pick(liveMachines());
    world.trace(target.name(), "CHANGE " + kind);
    return switch (kind) {
      case KILL -> {
        target.powerCut();
        yield new Change.Kill(target.name());
      }
      case STANDBY -> {
        local.submitCommand(setting(AdminSetting.Kind.STANDBY, target.name().text()));
        yield new Change.Standby(target.name());
      }
      case RELOAD -> {
        List<Group> edited = random.nextBoolean() ? reassignLines() : files.edit(world.groups());
        world.machines().forEach(it -> it.reload(edited));
        yield new Change.Reload(world.engineConfig(local.index()).policy());
      }
    };
  }

  /** Gives all lines of one node to another. */
  private List<Group> reassignLines() {
    NodeName from = pick(world.groups()).preferredNode();
    List<NodeName> owners =
        world
            .clusterSetup()
            .names()
            .subList(0, world.clusterSetup().size() - world.clusterSetup().witnesses());
    NodeName to = pick(owners.stream().filter(it -> !it.equals(from)).toList());
    return world.groups().stream()
        .map(it -> it.preferredNode().equals(from) ? new Group(it.name(), to, it.resources()) : it)
        .toList();
  }

  private static List<Operation> operations(Plan.Step step) {
    return switch (step) {
      case Plan.Fence(NodeName node, NodeName victim) ->
          List.of(new Operation.Fencing(node, victim));
      case Plan.Scripts(NodeName node, Verb verb, _, List<Resource> resources) ->
          resources.stream().<Operation>map(it -> new Operation.Script(node, verb, it)).toList();
    };
  }

  private Optional<String> difference(ClusterSnapshot before, Plan plan, List<Operation> actual) {
    boolean alternativeTaken = false;
    for (Plan.Outcome outcome : plan.groups()) {
      if (outcome.effect() != Plan.Effect.REMOVED) {
        List<NodeName> nodes = runningOn(before, outcome.group());
        boolean alternative = outcome.alternative().map(List::of).equals(Optional.of(nodes));
        if (!alternative && !nodes.equals(outcome.to().stream().toList())) {
          return Optional.of("planned %s, but it runs on %s".formatted(outcome, nodes));
        }
        alternativeTaken |= alternative;
      }
    }
    if (alternativeTaken) {
      // The plan lists the steps of its main outcome only.
      features.add("alternative taken");
      return Optional.empty();
    }
    List<Operation> planned = plan.steps().stream().flatMap(it -> operations(it).stream()).toList();
    return sameOperations(planned, actual)
        ? Optional.empty()
        : Optional.of("planned %s, but the nodes did %s".formatted(planned, actual));
  }

  /** A group runs completely, unless maintenance postpones its new line or a part is disabled. */
  private List<NodeName> runningOn(ClusterSnapshot before, GroupName group) {
    boolean partly =
        !before.policy().groups().contains(world.group(group))
            && statuses().anyMatch(it -> it.admin().unmanaged().contains(group.text()));
    List<NodeName> shortened = runningUpToDisabled(before, group);
    if (!shortened.isEmpty()
        && statuses().noneMatch(it -> it.admin().disabled().contains(group.text()))) {
      return shortened;
    }
    return world.machines().stream()
        .filter(it -> partly ? it.scripts().runsAny(group) : it.scripts().runsAll(group))
        .map(Machine::name)
        .toList();
  }

  /** The nodes that run exactly the resources to the left of one that was disabled before. */
  private List<NodeName> runningUpToDisabled(ClusterSnapshot before, GroupName group) {
    List<String> disabled =
        before.settings().stream()
            .filter(it -> it.on() && it.key().kind() == AdminSetting.Kind.DISABLED)
            .flatMap(it -> it.resources().stream())
            .toList();
    List<Resource> line = world.group(group).resources();
    long enabled =
        line.stream()
            .map(it -> ConfigChecksums.checksum(ResourceIdentity.of(it).name()))
            .takeWhile(it -> !disabled.contains(it))
            .count();
    return world.machines().stream()
        .filter(it ->
            enabled > 0
                && enabled < line.size()
                && IntStream.range(0, line.size())
                    .allMatch(i -> it.scripts().runs(group, i) == (i < enabled)))
        .map(Machine::name)
        .toList();
  }

  /** Groups run in parallel, so the order is compared for each line together with the fencing. */
  private boolean sameOperations(List<Operation> planned, List<Operation> actual) {
    if (!effectiveOperations(planned).equals(effectiveOperations(actual))) {
      return false;
    }
    return world.groups().stream()
        .allMatch(line -> orderedOperations(planned, line).equals(orderedOperations(actual, line)));
  }

  /**
   * The sorted operations. Of two lines with one address, the second adds it again only if its
   * status call was the faster one; such a repetition has no effect and is omitted.
   */
  private static List<String> effectiveOperations(List<Operation> operations) {
    List<String> effective = new ArrayList<>();
    Map<String, Verb> last = new TreeMap<>();
    for (Operation operation : operations) {
      if (operation instanceof Operation.Script(NodeName node, Verb verb, Resource resource)) {
        String subject = node + " " + resource.key().what();
        boolean repeated = verb == last.put(subject, verb);
        if (!repeated || !resource.script().equals("IPaddr")) {
          effective.add(subject + " " + verb);
        }
      } else {
        effective.add(operation.toString());
      }
    }
    return effective.stream().sorted().toList();
  }

  /** Omits addresses, which the daemon adds in parallel, and the resources of several lines. */
  private List<Operation> orderedOperations(List<Operation> operations, Group line) {
    return operations.stream()
        .filter(it -> !(it instanceof Operation.Script script) || isOnlyIn(line, script.resource()))
        .toList();
  }

  private boolean isOnlyIn(Group line, Resource resource) {
    return !resource.script().equals("IPaddr")
        && world.groups().stream()
            .filter(it -> it.resources().contains(resource))
            .toList()
            .equals(List.of(line));
  }

  private void noteFeatures(Kind kind, ClusterSnapshot snapshot, Plan plan) {
    plan.groups().forEach(it -> features.add(kind + " " + it.effect()));
    plan.steps().stream()
        .filter(Plan.Fence.class::isInstance)
        .forEach(_ -> features.add("fencing"));
    if (plan.groups().stream().anyMatch(it -> it.effect() == Plan.Effect.NOWHERE)
        && statuses().flatMap(it -> it.quorum().stream()).anyMatch(it -> !it.present())) {
      features.add("quorum loss");
    }
    snapshot.settings().forEach(it -> features.add(it.key().kind().word()));
    snapshot.members().forEach(it -> features.add("node " + it.presence()));
    snapshot.members().stream()
        .filter(it -> !it.penalty().isNone())
        .forEach(_ -> features.add("penalty"));
    snapshot.claims().stream()
        .filter(it -> !it.failedOn().isEmpty())
        .forEach(_ -> features.add("failed start"));
    snapshot.claims().stream()
        .filter(ClusterSnapshot.Claim::manual)
        .forEach(_ -> features.add("manual move"));
  }

  private Stream<Status> statuses() {
    return world.machines().stream().flatMap(it -> it.status().stream());
  }

  private List<Machine> liveMachines() {
    return world.machines().stream().filter(Machine::daemonRuns).toList();
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private void runFor(long nanos) {
    world.scheduler().runUntil(world.now() + nanos);
  }
}
