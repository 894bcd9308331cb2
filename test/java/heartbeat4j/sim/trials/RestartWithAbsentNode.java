package heartbeat4j.sim.trials;

import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.WatchdogTiming;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.sim.checks.MajoritySafety;
import heartbeat4j.sim.faults.Chaos;
import heartbeat4j.sim.faults.UnguardedNodes;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks a planned restart while one node has shut down, was fenced or is dead. Whether it is
 * carried out or refused, no group may stop and no node may be fenced. Runs after healing.
 */
public final class RestartWithAbsentNode {
  /** One run in this many has the check. */
  private static final int ONE_IN = 3;

  private static final int RESTART_SECONDS = 30;

  private final World world;
  private final Chaos chaos;
  private final Random random;

  /** When the absent node lost its power; empty if it has shut down or was fenced. */
  private OptionalLong powerCutAt = OptionalLong.empty();

  private boolean isNodeAbsent;

  public RestartWithAbsentNode(World world, long seed, Chaos chaos) {
    this.world = world;
    this.chaos = chaos;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 74);
  }

  /**
   * Removes a node, restarts another one, and brings the first one back.
   *
   * @param awaitLiveness waits until these machines run everything
   */
  public void check(Consumer<List<Machine>> awaitLiveness) {
    Machine absent = any(world.machines());
    List<Machine> present = world.others(absent);
    if (random.nextInt(ONE_IN) != 0) {
      return;
    }
    chaos.keepOff(List.of(absent));
    remove(absent, any(present));
    isNodeAbsent = true;
    UnguardedNodes.confirmForStorageWhile(world, present, absent, () -> isNodeAbsent);
    awaitLiveness.accept(present);
    if (world.database().isPresent()
        && world.failback() != Failback.OFF
        && powerCutAt.isPresent()) {
      // A database can fail back only to a replica that has caught up. By then, the move may have
      // to wait for the silent node, and would coincide with the restart.
      while (!hasTimedOut()) {
        runFor(world.timing().deadtime().toNanos());
      }
      runFor(world.timing().deadtime().toNanos());
      awaitLiveness.accept(present);
    }
    // The end of a failure lets a group fail back, whether or not a daemon restarts.
    while (present.stream().anyMatch(this::hasFailureThatExpiresSoon)) {
      runFor(observedNanos());
      awaitLiveness.accept(present);
    }
    restart(any(present));
    world.trace(absent.name(), "COMES BACK");
    isNodeAbsent = false;
    chaos.keepOff(List.of());
    chaos.start(absent);
    awaitLiveness.accept(world.machines());
  }

  private void remove(Machine absent, Machine operator) {
    int way = random.nextInt(3);
    if (way == 0) {
      world.trace(absent.name(), "OPERATOR shuts it down");
      absent.shutdown();
    } else if (way == 1 && world.fences().isPresent()) {
      world.trace(operator.name(), "OPERATOR fences " + absent.name());
      operator.submitCommand(new OperatorCommand.Fence(absent.name()));
      runFor(world.fences().orElseThrow().durationNanosMax());
      // A witness has no device and is never fenced.
      absent.powerCut();
    } else {
      world.trace(absent.name(), "POWER CUT");
      powerCutAt = OptionalLong.of(world.now());
      absent.powerCut();
    }
  }

  /** How long no group may be touched after the request. */
  private long observedNanos() {
    return RESTART_SECONDS * Time.SECOND
        + world.timing().initdead().toNanos()
        + 2 * MajoritySafety.voteTimeout(world.timing());
  }

  /** A monitor's last result is its failure, because the group has then left the node. */
  private boolean hasFailureThatExpiresSoon(Machine machine) {
    long expiry = HealthReport.FAILED_START_TIMEOUT.toNanos();
    return machine.status().stream()
        .flatMap(it -> it.checks().stream())
        .filter(it -> !it.required() && it.passing().equals(Optional.of(false)))
        .flatMapToLong(it -> it.resultAgeMillis().stream())
        .anyMatch(age -> Math.abs(expiry - age * Time.MILLISECOND) < observedNanos());
  }

  private void restart(Machine machine) {
    Map<String, Long> starts = starts();
    long attempts = world.verifier().fence().attempts();
    long processId = machine.processId();
    boolean mayWait = mayWaitForAbsentNode(machine);
    machine.whenExitedForRestart(until -> startInTime(machine, until, mayWait));

    world.trace(machine.name(), "OPERATOR restarts it while a node is absent");
    machine.restart(RESTART_SECONDS);
    runFor(observedNanos());

    require(
        starts().equals(starts),
        "the restart of %s touched groups: %s, before %s",
        machine.name(),
        starts(),
        starts);
    require(
        world.verifier().fence().attempts() == attempts,
        "the restart of %s led to fencing",
        machine.name());
    boolean pair = world.machines().size() == 2;
    require(
        machine.processId() != processId || !pair || world.timing().initdead().toSeconds() < 3,
        "the restart of %s was refused, although its only peer runs nothing",
        machine.name());
  }

  /**
   * Whether no shutdown, fence device or watchdog has proved the absent node idle. Only a node that
   * runs groups must delay its restart until a silent peer has timed out.
   */
  private boolean mayWaitForAbsentNode(Machine machine) {
    boolean unfenced = Row.of(world) == Row.PLAIN || Row.of(world) == Row.QUORUM;
    return powerCutAt.isPresent()
        && (unfenced || (machine.scripts().active().isEmpty() && !hasTimedOut()));
  }

  private boolean hasTimedOut() {
    long wait =
        Row.of(world) == Row.WATCHDOG
            ? WatchdogTiming.of(world.timing()).takeoverWait().toNanos()
            : MajoritySafety.voteTimeout(world.timing());
    return world.now()
        > powerCutAt.orElseThrow()
            + Math.max(wait, world.fixedLeaseSeconds().orElse(0) * Time.SECOND);
  }

  private void startInTime(Machine machine, Moment until, boolean mayWait) {
    long promised = Math.max(0, machine.worldTime(until) - world.now());
    world
        .scheduler()
        .schedule((long) (promised * 0.5 * random.nextDouble()), () -> start(machine, mayWait));
  }

  /** A node that still waited for the absent one would not monitor its groups. */
  private void start(Machine machine, boolean mayWait) {
    machine.start();
    require(
        mayWait
            || machine.status().orElseThrow().nodes().stream()
                .anyMatch(StatusDocument.Node::isDeadMember),
        "the next daemon of %s waits for the absent node",
        machine.name());
  }

  /** Where each group runs, and when one of its resources was last started there. */
  private Map<String, Long> starts() {
    Map<String, Long> starts = new TreeMap<>();
    for (Group group : world.groups()) {
      for (Machine machine : world.machines()) {
        if (machine.scripts().runsAll(group.name())) {
          starts.put(
              group.name() + " on " + machine.name(),
              world.verifier().startedAt(machine, group.name()));
        }
      }
    }
    return starts;
  }

  private void runFor(long nanos) {
    world.scheduler().runUntil(world.now() + nanos);
  }

  private Machine any(List<Machine> machines) {
    return machines.get(random.nextInt(machines.size()));
  }
}
