package heartbeat4j.sim.members;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.sim.RunFeature;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.database.OutsideGuarantee;
import heartbeat4j.sim.database.ReplicatedGroup;
import heartbeat4j.sim.faults.Chaos;
import heartbeat4j.sim.faults.Cuts;
import heartbeat4j.sim.faults.FenceCommandChaos;
import heartbeat4j.sim.faults.RestartChaos;
import heartbeat4j.sim.faults.StateDirectoryChaos;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.trials.DatabaseTrial;
import heartbeat4j.sim.world.ClusterFile;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One run in which an operator changes members, witnesses, quorum and fencing, mixed with faults.
 * Each machine gets and loads each file at a random time, or never. The operator keeps only to the
 * manual's assumptions. After healing, following {@code ha status} must restore the service. Some
 * runs then let a node with outdated files return.
 */
final class MemberSimulation {
  /** Marks a failure of liveness, as opposed to one of safety. */
  static final String NOT_ALIVE = "not alive after healing: ";

  private static final List<NodeName> NAMES =
      ClusterSetup.nodeNames(5).stream().map(NodeName::of).toList();
  private static final List<Group> LINES =
      List.of(World.group("alice", "disk", "web"), World.group("bob", "mail"));

  /** The mean time until an owner fails while it has yet to load a change. */
  private static final int SECONDS_PER_OWNER_FAULT = 10;

  private final Random random;
  private final Row row;
  private final boolean waitForAll;
  private final boolean outdatedNodeReturns;
  private final EditedCluster cluster;
  private final World world;
  private final Chaos chaos;
  private final RestartChaos restarts;
  private final StateDirectoryChaos stateDirectories;
  private final FenceCommandChaos fenceCommands;
  private final boolean hasDatabase;
  private final Optional<DatabaseTrial> database;
  private final List<ClusterFile> files = new ArrayList<>();

  /** The machines that are not started: those without a file, and see {@link #mayRun}. */
  private final List<Machine> off = new ArrayList<>();

  /** The machines that have been members while the cluster was settled. */
  private final List<NodeName> established = new ArrayList<>();

  private MemberSimulation(RunSpec spec, Sabotage sabotage, Consumer<String> transcript) {
    if (spec.trial() != RunSpec.Trial.MEMBERS) {
      throw new IllegalArgumentException("this test cannot run " + spec.text());
    }
    long seed = spec.seed();
    random = new Random(seed * 0x9E3779B97F4A7C15L + 41);
    row = spec.topology().row();
    waitForAll = spec.has(RunFeature.WAIT_FOR_ALL);
    outdatedNodeReturns = spec.has(RunFeature.OUTDATED_MEMBER);
    hasDatabase = spec.has(RunFeature.DATABASE);
    files.add(Stream.generate(this::drawFile).filter(this::keepsRow).findFirst().orElseThrow());
    Faults faults = withoutSuspends(Faults.draw(random, EditedCluster.TIMING.deadtime().toNanos()));
    transcript.accept("seed %d: %s %s%n  %s".formatted(seed, spec.text(), target(), faults));
    cluster = new EditedCluster(random, faults, target(), lines(), sabotage, transcript);
    world = cluster.world();
    world.repairStatusScripts();
    if (hasDatabase) {
      world.checks().monitor(List.of(ReplicatedGroup.MONITOR));
    }
    if (spec.has(RunFeature.UNICAST)) {
      world.network().useUnicast();
    }
    chaos = new Chaos(world, new Random(random.nextLong()));
    restarts = new RestartChaos(world, seed, spec.has(RunFeature.PLANNED_RESTARTS), chaos::start);
    stateDirectories = new StateDirectoryChaos(world, seed, chaos::start);
    fenceCommands = new FenceCommandChaos(world, seed);
    database = hasDatabase ? Optional.of(new DatabaseTrial(world, seed, chaos)) : Optional.empty();
  }

  private List<Group> lines() {
    return hasDatabase
        ? Stream.concat(LINES.stream(), Stream.of(ReplicatedGroup.line(NAMES.getFirst()))).toList()
        : LINES;
  }

  /** Returns the failure with its replay command, if the run fails. */
  static Optional<String> run(RunSpec spec, Sabotage sabotage, Consumer<String> transcript) {
    try {
      new MemberSimulation(spec, sabotage, transcript).run();
      return Optional.empty();
    } catch (OutsideGuarantee e) {
      transcript.accept("ENDS: " + e.getMessage());
      return Optional.empty();
    } catch (RuntimeException e) {
      Stream.of(e.getStackTrace()).forEach(it -> transcript.accept("    at " + it));
      return Optional.of(spec.replayLine(e.toString(), "MemberSimulationTest"));
    }
  }

  /**
   * Removes suspends, during which a watchdog cannot reset its host. Other simulations cover them.
   */
  private static Faults withoutSuspends(Faults f) {
    return new Faults(
        f.links(),
        f.loss(),
        f.duplicates(),
        f.flips(),
        f.replays(),
        f.delayMean(),
        f.cutMean(),
        f.cutLength(),
        f.oneWay(),
        f.crashMean(),
        f.daemonCrashMean(),
        f.pauseMean(),
        f.pauseLength(),
        0,
        f.operatorMean(),
        f.downLength(),
        f.scriptLength(),
        f.scriptFails(),
        f.scriptHangs(),
        0,
        f.driftPartsPerMillion());
  }

  private void run() {
    established.addAll(target().nodes());
    cluster.machines(target()).forEach(Machine::start);
    cluster.run(20);
    updateOff();
    chaos.begin();
    restarts.begin();
    stateDirectories.begin();
    fenceCommands.begin();
    database.ifPresent(DatabaseTrial::begin);
    for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
      Machine owner = anyOwner().orElseGet(chaos::anyMachine);
      beginChange(owner.name());
      rollOut(owner);
    }
    heal();
    settle();
    if (outdatedNodeReturns) {
      if (!target().members().quorum() && target().nodes().size() > 1) {
        returnRemovedNode();
      } else if (target().fenceDevice() && target().owners().size() > 1) {
        returnNodeWithoutDevice();
      }
      settle();
    }
  }

  private void settle() {
    for (int round = 0; round < 40 && unmetCondition().isPresent(); round++) {
      followStatus(round);
      cluster.await(20, () -> unmetCondition().isEmpty());
    }
    unmetCondition()
        .ifPresent(reason -> {
          throw new Violation(NOT_ALIVE + reason);
        });
  }

  private Optional<String> unmetCondition() {
    return cluster
        .unmetCondition(target())
        .or(() -> database.flatMap(it -> it.findFault(cluster.machines(target()))));
  }

  // ---- nodes with outdated files ----

  /**
   * A dead node is removed, and boots with its old files. The manual's assumption: it receives a
   * remaining member, or it has {@code wait_for_all}.
   */
  private void returnRemovedNode() {
    Machine removed = world.machine(target().nodes().get(random.nextInt(target().nodes().size())));
    ClusterFile remaining =
        target()
            .withNodes(target().nodes().stream().filter(it -> !it.equals(removed.name())).toList());
    if (!remaining.isValid()) {
      return;
    }
    retireOtherThan(target());
    cluster.run(3);
    files.add(remaining);
    updateOff();
    cluster.machines(remaining).forEach(it -> cluster.edit(it, remaining));
    settle();
    if (random.nextBoolean()) {
      cluster.rotateKey(remaining);
    }
    if (waitForAll && random.nextBoolean()) {
      Cuts.partition(world, List.of(removed), world.others(removed));
    }
    if (removed.file().isPresent()) {
      requireInaction(removed);
    }
  }

  private void requireInaction(Machine removed) {
    long attempts = world.verifier().fence().attempts();
    world.trace(removed.name(), "RETURNS after its removal");
    removed.start();
    cluster.run(25);
    Verifier.require(
        world.verifier().fence().attempts() == attempts && removed.scripts().active().isEmpty(),
        "the removed node %s has fenced a node or started a resource",
        removed.name());
    retire(removed);
  }

  /** A standby comes back without its fence device, and the guarantee must hold regardless. */
  private void returnNodeWithoutDevice() {
    retireOtherThan(target());
    Machine owner = anyOwner().orElseThrow();
    List<NodeName> standbys =
        target().owners().stream().filter(it -> !it.equals(owner.name())).toList();
    Machine weaker = world.machine(standbys.get(random.nextInt(standbys.size())));
    cluster.reinstall(weaker, target().withProtection(/* device= */ false, target().selfFence()));
    cluster.run(10);
    silence(owner);
    cluster.run(random.nextInt(10));
    if (random.nextBoolean()) {
      weaker.powerCut();
      weaker.start();
    }
    cluster.run(25);
    cluster.edit(weaker, target());
  }

  private void retireOtherThan(ClusterFile file) {
    world.machines().stream().filter(it -> !file.nodes().contains(it.name())).forEach(this::retire);
  }

  // ---- files ----

  private ClusterFile target() {
    return files.getLast();
  }

  private ClusterFile drawFile() {
    List<NodeName> nodes = NAMES.subList(0, 2 + random.nextInt(3));
    return new ClusterFile(
        nodes,
        random.nextInt(3) == 0 ? List.of(nodes.getLast()) : List.of(),
        random.nextInt(5) > 0,
        row == Row.FENCING,
        row == Row.WATCHDOG,
        waitForAll);
  }

  private boolean keepsRow(ClusterFile file) {
    return file.isValid()
        && file.row().compareTo(row) <= 0
        && (!hasDatabase || (file.members().quorum() && file.owners().size() > 1));
  }

  private ClusterFile mutate(ClusterFile file, NodeName owner) {
    NodeName node = NAMES.get(random.nextInt(NAMES.size()));
    List<NodeName> toggled =
        NAMES.stream().filter(it -> file.nodes().contains(it) != it.equals(node)).toList();
    return switch (random.nextInt(11)) {
      case 0 -> files.get(random.nextInt(files.size()));
      case 1 -> file.withWitnessToggled(node);
      case 2 -> file.withNodes(toggled).withWitnessToggled(node);
      case 3 -> file.withQuorum(!file.quorum());
      case 4 -> file.withProtection(random.nextBoolean(), random.nextBoolean());
      case 5, 6 -> file.withWitnessToggled(owner);
      default -> file.withNodes(toggled);
    };
  }

  private void beginChange(NodeName owner) {
    if (cluster.unmetCondition(target()).isEmpty()) {
      established.addAll(target().nodes());
    }
    ClusterFile next =
        Stream.generate(() ->
                random.nextBoolean()
                    ? mutate(target(), owner)
                    : mutate(mutate(target(), owner), owner))
            .filter(it -> keepsRow(it) && !it.equals(target()) && hasEnoughOldMembers(it))
            .findFirst()
            .orElseThrow();
    files.add(next);
    updateOff();
  }

  /** The manual's assumption: new nodes alone form no majority. */
  private boolean hasEnoughOldMembers(ClusterFile file) {
    List<NodeName> added = file.nodes().stream().filter(it -> !established.contains(it)).toList();
    return added.size() < file.nodes().size()
        && !(file.members().quorum() && file.members().isMajority(added));
  }

  /**
   * The manual's assumptions for a list without quorum: a removed node is stopped first and stays
   * stopped while the network is unreliable, and a new node starts after the existing ones have
   * completed the change.
   */
  private boolean mayRun(Machine machine) {
    if (machine.file().isEmpty()) {
      return false;
    }
    boolean needsNoMajority =
        !machine.file().get().members().quorum()
            || machine.loadedFile().filter(it -> !it.members().quorum()).isPresent();
    if (!target().nodes().contains(machine.name())) {
      return !needsNoMajority;
    }
    if (off.contains(machine) && !machine.file().get().equals(target())) {
      return false;
    }
    return !needsNoMajority
        || !machine.members().lists().isEmpty()
        || machine.daemonRuns()
        || world.others(machine).stream().anyMatch(this::hasCompleted);
  }

  private boolean hasCompleted(Machine machine) {
    return established.contains(machine.name())
        && machine.members().lists().equals(List.of(target().members()));
  }

  private void updateOff() {
    List<Machine> now = world.machines().stream().filter(it -> !mayRun(it)).toList();
    now.stream().filter(it -> !off.contains(it)).forEach(Machine::powerCut);
    off.clear();
    off.addAll(now);
    chaos.keepOff(off);
  }

  // ---- faults that are aimed at a change ----

  private Optional<Machine> anyOwner() {
    return cluster.hosts(lines().get(random.nextInt(lines().size()))).stream().findFirst();
  }

  /** Whether another daemon has loaded the newest file before this machine's. */
  private boolean isOutdated(Machine machine) {
    Optional<ClusterFile> newest = Optional.of(target());
    return machine.isResponsive()
        && !machine.loadedFile().equals(newest)
        && world.others(machine).stream().anyMatch(it -> it.loadedFile().equals(newest));
  }

  /** The owner's heartbeats end while its resources stay active. */
  private void silence(Machine owner) {
    long length = random.nextLong(5, 40) * Time.SECOND;
    switch (random.nextInt(3)) {
      case 0 -> {
        world.trace(owner.name(), "DAEMON CRASH");
        owner.crashDaemon();
        world.scheduler().schedule(length, () -> chaos.start(owner));
      }
      case 1 -> {
        world.trace(owner.name(), "PAUSE for %s s".formatted(Time.text(length)));
        owner.pause();
        world.scheduler().schedule(length, owner::resume);
      }
      default -> new Cuts(world, random).isolate(owner, world.now() + length);
    }
  }

  // ---- the operator ----

  /** In a third of the changes, the operator hurries through the machines but forgets the owner. */
  private void rollOut(Machine owner) {
    boolean forgetsOwner = random.nextInt(3) == 0;
    for (int seconds = 5 + random.nextInt(60); seconds > 0; seconds--) {
      cluster.run(1);
      (forgetsOwner ? world.others(owner) : List.of(chaos.anyMachine())).forEach(this::act);
      if (random.nextInt(SECONDS_PER_OWNER_FAULT) == 0 && isOutdated(owner)) {
        silence(owner);
      }
    }
  }

  private void act(Machine machine) {
    if (target().nodes().contains(machine.name())
        && !machine.file().equals(Optional.of(target()))
        && random.nextInt(3) == 0) {
      cluster.edit(machine, target());
    }
    updateOff();
    if (!machine.file().equals(machine.loadedFile()) || !machine.daemonRuns()) {
      switch (random.nextInt(8)) {
        case 0, 1, 2 -> machine.reloadFiles();
        case 3 -> machine.shutdown();
        case 4 -> {
          machine.crashDaemon();
          chaos.start(machine);
        }
        case 5 -> chaos.start(machine);
        default -> {}
      }
    }
  }

  private void heal() {
    chaos.end();
    restarts.heal();
    stateDirectories.heal();
    fenceCommands.heal();
    database.ifPresent(it -> it.heal(() -> target().nodes(), () -> target().owners()));
    world.trace("world", "HEALED");
    world.network().heal();
    for (Machine machine : world.machines()) {
      machine.scripts().heal();
      machine.resume();
    }
    cluster.machines(target()).forEach(it -> cluster.edit(it, target()));
  }

  private void followStatus(int round) {
    updateOff();
    for (Machine machine : cluster.machines(target())) {
      chaos.start(machine);
      if (!machine.loadedFile().equals(machine.file()) && round % 3 < 2) {
        machine.reloadFiles();
      } else if (!machine.loadedFile().equals(machine.file())) {
        machine.shutdown();
      } else if (round >= 3) {
        EditedCluster.obstacles(machine).forEach(it -> remove(machine, it));
      }
    }
  }

  private void remove(Machine by, MemberObstacle obstacle) {
    Machine node = world.machine(obstacle.node());
    switch (obstacle.kind()) {
      case REMOVED_NODE_ALIVE -> retire(node);
      case NODE_UNACCOUNTED, PROTECTION_MISSING, WAITING_FOR_ALL, STORAGE_UNRELEASED -> {
        if (!target().nodes().contains(node.name()) || !node.daemonRuns()) {
          retire(node);
          by.submitCommand(new OperatorCommand.ConfirmFence(node.name()));
        }
      }
      case MEMBER_CHANGE_PENDING -> {
        retireOtherThan(target());
        by.submitCommand(new OperatorCommand.AcceptMembers());
      }
      case MEMBERS_DIFFER,
          OMITTED_BY_PEER,
          PEER_HOLDS_STARTS,
          PEER_KEY_DIFFERS,
          LINKS_UNRESOLVED -> {}
    }
  }

  private void retire(Machine machine) {
    world.trace(machine.name(), "IS POWERED OFF by the operator");
    machine.powerCut();
    if (!target().nodes().contains(machine.name())) {
      machine.removeFile();
    }
    updateOff();
  }
}
