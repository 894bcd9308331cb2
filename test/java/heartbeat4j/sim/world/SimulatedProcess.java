package heartbeat4j.sim.world;

import heartbeat4j.daemon.engine.AddressEffects;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PeerEndpoints;
import heartbeat4j.protocol.membership.RestartState;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.BuiltInAddresses;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.AdminState;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.NewerChange;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import heartbeat4j.sim.checks.PassiveProgram;
import heartbeat4j.sim.checks.SegmentedHeartbeats;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.database.DatabaseDaemon;
import heartbeat4j.sim.heartbeat3.Heartbeat3Error;
import heartbeat4j.sim.heartbeat3.Heartbeat3Host;
import heartbeat4j.sim.heartbeat3.Heartbeat3Node;
import heartbeat4j.sim.sabotage.Forger;
import heartbeat4j.sim.sabotage.Sabotage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One daemon process, from start to exit: it feeds input to the program, applies the program's
 * effects to the machine, and can be paused and killed.
 */
final class SimulatedProcess extends TranscriptEffects implements Heartbeat3Host {
  /**
   * Packets queued while the daemon is paused; more are dropped, as by a socket. Script results are
   * never dropped.
   */
  private static final int BACKLOG_MAX = 400;

  /**
   * The most wake-ups per simulated second. A node that has missed 500 messages may legitimately
   * request each of them every 20 ms, if so configured.
   */
  private static final int WAKES_MAX = 30_000;

  /** For so long after a start or a rejoin, deadtime is at least {@link #WARM_UP_DEADTIME}. */
  private static final long WARM_UP = 3 * Time.SECOND;

  private static final long WARM_UP_MAX = 60 * Time.SECOND;
  private static final long WARM_UP_DEADTIME = 250 * Time.MILLISECOND;

  /** As in the daemon's {@code MembersFile}. */
  private static final Duration WRITE_RETRY_INTERVAL = Duration.ofSeconds(2);

  private static final BuiltInAddresses BUILT_IN =
      new BuiltInAddresses(List.of("IPaddr"), List.of());

  private final World world;
  private final Machine machine;
  private final long processId;
  private final Deque<Runnable> backlog = new ArrayDeque<>();
  private final Map<Integer, Long> heartbeats = new HashMap<>();
  private final SegmentedHeartbeats segments = new SegmentedHeartbeats();

  /** What this process has stored, which it remembers even if the write failed. */
  private final SortedMap<NodeName, Generation> peerGenerations = new TreeMap<>();

  /** The member state whose write has failed; it is lost if the process ends before a retry. */
  private Optional<MemberState> unwrittenMembers = Optional.empty();

  private boolean writeRetryScheduled;
  private final SimulatedAddresses addresses;
  private final NodeProgram program;
  private Optional<DatabaseDaemon> database = Optional.empty();
  private boolean paused;
  private long pausedAt;
  private long warmUpStartedAt;
  private long warmUpNanos = WARM_UP;
  private boolean gone;
  Set<GroupName> heldDisks = Set.of();
  private boolean shuttingDown;
  private boolean needsNewGeneration;
  private long wakePlanned = -1;
  private long wakeSecond;
  private int wakes;

  SimulatedProcess(World world, Machine machine, Generation generation) {
    super(world, machine.name());
    this.world = world;
    this.machine = machine;
    this.warmUpStartedAt = world.now();
    this.processId = world.nextProcessId();
    this.addresses = new SimulatedAddresses(world, machine, this);
    world.verifier().model().onDaemonStarted(machine, generation);
    this.program =
        switch (world.kind(machine.index())) {
          case HEARTBEAT4J -> new EngineProgram(engine(generation));
          case HEARTBEAT3 ->
              new Heartbeat3Node(
                  this, world.engineConfig(machine.index()), generation, world.seedOf(processId));
          case PASSIVE -> new PassiveProgram();
        };
  }

  private Engine engine(Generation generation) {
    return Engine.create(
        machine.moment(),
        world.engineConfig(machine.index()),
        generation,
        List.copyOf(machine.marks().values()),
        this);
  }

  SegmentedHeartbeats segments() {
    return segments;
  }

  NodeProgram program() {
    return program;
  }

  Optional<Engine> engine() {
    return program instanceof EngineProgram(Engine engine) ? Optional.of(engine) : Optional.empty();
  }

  Optional<DatabaseDaemon> database() {
    return database;
  }

  long processId() {
    return processId;
  }

  boolean isPaused() {
    return paused;
  }

  Optional<Status> status() {
    return program.status(machine.moment());
  }

  // ---- input and faults ----

  void begin() {
    database =
        world
            .database()
            .map(it -> new DatabaseDaemon(it, machine, engine().orElseThrow(), this::schedule));
    for (Group left : machine.marks().values()) {
      engine().ifPresent(it -> it.onAddressEvent(now(), machine.leases().adopt(left)));
    }
    engine().ifPresent(it -> world.changes().load(machine, it));
    program.timePassed(machine.moment());
    engine().ifPresent(it -> it.setBuiltInAddresses(machine.moment(), BUILT_IN));
    scheduleWake();
  }

  void kill() {
    gone = true;
  }

  void pause() {
    paused = true;
    pausedAt = world.now();
  }

  void markShuttingDown() {
    shuttingDown = true;
  }

  void receivePacket(Runnable arrival) {
    if (!paused || backlog.size() < BACKLOG_MAX) {
      input(arrival);
    }
  }

  void input(Runnable event) {
    if (gone) {
      return;
    }
    if (paused || machine.isSuspended()) {
      backlog.add(event);
      return;
    }
    event.run();
    scheduleWake();
  }

  void resume() {
    paused = false;
    if (machine.isSuspended() || gone) {
      return;
    }
    boolean timersFirst =
        world.sabotage() == Sabotage.TIMERS_FIRE_BEFORE_QUEUED_PACKETS
            || world.sabotage() == Sabotage.FENCE_ON_STALE_EVIDENCE;
    boolean hidesStall =
        world.sabotage() == Sabotage.SHORT_STALL_IS_NOT_DETECTED
            && world.now() - pausedAt < world.timing().deadtime().toNanos() / 2;
    while ((timersFirst || hidesStall) && !gone && machine.moment().hasReached(program.wakeAt())) {
      program.timePassed(program.wakeAt());
    }
    needsNewGeneration |= endStallAndCheckTimeout() && !machine.isOnlyMember();
    while (!backlog.isEmpty() && !gone) {
      backlog.poll().run();
    }
    if (!gone && machine.moment().hasReached(program.wakeAt())) {
      program.timePassed(machine.moment());
    }
    scheduleWake();
  }

  /** Whether the stall that has just ended was so long that peers may have taken over. */
  private boolean endStallAndCheckTimeout() {
    long stallNanos = machine.endStall();
    Timing timing = world.timing();
    boolean warmingUp = world.now() - stallNanos < warmUpStartedAt + warmUpNanos;
    if (warmingUp && stallNanos > timing.deadtime().toNanos() / 3) {
      warmUpNanos = Math.min(world.now() - warmUpStartedAt + WARM_UP, WARM_UP_MAX);
    }
    long deadtime = Math.max(timing.deadtime().toNanos(), warmingUp ? WARM_UP_DEADTIME : 0);
    return stallNanos > (deadtime + timing.keepalive().toNanos()) * 1.01;
  }

  private void scheduleWake() {
    if (!gone && database.isPresent()) {
      database.get().observe(shuttingDown);
    }
    if (gone || program.hasEnded() || program.wakeAt().equals(Moment.NEVER)) {
      return;
    }
    long at = Math.max(machine.worldTime(program.wakeAt()), world.now());
    if (at != wakePlanned) {
      wakePlanned = at;
      world.scheduler().scheduleAt(at, () -> wake(at));
    }
  }

  private void wake(long planned) {
    if (gone || paused || machine.isSuspended() || planned != wakePlanned) {
      return;
    }
    wakePlanned = -1;
    countWake();
    if (machine.moment().hasReached(program.wakeAt())) {
      program.timePassed(machine.moment());
    }
    scheduleWake();
  }

  /** Fails on a daemon that wakes up constantly without progress, which would be a busy loop. */
  private void countWake() {
    long second = world.now() / Time.SECOND;
    wakes = second == wakeSecond ? wakes + 1 : 1;
    wakeSecond = second;
    if (wakes > WAKES_MAX) {
      throw new Violation(
          "%s does not come to rest at %s s".formatted(machine.name(), Time.text(world.now())));
    }
  }

  // ---- effects ----

  @Override
  public void transmit(byte[] packet) {
    world.countPacket();
    machine.watchdog().onPacketSent();
    if (needsNewGeneration && !shuttingDown && isHeartbeat4j() && !onlyStops(packet)) {
      throw new Violation(
          "%s was away for longer than deadtime and goes on at %s s"
              .formatted(machine.name(), Time.text(world.now())));
    }
    world.verifier().heartbeat3().onPacketSent(machine, packet);
    world.network().send(machine.index(), packet, heartbeatNumber(packet));
  }

  @Override
  public void transmitToUnlisted(LinkName link, String address, byte[] packet) {
    world.network().sendToUnlisted(machine.index(), link, address, packet, heartbeatNumber(packet));
  }

  /** After a long absence a node may report that it stops, but claim and negotiate nothing. */
  private static boolean onlyStops(byte[] packet) {
    Body body = Forger.read(packet).orElseThrow().body();
    if (body instanceof Body.Status status) {
      return status
          .ownership()
          .map(report -> !report.ready() && !claims(report))
          .orElse(!status.state().equals(Peer.ACTIVE));
    }
    return !(body instanceof Body.ResourceReport
        || body instanceof Body.AskResources
        || body instanceof Body.MoveRequest
        || body instanceof Body.FenceReport);
  }

  private static boolean claims(OwnershipReport report) {
    return Stream.concat(
            report.entries().stream().map(OwnershipReport.Entry::stance),
            report.runs().stream()
                .flatMap(it -> it.all().stream())
                .map(OwnershipReport.Run::stance))
        .anyMatch(it -> it == OwnershipReport.Stance.OWNING || it == OwnershipReport.Stance.ASKING);
  }

  private boolean isHeartbeat4j() {
    return world.kind(machine.index()) == NodeProgram.Kind.HEARTBEAT4J;
  }

  /** A retransmitted heartbeat keeps its number, because it may arrive before the original. */
  private long heartbeatNumber(byte[] packet) {
    OptionalInt identity = SegmentedHeartbeats.identity(packet);
    return identity.isPresent()
        ? heartbeats.computeIfAbsent(identity.getAsInt(), _ -> world.nextHeartbeat(machine))
        : 0;
  }

  @Override
  public void runScript(Action.RunScript job) {

    machine
        .scripts()
        .run(
            job,
            result -> input(() -> program.scriptFinished(machine.moment(), job.job(), result)));
  }

  @Override
  public void run(Action.RunScript job, Consumer<ScriptResult> whenDone) {
    machine
        .scripts()
        .run(
            job,
            result -> {
              if (!gone) {
                whenDone.accept(result);
              }
            });
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    machine.schedule(delay.toNanos(), () -> input(task));
  }

  @Override
  public Moment now() {
    return machine.moment();
  }

  @Override
  public void ping(NodeName node, byte[] packet) {
    world.pings().ping(machine, node, packet);
  }

  @Override
  public void perform(Action.HostAction action) {
    switch (action) {
      case Action.GroupHeld(Group line) -> machine.marks().put(line.name(), line);
      case Action.GroupReleased(GroupName group) -> machine.marks().remove(group);
      case Action.PrepareTakeover(List<GroupName> groups, Moment from) ->
          expectTakeover(groups, from);
      case Action.AwaitHandOver(List<GroupName> groups) ->
          world.trace(machine.name(), "will be given " + groups);
      case Action.Fence attempt -> fence(attempt);
      case Action.CancelFence(FenceId attempt) ->
          world.fences().orElseThrow().end(machine, attempt);
      case Action.FeedWatchdog feed -> feedWatchdog(feed);
      case Action.EndSelfFence _ -> machine.watchdog().disarm();
      case Action.StorePeerGenerations store -> storePeerGenerations(store.all());
      case Action.StoreAdminState store -> storeAdminState(store.state());
      case Action.StoreNewerChange store -> world.changes().store(machine, store.change());
      case Action.StoreTakeoverWait store -> storeTakeoverWait(store.waits());
      case Action.StoreMembers store -> storeMembers(store.state());
      case Action.OutdateDrbd(String resource) -> machine.outdateDrbd(resource);
      case Action.Reboot(String reason) -> reboot(reason);
      case Action.NotifyRole role -> notifyRole(role);
      case Action.Reply reply -> replyToOperator(reply.request(), reply.accepted(), reply.text());
      case Action.Joined _ -> {}
    }
  }

  private void fence(Action.Fence attempt) {
    // The result is deferred so that it never arrives inside the step that cancels the attempt.
    world
        .fences()
        .orElseThrow()
        .fence(machine, attempt, r -> schedule(Duration.ZERO, () -> onFenceFinished(attempt, r)));
  }

  private void onFenceFinished(Action.Fence attempt, FenceResult result) {
    engine().orElseThrow().onFenceFinished(machine.moment(), attempt.attempt(), result);
  }

  private void feedWatchdog(Action.FeedWatchdog feed) {
    machine.watchdog().feed(feed, it -> schedule(Duration.ZERO, () -> onWatchdogReport(it)));
  }

  private void onWatchdogReport(Event.WatchdogReport report) {
    engine().orElseThrow().onWatchdogReport(machine.moment(), report);
  }

  @Override
  public void keepWatchdogArmed() {
    machine.watchdog().keepArmed();
  }

  private void storePeerGenerations(SortedMap<NodeName, Generation> generations) {
    peerGenerations.putAll(generations);
    if (machine.directories().isWritable()) {
      machine.peerGenerations().putAll(generations);
    }
  }

  @Override
  public SortedMap<NodeName, Generation> storedPeerGenerations() {
    SortedMap<NodeName, Generation> all = new TreeMap<>(machine.peerGenerations());
    all.putAll(peerGenerations);
    return all;
  }

  private void storeAdminState(AdminState state) {
    machine.admin().store(state);
    world.verifier().verdicts().settingsChanged();
  }

  @Override
  public AdminState storedAdminState() {
    return machine.admin().read();
  }

  @Override
  public Optional<NewerChange> storedNewerChange() {
    return world.changes().stored(machine);
  }

  private void storeTakeoverWait(TakeoverWaits waits) {
    if (machine.directories().isWritable()) {
      machine.watchdog().storeWait(waits);
    }
  }

  private void storeMembers(MemberState state) {
    if (world.sabotage() != Sabotage.MEMBER_LIST_IS_FORGOTTEN) {
      unwrittenMembers = Optional.of(state);
      writeMembers();
    }
  }

  private void writeMembers() {
    if (machine.directories().isWritable()) {
      unwrittenMembers.ifPresent(machine::storeMembers);
      unwrittenMembers = Optional.empty();
    } else if (unwrittenMembers.isPresent() && !writeRetryScheduled) {
      writeRetryScheduled = true;
      schedule(
          WRITE_RETRY_INTERVAL,
          () -> {
            writeRetryScheduled = false;
            writeMembers();
          });
    }
  }

  @Override
  public MemberState storedMembers() {
    return unwrittenMembers.orElseGet(machine::members);
  }

  @Override
  public TakeoverWaits storedTakeoverWait() {
    return machine.watchdog().storedWait();
  }

  @Override
  public void storeRestartState(RestartState state) {
    machine.directories().storeRestartState(state);
  }

  @Override
  public Optional<RestartState> takeRestartState() {
    return machine.directories().takeRestartState();
  }

  @Override
  public void onHeartbeatSent(OptionalInt lease) {
    machine.leases().onHeartbeatSent(lease);
  }

  private void expectTakeover(List<GroupName> groups, Moment from) {
    String left = Time.text(from.since(now()).toNanos());
    world.trace(machine.name(), "may have to start %s in %s s".formatted(groups, left));
  }

  @Override
  public AddressEffects addressEffects() {
    return addresses;
  }

  @Override
  public List<Message.Text> extraHeartbeatFields() {
    return PeerEndpoints.macAddressFields(List.of(SimulatedAddresses.mac(machine)));
  }

  @Override
  public void abortScript(JobId job) {
    machine.scripts().abort(job);
    database.ifPresent(it -> it.abort(job));
  }

  @Override
  public void onOutOfBandMessage(Message message) {
    database.ifPresent(it -> it.onOutOfBandMessage(message));
  }

  @Override
  public void replyToOperator(RequestId request, boolean accepted, String text) {
    machine.openRequests.remove(request.number());
    text.lines().forEach(line -> world.trace(machine.name(), "reply " + accepted + " " + line));
  }

  @Override
  public void onStep(Moment now, Event input, List<StateChange> changes, List<Action> actions) {
    machine.stepObserver.onStep(now, input, changes, actions);
    world.verifier().onStep(machine, now, input, changes, actions);
  }

  @Override
  public void error(Heartbeat3Error error, String line) {
    log(Notice.Level.ERROR, line);
    world.verifier().heartbeat3().onErrorLogged(machine, error);
  }

  @Override
  public void onPeerDied() {
    world.verifier().heartbeat3().onPeerDeclaredDead();
  }

  @Override
  public Optional<Generation> allocateNextGeneration(Generation floor) {
    if (!machine.directories().isWritable()) {
      return Optional.empty();
    }
    machine.raiseGeneration(floor);
    if (needsNewGeneration) {
      warmUpStartedAt = world.now();
      warmUpNanos = WARM_UP;
    }
    needsNewGeneration = false;
    Generation generation = machine.beginGeneration();
    world.verifier().model().onGenerationChanged(machine, generation);
    return Optional.of(generation);
  }

  private void notifyRole(Action.NotifyRole role) {
    world.verifier().roles().onRoleNotified(machine, role);
    world.verifier().outside().onRoleNotified(machine, role);
  }

  @Override
  public void exit(String reason) {
    world.trace(machine.name(), "exit: " + reason);
    if (isHeartbeat4j()) {
      world.verifier().roles().onDaemonExited(machine);
    }
    gone = true;
    machine.onDaemonExited();
  }

  @Override
  public void exitLeavingResourcesRunning(Moment until) {
    world.trace(machine.name(), "leaves everything running");
    gone = true;
    machine.onExitedForRestart(until);
  }

  @Override
  public void exitAndStartIn(Duration pause) {
    world.trace(machine.name(), "exit: it starts again in " + pause);
    gone = true;
    machine.onDaemonGone();
    world.scheduler().schedule(pause.toNanos(), machine::start);
  }

  @Override
  public void reboot(String reason) {
    world.trace(machine.name(), "REBOOT: " + reason);
    if (isHeartbeat4j()) {
      // Deferred, so that the engine completes its current step.
      world.scheduler().schedule(0, this::losePower);
    } else {
      losePower();
    }
  }

  private void losePower() {
    if (!gone) {
      world.hostHistory().onSelfFenced(machine.name());
      machine.powerCut();
      world.onDaemonExited(machine);
    }
  }
}
