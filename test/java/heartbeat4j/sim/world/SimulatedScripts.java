package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.FailureCause;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.resources.GroupRunner;
import heartbeat4j.protocol.resources.address.AddressMachine;
import heartbeat4j.sim.database.ReplicatedGroup;
import heartbeat4j.sim.database.SimulatedServer;
import heartbeat4j.sim.sabotage.Sabotage;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The resources that really run on one machine, and the scripts that start and stop them, which can
 * be slow, fail, hang or lie. Resources survive a daemon crash, but not a power cut.
 */
public final class SimulatedScripts {
  /** A resource with such a name is a systemd unit. */
  private static final String UNIT_SUFFIX = ".service";

  /** A failure or hang that is injected into the next calls of a script. */
  public record InjectedFailure(int times, boolean hangs, boolean notRun) {
    public InjectedFailure(int times, boolean hangs) {
      this(times, hangs, false);
    }
  }

  /** How a service fails its application check while its status reports it running. */
  public enum ApplicationFault {
    UNTIL_STOPPED,
    /** A restart does not help. */
    ALWAYS,
    /** The check gets no answer until the service is stopped. */
    HANGS
  }

  private record RunningOperation(Verb verb, boolean background, TreeSet<ResourceSlot> places) {}

  /** A start script adds its address within this time, long before it ends. */
  private static final long ADDS_WITHIN = 100 * Time.MILLISECOND;

  /** How long a service that keeps crashing survives after a start. */
  private static final long CRASH_DELAY = 300 * Time.MILLISECOND;

  private final World world;
  private final Machine machine;
  private final Random random;

  /** Separate, so that the checks for stray resources do not change the other scripts of a seed. */
  private final Random strayRandom = new Random(1);

  private final Random reclaimRandom = new Random(2);
  private final Random watchRandom = new Random(3);

  private final TreeSet<ResourceSlot> running = new TreeSet<>();

  /** For each group, the operation in progress and the resources that it applies to. */
  private final TreeMap<GroupName, RunningOperation> busy = new TreeMap<>();

  private final Map<String, InjectedFailure> injectedFailures = new TreeMap<>();
  private final Map<ResourceSlot, Long> crashedAt = new TreeMap<>();
  private final Map<ResourceSlot, Integer> crashCounts = new TreeMap<>();
  private final Map<ResourceSlot, Integer> consecutiveTimeouts = new TreeMap<>();
  private final Map<Verb, Map<GroupName, Long>> failedAt = new EnumMap<>(Verb.class);
  private final TreeSet<ResourceSlot> crashing = new TreeSet<>();
  private final Map<ResourceSlot, ApplicationFault> applicationFaults = new TreeMap<>();
  private final Set<ResourceSlot> failedLastStart = new TreeSet<>();
  private OptionalLong startRepairedAt = OptionalLong.empty();
  private final Set<ResourceSlot> unknownStatus = new TreeSet<>();
  private final Set<String> foundRunning = new TreeSet<>();

  /** The unmonitored resources that this daemon's periodic check has seen running. */
  private final Set<ResourceSlot> seenRunning = new TreeSet<>();

  private final Map<String, Long> delays = new TreeMap<>();

  /** For each running script, what ends it early. */
  private final Map<JobId, Runnable> aborts = new TreeMap<>();

  private Faults faults;
  private long epoch;
  private boolean shortOfResources;

  SimulatedScripts(World world, Machine machine, Faults faults, Random random) {
    this.world = world;
    this.machine = machine;
    this.faults = faults;
    this.random = random;
    powerCut();
  }

  public void heal() {
    faults = Faults.NONE;
    injectedFailures.clear();
    delays.clear();
  }

  /** Stops all resources; scripts in progress never report a result. */
  void powerCut() {
    killScripts();
    running.forEach(slot -> world.hostHistory().onResourceChanged(machine.name(), slot, false));
    running.clear();
    applicationFaults.values().removeIf(it -> it != ApplicationFault.ALWAYS);
  }

  /** Kills the scripts that the previous daemon left in progress; called at daemon start. */
  void killLeftovers() {
    foundRunning.clear();
    seenRunning.clear();
    killScripts();
  }

  private void killScripts() {
    epoch++;
    busy.clear();
    aborts.clear();
    world.verifier().history().onScriptsKilled(machine);
  }

  /** An operator stops the whole group by hand. */
  public void stopGroupByHand(GroupName group) {
    slots(group).forEach(slot -> setRunning(slot, false));
  }

  /** An operator starts by hand what a script could not. */
  public void startGroupByHand(GroupName group) {
    slots(group).forEach(this::startByHand);
  }

  public void startByHand(ResourceSlot slot) {
    machine.stopOrder().onStartedByHand(slot);
    setRunning(slot, true);
    world.verifier().admin().onStartedByHand(machine, slot);
  }

  /** Activates the whole group as if a daemon had started it. */
  void keep(GroupName group) {
    world.verifier().onScriptLaunched(machine, group, slots(group).getFirst(), Verb.START, true);
    startGroupByHand(group);
  }

  public void injectFailure(String resource, Verb verb, InjectedFailure injectedFailure) {
    injectedFailures.put(resource + " " + verb.word(), injectedFailure);
  }

  /** From now on, each call that the random faults would let hang ends as "not run" instead. */
  public void runShortOfResources() {
    shortOfResources = true;
  }

  /** The next such call takes so much longer. */
  public void delay(String resource, Verb verb, long nanos) {
    delays.put(resource + " " + verb.word(), nanos);
  }

  private Optional<InjectedFailure> takeInjectedFailure(Action.RunScript job) {
    String key = job.resource() + " " + job.verb().word();
    InjectedFailure now = injectedFailures.get(key);
    if (now == null || now.times() == 0) {
      return Optional.empty();
    }
    injectedFailures.put(key, new InjectedFailure(now.times() - 1, now.hangs(), now.notRun()));
    return Optional.of(now);
  }

  private List<ResourceSlot> slots(GroupName group) {
    Group line = world.group(group);
    return IntStream.range(0, line.resources().size())
        .mapToObj(i -> new ResourceSlot(line, i))
        .toList();
  }

  /** The resources that run, or whose start script does. */
  public Set<ResourceSlot> active() {
    TreeSet<ResourceSlot> active = new TreeSet<>(running);
    busy.values().stream()
        .filter(operation -> operation.verb() == Verb.START)
        .forEach(operation -> active.addAll(operation.places()));
    return active;
  }

  public boolean runs(ResourceSlot slot) {
    return running.contains(slot);
  }

  public boolean runs(GroupName group, int index) {
    return runs(new ResourceSlot(world.group(group), index));
  }

  public boolean runsAny(GroupName group) {
    return !running.isEmpty()
        && slots(group).stream().anyMatch(it -> runs(it) && !it.runsPerNode(world.groups()));
  }

  public boolean runsAll(GroupName group) {
    return !running.isEmpty() && running.containsAll(slots(group));
  }

  /** Removes an address without a script. */
  public void removeWithoutScript(ResourceSlot slot) {
    setRunning(slot, false);
  }

  /**
   * Crashes a service.
   *
   * @param forGood it also crashes after each later start on this machine
   */
  public void crash(GroupName group, int index, boolean forGood) {
    crash(new ResourceSlot(world.group(group), index), forGood);
  }

  private void crash(ResourceSlot slot, boolean forGood) {
    if (forGood) {
      crashing.add(slot);
    }
    if (isPrimaryServer(slot)) {
      server().crash();
    } else if (runs(slot)) {
      world.trace(machine.name(), "%s DIES".formatted(slot.resource()));
      crashedAt.put(slot, world.now());
      crashCounts.merge(slot, 1, Integer::sum);
      setRunning(slot, false);
    }
  }

  /** Like a crash, this uses up a restart of the service's monitor. */
  public void injectApplicationFault(ResourceSlot slot, ApplicationFault fault) {
    if (runs(slot) || fault == ApplicationFault.ALWAYS) {
      world.trace(machine.name(), "%s IS SICK".formatted(slot.resource()));
      applicationFaults.put(slot, fault);
      crashCounts.merge(slot, 1, Integer::sum);
    }
  }

  /** Whether a running service of the line would fail the application check that it has. */
  public boolean failsApplicationCheck(Group line) {
    return !applicationFaults.isEmpty()
        && slots(line.name()).stream()
            .filter(it -> runs(it) && applicationFaults.containsKey(it))
            .anyMatch(it -> hasApplicationCheck(line, it.resource()));
  }

  public boolean hasApplicationCheck(Group line, Resource resource) {
    return Monitor.ruleFor(line.name(), resource, world.checks().rules().monitors())
        .filter(it -> it.methodFor(resource) != Monitor.Method.STATUS)
        .isPresent();
  }

  /** Whatever is started from now on stays alive, and passes its application check. */
  public void stopCrashing() {
    crashing.clear();
    applicationFaults.clear();
  }

  /** Whether the service has crashed, which the daemon may not know yet. */
  public boolean hasCrashed(ResourceSlot slot) {
    return crashedAt.containsKey(slot);
  }

  /** Whether a service of the group has crashed since that time and is still down. */
  public boolean hasCrashedSince(GroupName group, long time) {
    return slots(group).stream().anyMatch(it -> crashedAt.getOrDefault(it, Long.MIN_VALUE) >= time);
  }

  /** Whether a service of the group is down after a crash, and no check has seen it running. */
  public boolean hasCrashedUnseen(GroupName group) {
    return slots(group).stream().anyMatch(it -> hasCrashed(it) && !seenRunning.contains(it));
  }

  /** How often the services of the group have crashed on this machine. */
  public int crashCount(GroupName group) {
    return slots(group).stream().mapToInt(it -> crashCounts.getOrDefault(it, 0)).sum();
  }

  /** Whether the last start script of one of its resources has failed here. */
  public boolean hasFailedLastStart(GroupName group) {
    return slots(group).stream().anyMatch(failedLastStart::contains);
  }

  /** Whether this daemon's last script for a resource of the line found a manual copy running. */
  public boolean wasFoundRunning(Group line) {
    return line.resources().stream().anyMatch(it -> foundRunning.contains(it.key().what()));
  }

  /** Whether the last status call for a resource of the line has failed, hung or lied. */
  public boolean hasUnknownStatus(Group line) {
    return unknownStatus.stream()
        .anyMatch(it -> line.resources().stream().anyMatch(it.resource()::isSameAs));
  }

  public boolean hasFailedLastStart(ResourceSlot slot) {
    return failedLastStart.contains(slot);
  }

  /** When a resource whose previous start had failed was last started. */
  public OptionalLong startRepairedAt() {
    return startRepairedAt;
  }

  /** Whether a script with this verb has failed or timed out since that time. */
  public boolean hasFailedSince(Verb verb, long time) {
    return !groupsFailedSince(verb, time).isEmpty();
  }

  /** The groups of those scripts. */
  public List<GroupName> groupsFailedSince(Verb verb, long time) {
    return failedAt.getOrDefault(verb, Map.of()).entrySet().stream()
        .filter(it -> it.getValue() >= time)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Whether a status call for a resource of the group has failed or timed out since that time. */
  public boolean hasFailedStatusSince(GroupName group, long time) {
    return failedAt.getOrDefault(Verb.STATUS, Map.of()).getOrDefault(group, Long.MIN_VALUE) >= time;
  }

  /** Whether a stop has failed so recently that the daemon may not have retried it yet. */
  public boolean awaitsStopRetry() {
    return hasFailedSince(Verb.STOP, world.now() - stopRetryNanos(world));
  }

  /** The longest time from a failed stop to its retry, including a status call. */
  public static long stopRetryNanos(World world) {
    return GroupRunner.RETRY.plus(world.limits().status()).toNanos();
  }

  /** Whether a script of the group runs, other than a check that no group waits for. */
  public boolean runsScriptOf(GroupName group) {
    return busy.containsKey(group) && !busy.get(group).background();
  }

  /** The groups that are being started, stopped or probed; a monitor's check does not count. */
  public List<GroupName> groupsInTransition() {
    return busy.keySet().stream()
        .filter(it -> runsScriptOf(it) && (busy.get(it).verb() != Verb.STATUS || !runsAll(it)))
        .toList();
  }

  /** A start script of it is under way. */
  public boolean isStarting(GroupName group) {
    return busy.containsKey(group) && busy.get(group).verb() == Verb.START;
  }

  void run(Action.RunScript job, Consumer<ScriptResult> whenDone) {
    ResourceSlot slot = slotOf(job);
    register(job, slot);
    if (isDatabase(slot) && job.purpose() != Action.RunScript.Purpose.APPLICATION_CHECK) {
      machine
          .databaseDaemon()
          .orElseThrow()
          .run(job, result -> whenDone.accept(endDatabaseRequest(job, slot, result)));
    } else {
      runScript(job, slot, whenDone);
    }
  }

  private void runScript(Action.RunScript job, ResourceSlot slot, Consumer<ScriptResult> whenDone) {
    boolean application = job.purpose() == Action.RunScript.Purpose.APPLICATION_CHECK;
    boolean injectable = !application && !isUnmonitoredStrayCheck(job) && !isWatch(job);
    Long slow = injectable ? delays.remove(job.resource() + " " + job.verb().word()) : null;
    long length =
        (slow == null ? 0 : slow)
            + (long) (faults.scriptLength() * (0.2 + random(job).nextDouble()));
    Optional<InjectedFailure> injectedFailure =
        injectable ? takeInjectedFailure(job) : Optional.empty();
    boolean hangsAtRandom = random(job).nextDouble() < faults.scriptHangs();
    boolean notRun =
        (hangsAtRandom && shortOfResources)
            || injectedFailure.filter(InjectedFailure::notRun).isPresent();
    boolean hangs =
        hangsAtRandom
            || (application && applicationFaults.get(slot) == ApplicationFault.HANGS)
            || injectedFailure.map(InjectedFailure::hangs).orElse(false);
    boolean killed = hangs || length > job.limit().toNanos();
    long launchEpoch = epoch;
    boolean address = slot.isAddress();
    boolean leased = address && job.verb() == Verb.START && machine.leases().isInForce();
    boolean adds = leased && !killed && injectedFailure.isEmpty();
    if (adds) {
      long delay = Math.min(length / 2, ADDS_WITHIN);
      machine.schedule(delay, () -> addAddress(slot, launchEpoch));
    }
    if (job.verb() == Verb.STOP && world.sabotage() == Sabotage.STOPS_ARE_REPORTED_EARLY) {
      onScriptEnded(job.group(), slot);
      whenDone.accept(new ScriptResult(0, false, "", ""));
      machine.schedule(length, () -> stopLate(slot, launchEpoch));
      return;
    }
    Runnable abort = () -> whenDone.accept(finishAborted(job, slot));
    aborts.put(job.job(), abort);
    machine.schedule(
        killed ? job.limit().toNanos() : length,
        () -> {
          if (aborts.remove(job.job(), abort)) {
            onScriptEnded(job.group(), slot);
            ScriptResult result =
                application
                    ? endApplicationCheck(slot, killed)
                    : end(job, slot, killed, injectedFailure.isPresent(), leased);
            whenDone.accept(notRun ? ScriptResult.notRun("cannot create a thread") : result);
          }
        });
  }

  private void register(Action.RunScript job, ResourceSlot slot) {
    if (isBackgroundCheck(job)) {
      world.verifier().onBackgroundCheckLaunched(machine, slot, registerOperation(job, slot));
    } else if (isReclaim(job)) {
      world.verifier().onReclaimLaunched(machine, job.group(), slot, registerOperation(job, slot));
    } else {
      world
          .verifier()
          .onScriptLaunched(machine, job.group(), slot, job.verb(), registerOperation(job, slot));
    }
  }

  private Random random(Action.RunScript job) {
    return switch (job.purpose()) {
      case STRAY_CHECK -> strayRandom;
      case WATCH -> watchRandom;
      case RECLAIM -> reclaimRandom;
      case TRANSITION, MONITOR, APPLICATION_CHECK -> random;
    };
  }

  private static boolean isReclaim(Action.RunScript job) {
    return job.purpose() == Action.RunScript.Purpose.RECLAIM;
  }

  private static boolean isStrayCheck(Action.RunScript job) {
    return job.purpose() == Action.RunScript.Purpose.STRAY_CHECK;
  }

  /** Such a call appears in a transcript only if it finds the resource stopped. */
  private static boolean isWatch(Action.RunScript job) {
    return job.purpose() == Action.RunScript.Purpose.WATCH;
  }

  private static boolean isBackgroundCheck(Action.RunScript job) {
    return isStrayCheck(job) || isWatch(job);
  }

  /**
   * Every standby makes these calls. They leave injected failures to the calls that a scenario is
   * about, and appear in its transcript only if they find a copy.
   */
  private boolean isUnmonitoredStrayCheck(Action.RunScript job) {
    return isStrayCheck(job)
        && Monitor.ruleFor(job.group(), job.resource(), world.checks().rules().monitors())
            .isEmpty();
  }

  /** The script dies after a delay, in which it may still add its address or finish. */
  void abort(JobId job) {
    Runnable abort = aborts.get(job);
    machine.schedule(
        ADDS_WITHIN + Time.MILLISECOND,
        () -> {
          if (aborts.remove(job, abort)) {
            abort.run();
          }
        });
  }

  /** An aborted start may or may not have activated its resource. */
  private ScriptResult finishAborted(Action.RunScript job, ResourceSlot slot) {
    onScriptEnded(job.group(), slot);
    if (job.verb() == Verb.START && !slot.isAddress() && random.nextBoolean()) {
      setRunning(slot, true);
    }
    world.trace(machine.name(), job.verb().word() + " " + job.resource() + " aborted");
    return new ScriptResult(137, false, "", "aborted");
  }

  /** Registers a script; false if it overlaps another, which only built-in addresses may. */
  private boolean registerOperation(Action.RunScript job, ResourceSlot slot) {
    RunningOperation operation =
        busy.computeIfAbsent(
            job.group(),
            _ -> new RunningOperation(job.verb(), isBackgroundCheck(job), new TreeSet<>()));
    boolean first = operation.places().isEmpty();
    operation.places().add(slot);
    return first
        || (operation.verb() == job.verb()
            && operation.places().stream().allMatch(it -> world.isBuiltIn(machine, it.resource())));
  }

  private void addAddress(ResourceSlot slot, long launchEpoch) {

    if (launchEpoch == epoch && !runs(slot) && machine.leases().add(slot)) {
      setRunning(slot, true);
    }
  }

  private void onScriptEnded(GroupName group, ResourceSlot slot) {
    RunningOperation operation = busy.get(group);
    operation.places().remove(slot);
    if (operation.places().isEmpty()) {
      busy.remove(group);
      if (!operation.background()) {
        world.verifier().history().onScriptEnded(machine, group);
      }
    }
  }

  private void stopLate(ResourceSlot slot, long launchEpoch) {
    if (launchEpoch == epoch) {
      setRunning(slot, false);
    }
  }

  private ResourceSlot slotOf(Action.RunScript job) {
    Group line = machine.line(job.group(), job.resource());
    return new ResourceSlot(line, line.resources().indexOf(job.resource()));
  }

  private ScriptResult endApplicationCheck(ResourceSlot slot, boolean killed) {
    boolean passes = !killed && runs(slot) && !applicationFaults.containsKey(slot);
    String failure = killed ? "no answer" : runs(slot) ? "HTTP 503" : "connection refused";
    String text = passes ? "HTTP 200" : failure;
    world.trace(machine.name(), "request " + slot.resource() + " " + text);
    ScriptResult result = new ScriptResult(passes ? 0 : 1, false, "", text);
    return passes ? result : result.withCause(causeOfFailedCheck(slot, killed));
  }

  private FailureCause causeOfFailedCheck(ResourceSlot slot, boolean killed) {
    if (killed) {
      return new FailureCause(FailureCause.Kind.CHECK_TIMEOUT);
    }
    return runs(slot)
        ? new FailureCause(FailureCause.Kind.HTTP, 503)
        : new FailureCause(FailureCause.Kind.REFUSED);
  }

  private ScriptResult end(
      Action.RunScript job,
      ResourceSlot slot,
      boolean killed,
      boolean injectedFailure,
      boolean leased) {
    recordStatusCall(job, slot, killed || injectedFailure);
    if (job.verb() == Verb.STATUS) {
      countTimeouts(slot, job.group(), killed);
    }
    if (job.verb() == Verb.STATUS && injectedFailure && !killed) {
      // In LSB, 4 means that the status is unknown.
      int code = random(job).nextBoolean() ? 4 : 255;
      world.trace(machine.name(), "status " + job.resource() + " exits with " + code);
      return new ScriptResult(code, false, "", "");
    }
    // The start of a leased address fails unless the address was added in time.
    boolean late = leased && !runs(slot);
    boolean fails =
        killed || injectedFailure || late || random(job).nextDouble() < faults.scriptFails();
    boolean changes = !leased && (!fails || (!injectedFailure && random(job).nextInt(4) == 0));
    if (job.verb() != Verb.STATUS && changes) {
      setRunning(slot, job.verb() == Verb.START);
    }
    String text =
        job.verb() != Verb.STATUS || killed || world.hasUnreliableStatus(job.group())
            ? ""
            : runs(slot) ? "running" : "stopped";
    if (runs(slot) ? !isWatch(job) : !isUnmonitoredStrayCheck(job)) {
      world.trace(
          machine.name(), job.verb().word() + " " + job.resource() + " " + !fails + " " + text);
    }
    recordOutcome(job, slot, fails);
    if (isWatch(job) && text.equals("running")) {
      seenRunning.add(slot);
    }
    if (job.verb() == Verb.STOP && world.sabotage() == Sabotage.STOP_FAILURE_IS_IGNORED) {
      return new ScriptResult(0, false, text, "");
    }
    if (job.verb() == Verb.START && crashing.contains(slot)) {
      machine.schedule(CRASH_DELAY, () -> crash(slot, false));
    }
    boolean stopped = text.equals("stopped");
    int code = job.verb() == Verb.STATUS ? (stopped ? 3 : 0) : fails ? 1 : 0;
    boolean activeUnit = text.equals("running") && job.resource().script().endsWith(UNIT_SUFFIX);
    return new ScriptResult(
        late && !injectedFailure ? AddressMachine.TOO_LATE : code,
        killed,
        activeUnit ? text + ": " + StatusText.CONFIRMED_BY_SYSTEMD : text,
        "");
  }

  private void recordOutcome(Action.RunScript job, ResourceSlot slot, boolean fails) {
    world.verifier().outside().onScriptEnded(machine, job, !fails);
    boolean starts = job.verb() == Verb.START && !isReclaim(job);
    if (starts && fails) {
      failedLastStart.add(slot);
    } else if (starts && failedLastStart.remove(slot)) {
      startRepairedAt = OptionalLong.of(world.now());
    }
    if (job.verb() == Verb.STATUS) {
      return;
    }
    if (fails) {
      recordFailure(job);
    } else {
      world
          .verifier()
          .onOperation(new Operation.Script(machine.name(), job.verb(), job.resource()));
    }
  }

  /** Like a crash, {@code fall} status calls in a row that time out use up a monitor's restart. */
  private void countTimeouts(ResourceSlot slot, GroupName group, boolean timedOut) {
    int timeouts = timedOut ? consecutiveTimeouts.getOrDefault(slot, 0) + 1 : 0;
    if (timedOut
        && world.checks().rules().monitors().stream()
            .anyMatch(it -> it.group().equals(group) && it.fall() == timeouts)) {
      crashCounts.merge(slot, 1, Integer::sum);
      consecutiveTimeouts.remove(slot);
    } else {
      consecutiveTimeouts.put(slot, timeouts);
    }
  }

  private void recordFailure(Action.RunScript job) {
    failedAt.computeIfAbsent(job.verb(), _ -> new TreeMap<>()).put(job.group(), world.now());
  }

  private void recordStatusCall(Action.RunScript job, ResourceSlot slot, boolean failed) {
    foundRunning.remove(slot.id());
    if (job.verb() == Verb.STATUS) {
      if (failed) {
        recordFailure(job);
      } else if (runs(slot)
          && job.purpose() == Action.RunScript.Purpose.TRANSITION
          && world.verifier().admin().isUnknownToDaemon(machine, slot)) {
        foundRunning.add(slot.id());
      }
      unknownStatus.remove(slot);
      if (failed || world.hasUnreliableStatus(job.group())) {
        unknownStatus.add(slot);
      }
      boolean unknown = unknownStatus.contains(slot);
      world.verifier().admin().onStatusCall(machine, job.group(), slot, unknown);
    }
  }

  // ---- the database, which runs while its server does so as a primary ----

  private static boolean isDatabase(ResourceSlot slot) {
    return slot.resource().equals(ReplicatedGroup.RESOURCE);
  }

  private SimulatedServer server() {
    return world.database().orElseThrow().database().server(machine.name());
  }

  private boolean isPrimaryServer(ResourceSlot slot) {
    return isDatabase(slot) && server().isRunningAsPrimary();
  }

  /** A primary that ends without the core's request has crashed, as far as the core can tell. */
  public void onPrimaryChanged(ResourceSlot slot) {
    RunningOperation operation = busy.get(slot.group());
    if (isPrimaryServer(slot) || (operation != null && operation.verb() == Verb.STOP)) {
      setRunning(slot, isPrimaryServer(slot));
    } else {
      crash(slot, false);
    }
  }

  private ScriptResult endDatabaseRequest(
      Action.RunScript job, ResourceSlot slot, ScriptResult result) {
    onScriptEnded(job.group(), slot);
    boolean fails = !result.succeeded() && (job.verb() != Verb.STATUS || result.exitCode() != 3);
    recordStatusCall(job, slot, fails);
    if (job.verb() == Verb.STATUS) {
      countTimeouts(slot, job.group(), result.timedOut());
    } else {
      world.trace(machine.name(), job.verb().word() + " " + job.resource() + " " + !fails);
    }
    recordOutcome(job, slot, fails);
    if (job.verb() == Verb.START && crashing.contains(slot)) {
      machine.schedule(CRASH_DELAY, () -> crash(slot, false));
    }
    return result;
  }

  private void setRunning(ResourceSlot slot, boolean on) {
    if (isDatabase(slot) && on != isPrimaryServer(slot)) {
      // An operator acts by hand. The server reports the effect, if there is one.
      if (on) {
        server().startByHand();
      } else {
        server().crash();
      }
    } else if (on ? running.add(slot) : running.remove(slot)) {
      if (on) {
        crashedAt.remove(slot);
      }
      if (on && applicationFaults.containsKey(slot)) {
        crashCounts.merge(slot, 1, Integer::sum);
      }
      if (!on) {
        applicationFaults.computeIfPresent(
            slot, (_, it) -> it == ApplicationFault.ALWAYS ? it : null);
        machine.leases().onRemoved(slot);
      }
      world.hostHistory().onResourceChanged(machine.name(), slot, on);
      world.verifier().onResourceChanged(machine, slot, on);
      if (on) {
        machine.leases().onAdded(slot);
      }
    }
  }
}
