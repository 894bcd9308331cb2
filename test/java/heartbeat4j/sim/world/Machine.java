package heartbeat4j.sim.world;

import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.engine.EngineConfig;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.DrbdState;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.HostProblem;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.protocol.ownership.RestartRules;
import heartbeat4j.protocol.replication.model.ReplicationView;
import heartbeat4j.protocol.wire.auth.Keyring;
import heartbeat4j.sim.checks.MajoritySafety;
import heartbeat4j.sim.checks.StopOrderCheck;
import heartbeat4j.sim.database.DatabaseDaemon;
import heartbeat4j.sim.database.SimulatedMember;
import heartbeat4j.sim.sabotage.Sabotage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One host: a clock with its own offset and rate, a disk that keeps the generation, scripts, and at
 * most one daemon, which can be paused, crash and start again.
 */
public final class Machine {
  private static final long NOT_STALLED = Long.MAX_VALUE;

  private final World world;
  private final int index;
  private final NodeName name;
  private final SimulatedScripts scripts;
  private final SimulatedWatchdog watchdog;
  private final SimulatedLeases leases;
  private final AdminDisk admin;
  private final StopOrderCheck stopOrder;
  private final StateDirectories directories = new StateDirectories();
  private final long clockOffset;
  private final double clockRate;
  private long clockStoppedNanos;
  private boolean suspended;
  private long suspendedSince = Long.MIN_VALUE;
  private long stalledSince = NOT_STALLED;
  private Optional<SimulatedProcess> daemon = Optional.empty();
  private final SortedMap<NodeName, Generation> peerGenerations = new TreeMap<>();
  private long storedGeneration;
  private long requests;
  private long startedAt;
  private long generationStartedAt;
  private Moment generationBeganAt = Moment.LONG_AGO;
  private Moment announcedRestartEnd = Moment.LONG_AGO;
  private Consumer<Moment> whenExitedForRestart = _ -> {};
  private RequestId lastRestart = new RequestId(Long.MAX_VALUE);
  private boolean frozen;
  private long frozenSince = Long.MIN_VALUE;
  private long frozenNanos;
  private final List<Runnable> afterThaw = new ArrayList<>();
  private List<Group> groups;
  private Optional<DrbdState> drbd = Optional.empty();
  private Optional<ClusterFile> file = Optional.empty();
  private Optional<ClusterFile> loadedFile = Optional.empty();
  private Optional<Keyring> keyring = Optional.empty();
  private MemberState members = MemberState.NONE;
  private final Map<GroupName, Group> marks = new TreeMap<>();
  public final TreeSet<Long> openRequests = new TreeSet<>();

  public StepObserver stepObserver = (_, _, _, _) -> {};

  Machine(World world, int index, NodeName name, Faults faults, Random random) {
    this.world = world;
    this.index = index;
    this.name = name;
    this.watchdog = new SimulatedWatchdog(world, this);
    this.admin = new AdminDisk(world);
    this.stopOrder = new StopOrderCheck(world, this);
    this.groups = world.groups();
    stopOrder.onFileWritten(groups);
    this.clockOffset = random.nextLong(1000 * Time.SECOND);
    double drift = (random.nextDouble() - 0.5) * 2 * faults.driftPartsPerMillion();
    this.clockRate = (1 + drift / 1_000_000) * rate(index);
    this.leases = new SimulatedLeases(world, this, new Random(index));
    this.scripts = new SimulatedScripts(world, this, faults, new Random(random.nextLong()));
  }

  private double rate(int index) {
    return world.sabotage() == Sabotage.OWNER_IGNORES_LOST_MAJORITY && index == 0 ? 0.4 : 1;
  }

  public int index() {
    return index;
  }

  public NodeName name() {
    return name;
  }

  public SimulatedWatchdog watchdog() {
    return watchdog;
  }

  public SimulatedScripts scripts() {
    return scripts;
  }

  public AdminDisk admin() {
    return admin;
  }

  public StopOrderCheck stopOrder() {
    return stopOrder;
  }

  public StateDirectories directories() {
    return directories;
  }

  public SimulatedLeases leases() {
    return leases;
  }

  public Moment moment() {
    return new Moment(clockOffset + (long) ((runningTime() - clockStoppedNanos) * clockRate));
  }

  public long worldTime(Moment moment) {
    double since = (moment.nanos() - clockOffset) / clockRate;
    return (long) Math.ceil(since) + 1 + clockStoppedNanos + frozenNanos;
  }

  /** Simulated time minus the time for which this machine was frozen. */
  long runningTime() {
    return (frozen ? frozenSince : world.now()) - frozenNanos;
  }

  /** Schedules a task on this machine: the delay does not elapse while it is frozen. */
  void schedule(long delay, Runnable task) {
    long due = runningTime() + delay;
    world.scheduler().schedule(delay, () -> runWhenDue(due, task));
  }

  private void runWhenDue(long due, Runnable task) {
    if (frozen) {
      afterThaw.add(() -> schedule(due - runningTime(), task));
    } else if (runningTime() < due) {
      schedule(due - runningTime(), task);
    } else {
      task.run();
    }
  }

  /** The lines of this machine's haresources. */
  public List<Group> groups() {
    return groups;
  }

  /** The line through which this machine runs a resource; it may be from an earlier file. */
  Group line(GroupName group, Resource resource) {
    List<Group> lines =
        Stream.of(marks.values(), groups, world.allLines())
            .flatMap(Collection::stream)
            .filter(line -> line.resources().contains(resource))
            .toList();
    return lines.stream()
        .filter(line -> line.name().equals(group))
        .findFirst()
        .orElseGet(lines::getFirst);
  }

  public boolean daemonRuns() {
    return daemon.isPresent();
  }

  /** When the machine's current or most recent suspend began. */
  public long suspendedAt() {
    return suspendedSince;
  }

  public boolean isResponsive() {
    return daemon.isPresent() && !isSuspended() && !daemon.get().isPaused();
  }

  public long processId() {
    return daemon.map(d -> d.processId()).orElse(0L);
  }

  public Optional<Status> status() {
    return daemon.flatMap(SimulatedProcess::status);
  }

  public Optional<NodeProgram.View> view() {
    return daemon.map(d -> d.program().view(moment()));
  }

  Optional<DatabaseDaemon> databaseDaemon() {
    return daemon.flatMap(SimulatedProcess::database);
  }

  /** What the daemon knows about the database, if there is one. */
  List<ReplicationView> replicationViews() {
    return world.database().flatMap(it -> it.database().member(name)).stream()
        .map(SimulatedMember::view)
        .toList();
  }

  public Optional<NodeProgram> program() {
    return daemon.map(SimulatedProcess::program);
  }

  // ---- faults ----

  public void start() {
    if (daemon.isEmpty() && !directories.isWritable()) {
      world.trace(name, "does not start: it cannot store its generation");
    } else if (daemon.isEmpty() && !isSuspended()) {
      stalledSince = NOT_STALLED;
      startedAt = world.now();
      world.install(this);
      loadedFile = file;
      scripts.killLeftovers();
      if (world.kind(index) == NodeProgram.Kind.HEARTBEAT3) {
        stopLeftoverGroups();
      }
      daemon = Optional.of(new SimulatedProcess(world, this, beginGeneration()));
      world.verifier().onDaemonStarted(this);
      world.verifier().roles().onDaemonStarted(this);
      if (world.sabotage() == Sabotage.RESTART_IGNORES_PEERS) {
        marks.keySet().forEach(scripts::keep);
      }
      daemon.get().begin();
    }
  }

  /** When the daemon was last started. */
  public long startedAt() {
    return startedAt;
  }

  private long nextGeneration() {
    return world.sabotage() == Sabotage.GENERATION_IS_REUSED
        ? Math.max(1, storedGeneration)
        : storedGeneration == 0 ? world.wallSeconds() + 1 : storedGeneration + 1;
  }

  /** Heartbeat 3 ignores what its previous daemon left running, so an operator cleans up. */
  private void stopLeftoverGroups() {
    Machine other = world.other(this);
    for (Group group : world.groups()) {
      boolean foreign = !group.preferredNode().equals(name);
      boolean taken = other.status().filter(s -> holds(s.holdings(), foreign)).isPresent();
      if (foreign || taken || other.scripts().runsAny(group.name())) {
        scripts.stopGroupByHand(group.name());
      }
    }
  }

  private static boolean holds(Holdings holdings, boolean itsLocal) {
    return itsLocal ? holdings.includesLocal() : holdings.includesForeign();
  }

  public void crashDaemon() {
    daemon.ifPresent(SimulatedProcess::kill);
    onDaemonGone();
    world.fences().ifPresent(fences -> fences.onRequesterGone(this));
  }

  public void powerCut() {
    watchdog.stop();
    crashDaemon();
    thaw();
    suspended = false;
    leases.powerCut();
    marks.clear();
    directories.takeRestartState();
    announcedRestartEnd = Moment.LONG_AGO;
    scripts.powerCut();
    world.database().ifPresent(it -> it.database().onPowerCut(name));
    world.verifier().verdicts().resourcesChanged();
    world.verifier().roles().onPowerCut(this);
  }

  /**
   * Deletes the generation file, so that the next generation derives from the wall clock. Skipped
   * if that would be lower, after more than one start per second: peers would rightly reject it.
   */
  public void loseGeneration() {
    if (storedGeneration <= world.wallSeconds()) {
      storedGeneration = 0;
    }
  }

  /** Restores the generation from a backup taken that many daemon starts ago. */
  public void restoreBackup(int starts) {
    storedGeneration -= starts;
  }

  void raiseGeneration(Generation floor) {
    storedGeneration = Math.max(storedGeneration, floor.number());
  }

  public void pause() {
    beginStall();
    daemon.ifPresent(SimulatedProcess::pause);
    recordDaemonState();
  }

  private void beginStall() {
    if (isResponsive()) {
      stalledSince = world.now();
    }
  }

  public void resume() {
    daemon.ifPresent(SimulatedProcess::resume);
    recordDaemonState();
  }

  public void suspend() {
    watchdog.suspend();
    beginStall();
    suspendedSince = suspended ? suspendedSince : world.now();
    suspended = true;
    recordDaemonState();
  }

  public void wakeUp() {
    if (suspended) {
      suspended = false;
      watchdog.wakeUp();
      if (world.sabotage() == Sabotage.CLOCK_STOPS_DURING_SUSPEND) {
        clockStoppedNanos += world.now() - suspendedSince;
      }
      daemon.ifPresent(SimulatedProcess::resume);
      recordDaemonState();
    }
  }

  /**
   * Pauses the virtual machine: its clocks, scripts and leases stop, and packets to it are lost.
   */
  public void freeze() {
    if (!isSuspended()) {
      beginStall();
      frozen = true;
      frozenSince = world.now();
      recordDaemonState();
    }
  }

  public void thaw() {
    if (!frozen) {
      return;
    }
    long length = world.now() - frozenSince;
    frozen = false;
    frozenNanos += length;
    stalledSince = stalledSince == NOT_STALLED ? NOT_STALLED : stalledSince + length;
    afterThaw.forEach(Runnable::run);
    afterThaw.clear();
    daemon.ifPresent(SimulatedProcess::resume);
    recordDaemonState();
  }

  public boolean isFrozen() {
    return frozen;
  }

  private void recordDaemonState() {
    world.verifier().history().recordDaemonState(this);
  }

  // ---- input ----

  void receivePacket(int from, int link, byte[] packet, long heartbeat) {
    if (heartbeat > 0 && !isSuspended()) {
      world.verifier().onHeartbeatReachedHost(this, from, heartbeat);
    }
    daemon
        .filter(_ -> !isSuspended())
        .ifPresent(d -> d.receivePacket(() -> readPacket(d, from, link, packet, heartbeat)));
  }

  private void readPacket(
      SimulatedProcess process, int from, int link, byte[] packet, long heartbeat) {
    if (heartbeat > 0 && process.segments().completes(packet)) {
      world.verifier().onHeartbeatReceived(this, from, heartbeat);
    }
    LinkName linkName = world.linkName(link);
    String sender = SimulatedAddresses.source(from);
    if (keyring.isEmpty() && process.program() instanceof EngineProgram(Engine engine)) {
      world.decodedPackets().deliver(engine, moment(), packet, linkName, sender);
    } else {
      process.program().packetArrived(moment(), packet, linkName, sender);
    }
  }

  public void submitCommand(Event.OperatorCommand command) {
    daemon.ifPresent(d -> {
      long number = ++requests;
      openRequests.add(number);
      d.input(() -> d.program().onOperatorCommand(moment(), new RequestId(number), command));
    });
  }

  public void restart(int seconds) {
    if (!directories.isWritable()) {
      world.trace(name, "reply false the state directory is not writable");
      return;
    }
    daemon.ifPresent(d -> {
      RequestId number = new RequestId(++requests);
      lastRestart = number;
      d.input(() -> d.engine().ifPresent(e -> e.requestRestart(moment(), number, seconds)));
    });
  }

  /** Kills the command that has requested the last restart. */
  public void withdrawRestart() {
    input(engine -> engine.withdrawRestart(moment(), lastRestart));
  }

  /**
   * As {@code ha reload} after its wait: the daemon may refuse, and the file is then restored.
   *
   * @param requestedAt the beginning of that wait
   * @return the reason for a refusal
   */
  public Optional<String> requestReload(List<Group> changed, Moment requestedAt) {
    List<Group> previous = groups;
    groups = List.copyOf(changed);
    Policy policy = world.engineConfig(index).policy();
    groups = previous;
    Optional<String> refusal =
        daemon
            .flatMap(SimulatedProcess::engine)
            .flatMap(engine -> engine.findReloadObstacle(policy, requestedAt));
    refusal.ifPresentOrElse(
        it -> world.trace(name, "reload refused: " + it), () -> reload(changed));
    return refusal;
  }

  /**
   * Replaces this machine's haresources; a running daemon reloads it. It cannot refuse, because
   * safety must not depend on that.
   */
  public void reload(List<Group> changed) {
    groups = List.copyOf(changed);
    stopOrder.onFileWritten(groups);
    world.setGroups(groups);
    input(engine -> engine.reload(moment(), world.engineConfig(index)));
    input(engine -> world.changes().load(this, engine));
  }

  /** This machine's own ha.cf, if it does not use that of the whole simulated cluster. */
  public Optional<ClusterFile> file() {
    return file;
  }

  /** The own ha.cf that the daemon has read last. */
  public Optional<ClusterFile> loadedFile() {
    return loadedFile;
  }

  /** Edits the files; the daemon reads them at its next start or {@link #reloadFiles}. */
  public void edit(ClusterFile changed, List<Group> lines) {
    file = Optional.of(changed);
    groups = changed.adapt(lines);
    stopOrder.onFileWritten(groups);
    world.setGroups(groups);
  }

  /** This machine's own authkeys, if it does not use that of the whole simulated cluster. */
  Optional<Keyring> keyring() {
    return keyring;
  }

  /** Replaces authkeys; a running daemon reloads it with its other files. */
  public void reloadKeys(Keyring changed) {
    keyring = Optional.of(changed);
    reloadFiles();
  }

  /** Disables the daemon for good. */
  public void removeFile() {
    file = Optional.empty();
  }

  public void reloadFiles() {
    input(this::reloadFiles);
  }

  private void reloadFiles(Engine engine) {
    EngineConfig setup = world.engineConfig(index);
    CommandResult prepared = engine.prepareNodeListChange(moment(), setup.policy());
    world.trace(
        name,
        prepared instanceof CommandResult.Refused(String reason, _)
            ? "reload refused: " + reason
            : "reloads");
    if (prepared.isAccepted()) {
      if (!file.map(ClusterFile::nodes).equals(loadedFile.map(ClusterFile::nodes))) {
        // The new generation adopts the running groups as a new daemon would.
        world.verifier().history().onDaemonStarted(this);
      }
      loadedFile = file;
      engine.reload(moment(), setup);
    }
  }

  /** The packets with a wrong signature that the running daemon has received. */
  public int badSignatureCount() {
    return daemon.map(SimulatedProcess::badSignatureCount).orElse(0);
  }

  /** The file members, which survives a power cut. */
  public MemberState members() {
    return members;
  }

  /** As {@link #members}, including a write that the running daemon has yet to repeat. */
  public MemberState lastStoredMembers() {
    return daemon.map(SimulatedProcess::storedMembers).orElse(members);
  }

  /** Whether it has completed a change to a cluster of one, where no peer can take over. */
  boolean isOnlyMember() {
    return loadedFile
        .filter(it -> it.nodes().size() == 1 && members.lists().equals(List.of(it.members())))
        .isPresent();
  }

  public void storeMembers(MemberState state) {
    members = state;
  }

  public void shutdown() {
    daemon.ifPresent(d ->
        d.input(() -> {
          d.markShuttingDown();
          d.program().requestShutdown(moment(), "operator");
        }));
  }

  public void input(Consumer<Engine> event) {
    daemon.ifPresent(d -> d.input(() -> d.engine().ifPresent(event)));
  }

  /** Reports the groups whose disks have a holder that their stop would not end. */
  public void reportHeldDisks(Set<GroupName> groups) {
    Optional<HostProblem> problem =
        groups.stream().findAny().map(_ -> HostProblem.warning(Code.DISK_HELD, name.text()));
    input(engine -> {
      daemon.ifPresent(it -> it.heldDisks = groups);
      engine.onHostExamined(moment(), new Event.HostExamined(problem, Set.of(), groups));
    });
  }

  /** Sets the state of the host's only DRBD resource, which its daemon samples once. */
  public void setDrbd(Optional<DrbdState> state) {
    drbd = state;
    input(engine -> engine.onDrbdSampled(moment(), new Event.DrbdSampled(state.stream().toList())));
  }

  public Optional<DrbdState> drbd() {
    return drbd;
  }

  /** As DRBD, which ignores the request while it is connected. The next sample shows the result. */
  void outdateDrbd(String resource) {
    drbd =
        drbd.map(it ->
            it.mayMissWrites() && !it.isDown()
                ? new DrbdState(
                    resource, it.groups(), it.role(), List.of("Outdated"), it.peerDisks(), false)
                : it);
  }

  /** The last report of held disks that the present daemon has received. */
  public Set<GroupName> heldDisks() {
    return daemon.map(it -> it.heldDisks).orElse(Set.of());
  }

  // ---- for its process ----

  /** Whether the machine executes nothing, because it is suspended or frozen. */
  public boolean isSuspended() {
    return suspended || frozen;
  }

  public Map<GroupName, Group> marks() {
    return marks;
  }

  /** Called when the daemon runs again; returns the length of the stall by its own clock. */
  long endStall() {
    long stallNanos = (long) ((world.now() - stalledSince) * clockRate);
    stalledSince = NOT_STALLED;
    return stallNanos;
  }

  /** When the daemon's current generation began. */
  public long generationStartedAt() {
    return generationStartedAt;
  }

  /**
   * When one vote timeout has passed since the current generation began, and an announced restart
   * is over, by this machine's clock.
   */
  public long startupGraceEnd() {
    Duration voteTimeout = Duration.ofNanos(MajoritySafety.voteTimeout(world.timing()));
    return worldTime(Moment.later(generationBeganAt.plus(voteTimeout), announcedRestartEnd));
  }

  /** When initdead has passed since the current generation began, by this machine's clock. */
  public long initdeadEnd() {
    return worldTime(generationBeganAt.plus(world.timing().initdead()));
  }

  /** Begins the daemon's next generation, which needs no new process. */
  Generation beginGeneration() {
    storedGeneration = nextGeneration();
    generationStartedAt = world.now();
    generationBeganAt = moment();
    return new Generation(storedGeneration);
  }

  /** The peers' generations as stored on this machine's disk. */
  SortedMap<NodeName, Generation> peerGenerations() {
    return peerGenerations;
  }

  void onDaemonExited() {
    watchdog.disarm();
    onDaemonGone();
    world.onDaemonExited(this);
  }

  public void whenExitedForRestart(Consumer<Moment> listener) {
    whenExitedForRestart = listener;
  }

  /** The daemon has exited for a planned restart that is due by {@code until}. */
  void onExitedForRestart(Moment until) {
    announcedRestartEnd =
        until.plus(world.timing().keepaliveIntervals(RestartRules.UNACKNOWLEDGED_HEARTBEATS));
    watchdog.disarm();
    onDaemonGone();
    whenExitedForRestart.accept(until);
  }

  void onDaemonGone() {
    watchdog.close();
    databaseDaemon().ifPresent(DatabaseDaemon::end);
    daemon = Optional.empty();
    openRequests.clear();
    recordDaemonState();
  }
}
