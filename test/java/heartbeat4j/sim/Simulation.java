package heartbeat4j.sim;

import heartbeat4j.config.DefaultPolicy;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.RunSpec.Trial;
import heartbeat4j.sim.checks.Coverage;
import heartbeat4j.sim.checks.Exemptions;
import heartbeat4j.sim.checks.RecoveryCheck;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.database.OutsideGuarantee;
import heartbeat4j.sim.database.ReplicatedGroup;
import heartbeat4j.sim.faults.AbsentNodes;
import heartbeat4j.sim.faults.AdminChaos;
import heartbeat4j.sim.faults.Chaos;
import heartbeat4j.sim.faults.ClearChaos;
import heartbeat4j.sim.faults.DelayChaos;
import heartbeat4j.sim.faults.FenceCommandChaos;
import heartbeat4j.sim.faults.HealthChaos;
import heartbeat4j.sim.faults.Heartbeat3Repairs;
import heartbeat4j.sim.faults.HeldDiskChaos;
import heartbeat4j.sim.faults.HostChaos;
import heartbeat4j.sim.faults.LeaseChaos;
import heartbeat4j.sim.faults.OfflineApplyChaos;
import heartbeat4j.sim.faults.OneWayFailure;
import heartbeat4j.sim.faults.PingChaos;
import heartbeat4j.sim.faults.RestartChaos;
import heartbeat4j.sim.faults.ServiceChaos;
import heartbeat4j.sim.faults.StateDirectoryChaos;
import heartbeat4j.sim.faults.TiebreakChaos;
import heartbeat4j.sim.faults.UnguardedNodes;
import heartbeat4j.sim.faults.WatchdogChaos;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.trials.CleanStopTrial;
import heartbeat4j.sim.trials.DatabaseTrial;
import heartbeat4j.sim.trials.IdleNodeFailure;
import heartbeat4j.sim.trials.OutdatedNodeTrial;
import heartbeat4j.sim.trials.PlannedMove;
import heartbeat4j.sim.trials.ReloadTrial;
import heartbeat4j.sim.trials.RestartWithAbsentNode;
import heartbeat4j.sim.trials.UnmonitoredCrashTrial;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Haresources;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.OutsideWorld;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.SimulatedFences;
import heartbeat4j.sim.world.SimulatedScripts;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Runs one {@link RunSpec}. First, faults are injected while the safety checks must hold; then
 * everything heals, and every group must come to run on exactly one node.
 */
public final class Simulation {
  /** The result and statistics of one run. */
  public record Report(
      RunSpec spec,
      Optional<String> failure,
      long traceHash,
      long simulatedNanos,
      long packets,
      long restarts,
      Row row,
      Coverage coverage,
      Exemptions exemptions) {
    public static Report of(RunSpec spec, Optional<String> failure, World world, long restarts) {
      return new Report(
          spec,
          failure,
          world.traceHash(),
          world.now(),
          world.packets(),
          restarts,
          Row.of(world),
          world.verifier().coverage(),
          world.verifier().exemptions());
    }

    public String replayLine() {
      return spec.replayLine(failure.orElse("ok"), "SimulationTest");
    }
  }

  private static final Duration[] KEEPALIVES = {
    Duration.ofMillis(100), Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofSeconds(2)
  };

  private static final long INITDEAD_MILLIS_MAX = 120_000;

  private final RunSpec spec;
  private final World world;
  private final Chaos chaos;
  private final Random faultRandom;
  private final PingChaos pingChaos;
  private final LeaseChaos leaseChaos;
  private final RestartChaos restartChaos;
  private final TiebreakChaos tiebreakChaos;
  private final HealthChaos healthChaos;
  private final ServiceChaos serviceChaos;
  private final PlannedMove plannedMove;
  private final IdleNodeFailure idleNodeFailure;

  private final Optional<HostChaos> hostChaos;
  private final Optional<OfflineApplyChaos> offlineApply;
  private final Optional<AdminChaos> adminChaos;
  private final FenceCommandChaos fenceCommands;
  private final StateDirectoryChaos stateDirectories;
  private final WatchdogChaos watchdogs;
  private final ClearChaos clears;
  private final Optional<HeldDiskChaos> heldDisks;
  private final Optional<DelayChaos> delays;
  private final Optional<DatabaseTrial> database;
  private final Timing timing;
  private final Consumer<String> transcript;
  private final Optional<AbsentNodes> absentNodes;
  private final RecoveryCheck recovery;
  private long healedAt;

  public Simulation(RunSpec spec, Sabotage sabotage, Consumer<String> transcript) {
    if (spec.trial() != Trial.PLACEMENT && spec.trial() != Trial.GUARANTEES) {
      throw new IllegalArgumentException("this test cannot run " + spec.text());
    }
    this.spec = spec;
    this.transcript = transcript;
    long seed = spec.seed();
    Random random = new Random(seed * 0x9E3779B97F4A7C15L + 1);
    this.timing = drawTiming(random);
    Faults faults = drawFaults(random);
    ClusterSetup drawn = drawSetup(random);
    List<Group> groups = drawGroups(random, drawn);
    ClusterSetup clusterSetup =
        drawn.with(spec.moves().orElseGet(() -> GroupMoves.defaultFor(drawn.size(), groups)));
    if (testsGuarantees() && !usesHeartbeat3Protocol() && !spec.has(RunFeature.DEFAULT_SETTINGS)) {
      RunSpec.skipDraw(random);
    }
    transcript.accept(
        "seed %d: %s%n  %s %s groups %s%n  %s"
            .formatted(seed, spec.text(), timing, clusterSetup, groups, faults));
    Method method = spec.has(RunFeature.SHA1) ? Method.SHA1 : Method.CRC;
    this.world =
        new World(random, faults, timing, clusterSetup, groups, sabotage, method, transcript);
    this.faultRandom = new Random(random.nextLong());
    this.chaos = new Chaos(world, faultRandom);
    this.pingChaos = new PingChaos(world, spec);
    this.leaseChaos = new LeaseChaos(world, seed);
    this.restartChaos =
        new RestartChaos(world, seed, spec.has(RunFeature.PLANNED_RESTARTS), chaos::start);
    this.fenceCommands = new FenceCommandChaos(world, seed);
    this.stateDirectories = new StateDirectoryChaos(world, seed, chaos::start);
    this.watchdogs = new WatchdogChaos(world, seed);
    this.clears = new ClearChaos(world, spec);
    this.heldDisks = ifEnabled(RunFeature.HELD_DISKS, () -> new HeldDiskChaos(world, seed));
    this.delays = ifEnabled(RunFeature.LONG_DELAYS, () -> new DelayChaos(world, seed, chaos));
    installFencing();
    this.tiebreakChaos = new TiebreakChaos(world, spec);
    this.healthChaos = new HealthChaos(world, spec);
    this.serviceChaos = new ServiceChaos(world, spec);
    this.plannedMove = new PlannedMove(world, spec);
    this.idleNodeFailure = new IdleNodeFailure(world, spec);
    if (spec.has(RunFeature.RELEASE_SWITCHES)) {
      world.randomizeReleases(new Random(seed * 0x9E3779B97F4A7C15L + 7));
    }
    this.absentNodes = drawAbsentNodes();
    this.recovery = new RecoveryCheck(world, restartChaos);
    this.hostChaos = testsGuarantees() ? Optional.of(createHostChaos()) : Optional.empty();
    this.offlineApply = ifEnabled(RunFeature.OFFLINE_APPLY, this::createOfflineApply);
    this.adminChaos =
        ifEnabled(RunFeature.ADMINISTRATION, () -> new AdminChaos(world, spec, chaos));
    this.database = ifEnabled(RunFeature.DATABASE, () -> new DatabaseTrial(world, seed, chaos));
    if (testsGuarantees()) {
      world.repairStatusScripts();
    }
    if (spec.has(RunFeature.DEFAULT_SETTINGS)) {
      useDefaults();
    }
  }

  private boolean testsGuarantees() {
    return spec.trial() == Trial.GUARANTEES;
  }

  private boolean usesHeartbeat3Protocol() {
    return spec.moves().equals(Optional.of(GroupMoves.AS_HEARTBEAT));
  }

  private <T> Optional<T> ifEnabled(RunFeature feature, Supplier<T> generator) {
    return spec.has(feature) ? Optional.of(generator.get()) : Optional.empty();
  }

  private HostChaos createHostChaos() {
    return new HostChaos(world, spec.seed(), serviceChaos);
  }

  private OfflineApplyChaos createOfflineApply() {
    return new OfflineApplyChaos(world, spec.seed(), chaos, hostChaos.orElseThrow(), serviceChaos);
  }

  /** Uses its own random generator, so that the other faults of a seed are unaffected. */
  private void installFencing() {
    Random random = new Random(spec.seed() * 0x9E3779B97F4A7C15L + 2);
    RunSpec.skipDraw(random);
    Row row = spec.topology().row();
    if (row == Row.FENCING) {
      // With a longer deadtime, every attempt could exceed the device's time limit.
      long deadtime =
          Math.min(timing.deadtime().toNanos(), (testsGuarantees() ? 10 : 20) * Time.SECOND);
      world.installFences(SimulatedFences.Quality.draw(random, deadtime), random);
    }
    world.setSelfFence(row == Row.WATCHDOG);
  }

  private Faults drawFaults(Random random) {
    Faults drawn = Faults.draw(random, timing.deadtime().toNanos());
    if (!spec.has(RunFeature.HEARTBEAT3)) {
      return drawn;
    }
    return random.nextInt(3) == 0 ? drawn.withoutFailures() : drawn.withHonestScripts();
  }

  private Optional<AbsentNodes> drawAbsentNodes() {
    return world.mayUseHeartbeat3Protocol()
        ? Optional.empty()
        : AbsentNodes.draw(world, faultRandom);
  }

  private void useDefaults() {
    world.setLimits(DefaultPolicy.POLICY.limits());
    world.setLease(DefaultPolicy.POLICY.lease());
    world.setFlaps(DefaultPolicy.POLICY.flaps());
    world.setProbesAddresses(DefaultPolicy.POLICY.probesAddresses());
  }

  private ClusterSetup drawSetup(Random random) {
    if (spec.has(RunFeature.HEARTBEAT3)) {
      return ClusterSetup.mixed(random, spec.seed() % 2 == 0);
    }
    if (spec.topology().machines() > 2) {
      return MultiNodeSetups.drawSetup(random, spec.topology());
    }
    return ClusterSetup.heartbeat4jOnly(Failback.values()[random.nextInt(3)]);
  }

  public static Report run(RunSpec spec, Sabotage sabotage, Consumer<String> transcript) {
    if (spec.trial() == Trial.RELOADS) {
      return ReloadTrial.run(spec, sabotage, transcript);
    }
    Simulation simulation = new Simulation(spec, sabotage, transcript);
    Optional<String> failure = Optional.empty();
    try {
      simulation.run();
    } catch (OutsideGuarantee e) {
      transcript.accept("ENDS: " + e.getMessage());
    } catch (RuntimeException e) {
      failure = Optional.of(e instanceof Violation ? e.getMessage() : e.toString());
      transcript.accept("FAILED: " + e);
      for (StackTraceElement element : e.getStackTrace()) {
        transcript.accept("    at " + element);
      }
    }
    return Report.of(spec, failure, simulation.world, simulation.chaos.restarts());
  }

  private Timing drawTiming(Random random) {
    if (testsGuarantees()) {
      RunSpec.skipDraw(random);
    }
    if (spec.has(RunFeature.DEFAULT_SETTINGS)) {
      return DefaultPolicy.POLICY.timing();
    }
    int slowest = spec.has(RunFeature.HEARTBEAT3) || testsGuarantees() ? 2 : 0;
    int retransmitMillisMin = testsGuarantees() ? 240 : 20;
    Duration keepalive = KEEPALIVES[slowest + random.nextInt(KEEPALIVES.length - slowest)];
    Duration deadtime = keepalive.multipliedBy(3 + random.nextInt(8));
    // Many installations wait two minutes for the network, whatever their deadtime.
    Duration initdead =
        random.nextInt(3) == 0
            ? Duration.ofMillis(random.nextLong(deadtime.toMillis(), INITDEAD_MILLIS_MAX + 1))
            : deadtime.multipliedBy(1 + random.nextInt(3));
    return new Timing(
        keepalive,
        deadtime.dividedBy(2),
        deadtime,
        initdead,
        Duration.ofMillis(retransmitMillisMin + random.nextInt(250 - retransmitMillisMin)));
  }

  private List<Group> drawGroups(Random random, ClusterSetup clusterSetup) {
    if (testsGuarantees()) {
      Random separate = new Random(spec.seed() * 0x9E3779B97F4A7C15L + 31);
      // Heartbeat 3 takes its own lines whatever its peer holds, so the manual excludes that.
      boolean tied = !usesHeartbeat3Protocol() && separate.nextInt(12) == 0;
      List<Group> lines = new ArrayList<>(new Haresources(random, clusterSetup).draw(tied));
      if (spec.has(RunFeature.DATABASE)) {
        lines.add(ReplicatedGroup.line(lines.get(separate.nextInt(lines.size())).preferredNode()));
      }
      return List.copyOf(lines);
    }
    if (spec.has(RunFeature.MANY_GROUPS)) {
      return manyGroups();
    }
    if (clusterSetup.isMultiNode()) {
      return MultiNodeSetups.groups(random, clusterSetup);
    }
    List<Group> groups = new ArrayList<>();
    groups.add(World.group("alice", "192.0.2.10", "web", "log"));
    if (random.nextInt(2) == 0) {
      groups.add(World.group("bob", "mail"));
    }
    if (random.nextInt(3) == 0) {
      groups.add(World.group("alice", "floatip::a"));
    }
    return List.copyOf(groups);
  }

  /** Enough groups for heartbeats to use the compact ownership report. */
  private static List<Group> manyGroups() {
    return IntStream.range(0, 12)
        .mapToObj(
            i -> World.group(i % 3 == 0 ? "bob" : "alice", i == 0 ? "192.0.2.10" : "service" + i))
        .toList();
  }

  /** Runs up to the healing with another placement; throws if a check fails. */
  public static void runFaultPhase(
      RunSpec spec, PlacementFactory placement, Consumer<String> transcript) {
    Simulation simulation = new Simulation(spec, Sabotage.NONE, transcript);
    simulation.world.setPlacement(placement);
    simulation.injectFaults();
  }

  private void injectFaults() {
    chaos.begin();
    chaos.scheduleFault(pingChaos.mean(), pingChaos::unplug);
    leaseChaos.begin();
    restartChaos.begin();
    tiebreakChaos.begin();
    healthChaos.begin();
    serviceChaos.begin();
    hostChaos.ifPresent(HostChaos::begin);
    if (offlineApply.isPresent()) {
      offlineApply.get().begin();
      world.machines().stream()
          .filter(it -> (spec.seed() + it.index()) % 2 == 0)
          .forEach(it -> it.scripts().runShortOfResources());
    }
    if (testsGuarantees()) {
      fenceCommands.begin();
      stateDirectories.begin();
      watchdogs.begin();
      clears.begin();
    }
    heldDisks.ifPresent(HeldDiskChaos::begin);
    delays.ifPresent(DelayChaos::begin);
    database.ifPresent(DatabaseTrial::begin);
    adminChaos.ifPresent(it -> it.begin(hostChaos.orElseThrow()));
    if (world.clusterSetup().isMultiNode() || world.tiebreaker().isConfigured()) {
      audit();
    }
    world
        .scheduler()
        .runUntil(
            timing.deadtime().toNanos()
                * (10
                    + faultRandom.nextInt(timing.equals(DefaultPolicy.POLICY.timing()) ? 10 : 40)));
  }

  public World world() {
    return world;
  }

  /** Injects the faults, heals them, and waits until every group runs. */
  public void runUntilRecovered() {
    injectFaults();
    heal();
    adminChaos.ifPresent(it -> it.heal(livenessBound()));
    pingChaos.awaitPingComparison();
    serviceChaos.awaitFailuresCleared();
    world.scheduler().runUntil(chaos.timedMovesEnd());
    absentNodes.ifPresent(this::awaitMajority);
    awaitLiveness();
    recovery.end();
    awaitOutsideWorld();
    requireNoAlarm();
  }

  /** Heartbeat 3 sends no notifications, and repeats no start. */
  private void awaitOutsideWorld() {
    if (world.mayUseHeartbeat3Protocol()) {
      return;
    }
    long end = world.now() + livenessBound();
    OutsideWorld outside = world.verifier().outside();
    for (Optional<String> wrong = outside.findMisdirected();
        wrong.isPresent();
        wrong = outside.findMisdirected()) {
      Verifier.require(world.now() < end, "after healing, %s", wrong.get());
      awaitLiveness();
    }
  }

  private void run() {
    runUntilRecovered();
    if (database.isPresent()) {
      awaitFinalPlacement(world.machines());
      database.get().verify(livenessBound());
      awaitFinalPlacement(world.machines());
    }
    if (spec.has(RunFeature.UNMONITORED_CRASH) && !spec.has(RunFeature.MONITORS)) {
      awaitFinalPlacement(world.machines());
      new UnmonitoredCrashTrial(world, spec.seed()).run();
    }
    if (delays.isPresent()) {
      delays.get().disturbHealthyCluster();
      awaitLiveness();
    }
    if (testsGuarantees()) {
      requireServiceUnderOneWayCut();
      return;
    }
    pingChaos.verifyPlacement(this::awaitLiveness, livenessBound());
    healthChaos.verifyPlacement(this::awaitLiveness, livenessBound());
    serviceChaos.verifyPlacement(this::awaitLiveness, livenessBound());
    plannedMove.verify(livenessBound());
    idleNodeFailure.verify(chaos::start);
    awaitCleanShutdown();
  }

  /**
   * A fence attempt, a crash that was detected late, or the good results that a health check needs
   * can outlast the recovery of the groups.
   */
  private void requireNoAlarm() {
    awaitStopsOfRemovedResources();
    awaitRepeatedStrayChecks();
    awaitStartRetries();
    long end = world.now() + livenessBound();
    long risenAndReported = world.checks().risenAt() + timing.keepalive().toNanos();
    if (world.now() < risenAndReported) {
      world.scheduler().runUntil(risenAndReported);
    }
    while (serviceChaos.isFailureReported()
        || world.fences().filter(it -> it.isInProgress(world.machines())).isPresent()) {
      Verifier.require(world.now() < end, "the cluster does not become healthy");
      serviceChaos.awaitFailuresCleared();
      awaitLiveness();
    }
    awaitReportOfRepairedStarts();
    world.verifier().verdicts().requireNoAlarm();
  }

  /** The peers show a failed start until the first heartbeat after a successful one. */
  private void awaitReportOfRepairedStarts() {
    world.machines().stream()
        .flatMapToLong(it -> it.scripts().startRepairedAt().stream())
        .max()
        .ifPresent(at -> world.scheduler().runUntil(at + 2 * timing.keepalive().toNanos()));
  }

  /** A failed check clears no report of a stray copy, and the next one follows after 30 s. */
  private void awaitRepeatedStrayChecks() {
    long interval = 30 * Time.SECOND;
    if (world.machines().stream()
        .filter(it -> it.scripts().hasFailedSince(Verb.STATUS, world.now() - interval))
        .anyMatch(it -> !Verdicts.subjectsOf(it, "stray_resource").isEmpty())) {
      world.scheduler().runUntil(world.now() + interval);
      awaitLiveness();
    }
  }

  /** A resource whose start has failed counts as failed until the retry, even if it still runs. */
  private void awaitStartRetries() {
    long interval = 60 * Time.SECOND;
    if (world.machines().stream()
        .filter(it -> it.scripts().hasFailedSince(Verb.START, world.now() - interval))
        .anyMatch(this::reportsGroupWithFailedStart)) {
      world.scheduler().runUntil(world.now() + interval);
      awaitLiveness();
    }
  }

  private boolean reportsGroupWithFailedStart(Machine machine) {
    return world.groups().stream()
        .filter(it -> machine.scripts().hasFailedLastStart(it.name()))
        .anyMatch(
            it -> Verdicts.subjectsOf(machine, "group_incomplete").contains(it.name().text()));
  }

  /** A removed resource whose stop has failed runs until the retry, which is rightly reported. */
  private void awaitStopsOfRemovedResources() {
    if (world.machines().stream()
        .filter(it -> it.scripts().awaitsStopRetry())
        .anyMatch(this::runsRemovedResource)) {
      world.scheduler().runUntil(world.now() + SimulatedScripts.stopRetryNanos(world));
      awaitLiveness();
    }
  }

  private boolean runsRemovedResource(Machine machine) {
    List<Resource> configured =
        world.groups().stream().flatMap(it -> it.resources().stream()).toList();
    return machine.scripts().active().stream()
        .anyMatch(slot -> configured.stream().noneMatch(slot.resource()::isSameAs));
  }

  private void requireServiceUnderOneWayCut() {
    idleNodeFailure.awaitFailuresForgotten();
    if (offlineApply.isPresent()) {
      Haresources editor = hostChaos.orElseThrow().editor();
      new OutdatedNodeTrial(
              world, spec.seed(), chaos, recovery, editor, serviceChaos, livenessBound())
          .run(this::awaitFinalPlacement);
    }
    new RestartWithAbsentNode(world, spec.seed(), chaos).check(this::awaitFinalPlacement);
    adminChaos.ifPresent(it -> it.verifyRandomSetting(this::awaitLiveness, livenessBound()));
    CleanStopTrial cleanStop = new CleanStopTrial(world);
    if (spec.has(RunFeature.CLEAN_STOP)) {
      cleanStop.runAndHeal(spec.seed(), chaos);
      awaitFinalPlacement(world.machines());
    }
    if (!world.clusterSetup().isMultiNode() || !world.clusterSetup().quorum()) {
      // Without quorum, a fenced node that boots behind the cut would fence its peers in
      // turn.
      chaos.stopRestarting();
    }
    OneWayFailure.cut(world, faultRandom);
    OneWayFailure.requireService(world);
    if (world.verifier().verdicts().isOkOnAnyNode()) {
      chaos.stopRestarting();
      cleanStop.requireServiceWithout(
          world.machines().get(faultRandom.nextInt(world.machines().size())));
    }
  }

  /** A failback that flap damping delays would otherwise be blamed on the next operator action. */
  private void awaitFinalPlacement(List<Machine> present) {
    awaitLiveness(present);
    long end = world.now() + livenessBound();
    while (world.now() < end
        && (present.stream().anyMatch(Simulation::hasDampedMove)
            || mayPostponeFailbackForHealth(present))) {
      while (world.now() < end && mayPostponeFailbackForHealth(present)) {
        world.scheduler().runUntil(world.now() + timing.deadtime().toNanos());
      }
      awaitLiveness(present);
    }
  }

  /** Whether a node has a poor local health score while another runs a group that may return. */
  private boolean mayPostponeFailbackForHealth(List<Machine> present) {
    return world.failback() != Failback.OFF
        && present.stream().anyMatch(it -> runsForeignGroup(it, world.machines()))
        && present.stream()
            .flatMap(it -> it.status().stream())
            .anyMatch(it -> it.condition().health() > 0);
  }

  private void audit() {
    world.verifier().audit();
    world.scheduler().schedule(timing.keepalive().toNanos(), this::audit);
  }

  // ---- healing ----

  private void heal() {
    chaos.end();
    healedAt = world.now();
    world.trace("world", "HEALED");
    world.network().heal();
    world.repairStatusScripts();
    pingChaos.heal();
    leaseChaos.heal();
    restartChaos.heal();
    fenceCommands.heal();
    stateDirectories.heal();
    watchdogs.heal();
    clears.heal();
    heldDisks.ifPresent(HeldDiskChaos::heal);
    delays.ifPresent(DelayChaos::heal);
    database.ifPresent(DatabaseTrial::heal);
    tiebreakChaos.heal();
    healthChaos.heal();
    serviceChaos.heal();
    hostChaos.ifPresent(HostChaos::heal);
    offlineApply.ifPresent(OfflineApplyChaos::heal);
    world.fences().ifPresent(SimulatedFences::heal);
    // An operator can end the settings only while all nodes are present.
    absentNodes
        .filter(_ -> adminChaos.isEmpty())
        .ifPresentOrElse(this::leaveOut, () -> recovery.expectServiceFrom(world.machines()));
    for (Machine machine : world.machines()) {
      machine.scripts().heal();
      machine.wakeUp();
      machine.resume();
      chaos.start(machine);
    }
    chaos.restartOnExit();
  }

  public long livenessBound() {
    // Allows for two rounds of retries of failed groups, a standby that runs into its timeouts,
    // and the longest scripts that began before the healing.
    long retries = Duration.ofSeconds(60 * 3 + 20 * 11).plus(world.limits().stop()).toNanos();
    return timing.initdead().toNanos() * 2
        + timing.deadtime().toNanos() * 4
        + retries
        + failedStartDelay()
        + optionalMoveDelay();
  }

  /** Optional moves wait for flap damping, health checks and a node's recovery from stalls. */
  private long optionalMoveDelay() {
    long deadtime = timing.deadtime().toNanos();
    long stallRecovery = 4 * Math.max(5 * deadtime, Duration.ofSeconds(10).toNanos());
    return tiebreakChaos.extraLivenessNanos() + healthChaos.extraLivenessNanos() + stallRecovery;
  }

  /** A group is not offered for some minutes to a node on which it failed to start. */
  private long failedStartDelay() {
    boolean offered =
        world.clusterSetup().isMultiNode()
            || !world.pings().names().isEmpty()
            || healthChaos.isEnabled();
    return offered ? Duration.ofMinutes(5).toNanos() : 0;
  }

  private void leaveOut(AbsentNodes absent) {
    chaos.keepOff(absent.withoutPower());
    absent.leave();
    UnguardedNodes.confirmWhile(world, absent.present(), absent::areAbsent);
    recovery.expectServiceFrom(absent.present());
  }

  /** Verifies that the remaining machines run everything while some are absent. */
  private void awaitMajority(AbsentNodes absent) {
    if (adminChaos.isPresent()) {
      leaveOut(absent);
    }
    if (world.clusterSetup().isMultiNode()) {

      awaitLiveness(absent.present());
    } else {
      awaitSurvivor(absent.present());
    }
    chaos.keepOff(List.of());
    absent.comeBack(chaos::start);
    recovery.expectServiceFrom(world.machines());
  }

  /** The survivor of a pair has no peer to agree with, so it only has to run every group. */
  private void awaitSurvivor(List<Machine> survivor) {
    long end = world.now() + livenessBound();
    while (!areRunningAllGroups(survivor)) {
      Verifier.require(world.now() < end, "%s does not take over", survivor.getFirst().name());
      world.scheduler().runUntil(world.now() + timing.keepalive().toNanos());
    }
  }

  private void awaitLiveness() {
    awaitLiveness(world.machines());
  }

  private void awaitLiveness(List<Machine> present) {
    Heartbeat3Repairs repairs = new Heartbeat3Repairs(world, healedAt, chaos::start);
    long end = world.now() + livenessBound();
    if (world.clusterSetup().hasHeartbeat3()
        || world.clusterSetup().isMultiNode()
        || restartChaos.isEnabled()
        || testsGuarantees()) {
      // The cluster may only appear settled: nodes may not have seen each other yet, one may
      // just have stalled or be about to restart, and Heartbeat 3 hands over a group half a
      // minute after its start failed.
      Duration pause = Duration.ofSeconds(world.clusterSetup().hasHeartbeat3() ? 35 : 20);
      world.scheduler().runUntil(world.now() + pause.toNanos());
    }
    Optional<String> missing = unsettledReason(present);
    while (missing.isPresent()) {
      if (world.now() >= end) {
        throw new Violation(
            "not alive %s s after healing: %s"
                .formatted(Time.text(livenessBound()), missing.get()));
      }
      world.machines().forEach(repairs::repair);
      world.scheduler().runUntil(world.now() + timing.keepalive().toNanos());
      missing = unsettledReason(present);
    }
    // A settled cluster must stay settled, except for a failback that was reported as delayed.
    boolean held =
        world.clusterSetup().hasHeartbeat3()
            && present.stream().anyMatch(Simulation::hasDampedMove);
    long failedStarts = failedStarts(present);
    boolean delayed = mayAwaitPreemptDelay(present);
    world.scheduler().runUntil(world.now() + timing.deadtime().toNanos() * 2);
    if ((delayed || failedStarts(present) < failedStarts)
        && world.verifier().unmetCondition(present).isPresent()) {
      // The delay has just ended or a failed start has just been forgotten, so a failback is due:
      // check again after it.
      awaitLiveness(present);
      return;
    }
    database.ifPresent(it -> it.awaitEndOfStartWithoutMajority(present));
    if (held && world.verifier().unmetCondition(present).isPresent()) {
      world.scheduler().runUntil(world.now() + Duration.ofMinutes(1).toNanos());
    }
    world
        .verifier()
        .unmetCondition(present)
        .ifPresent(text -> {
          throw new Violation("did not stay settled: " + text);
        });
  }

  /**
   * A cluster has not settled while a node is being fenced, or while flap damping delays a
   * failback, so these have to end within the bound too. Only the failback of a mixed pair may take
   * longer.
   */
  private Optional<String> unsettledReason(List<Machine> present) {
    if (world.fences().stream()
        .anyMatch(it -> it.isInProgress(present) || it.hasPendingPowerOff())) {
      return Optional.of("a node is still being fenced");
    }
    Optional<String> unmet =
        world
            .verifier()
            .unmetCondition(present)
            .or(() -> database.flatMap(it -> it.findFault(present)));
    if (unmet.isPresent()
        || world.clusterSetup().hasHeartbeat3()
        || world.failback() == Failback.OFF) {
      return unmet;
    }
    return present.stream()
        .filter(it -> runsForeignGroup(it, present) && hasDampedMove(it))
        .findFirst()
        .map(it -> it.name() + " still delays a failback");
  }

  /** Whether a group may return to a node that has not yet been healthy for preempt_delay. */
  private boolean mayAwaitPreemptDelay(List<Machine> present) {
    long healthySince =
        present.stream()
            .mapToLong(Machine::generationStartedAt)
            .reduce(world.checks().risenAt(), Math::max);
    return world.failback() != Failback.OFF
        && world.checks().rules().preemptDelay().isPositive()
        && world.now() < healthySince + world.checks().reactionNanosMax()
        && present.stream().anyMatch(it -> runsForeignGroup(it, present));
  }

  /** Whether the machine runs a group that prefers another of the present ones. */
  private boolean runsForeignGroup(Machine machine, List<Machine> present) {
    List<NodeName> others =
        present.stream().filter(it -> it != machine).map(Machine::name).toList();
    return world.groups().stream()
        .anyMatch(
            it -> others.contains(it.preferredNode()) && machine.scripts().runsAny(it.name()));
  }

  private static long failedStarts(List<Machine> machines) {
    return machines.stream().mapToLong(IdleNodeFailure::failedStarts).sum();
  }

  private static boolean hasDampedMove(Machine machine) {
    return machine.status().stream()
        .flatMap(status -> status.groups().stream())
        .flatMap(group -> group.ownership().stream())
        .anyMatch(Status.Ownership::damped);
  }

  private void awaitCleanShutdown() {
    chaos.stopRestarting();
    Machine leaving = chaos.anyMachine();
    List<Machine> staying = world.others(leaving);
    leaving.shutdown();
    long bound =
        timing.deadtime().toNanos() + Duration.ofSeconds(30).toNanos() + failedStartDelay();
    long end = world.now() + bound;
    while (leaving.daemonRuns() || !areRunningAllGroups(staying)) {
      if (world.now() >= end) {
        throw new Violation(
            "%s did not hand over at its shutdown: %s"
                .formatted(leaving.name(), staying.stream().map(Machine::view).toList()));
      }
      world.scheduler().runUntil(world.now() + timing.keepalive().toNanos());
    }
    transcript.accept(Time.text(world.now()) + " done");
  }

  private boolean areRunningAllGroups(List<Machine> machines) {
    return world.groups().stream()
        .allMatch(g -> machines.stream().anyMatch(m -> m.scripts().runsAll(g.name())));
  }
}
