package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.ANOTHER_NODE_FAILS;
import static heartbeat4j.sim.checks.Exemption.EARLIER_VERSION;
import static heartbeat4j.sim.checks.Exemption.NO_MAJORITY;
import static heartbeat4j.sim.checks.Exemption.NO_NODE_MAY_RUN_IT;

import heartbeat4j.protocol.model.policy.WatchdogTiming;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.faults.RestartChaos;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the liveness table of the manual once the random faults have ended: no outage of a group
 * lasts longer than the bound of its row. Time that passes in one of the {@link DocumentedWaits}
 * does not count.
 */
public final class RecoveryCheck {
  /** The time for which one group has been down, apart from the waits that have no fixed length. */
  private static final class Outage {
    long countedNanos;
    long fenceDelayNanos;
  }

  private final World world;
  private final DocumentedWaits waits;

  private final Map<GroupName, Outage> outages = new TreeMap<>();

  /** The daemon process of each present machine at the last sample. */
  private final Map<Integer, Long> processIds = new TreeMap<>();

  private List<Machine> present = List.of();
  private boolean sampling;

  public RecoveryCheck(World world, RestartChaos restarts) {
    this.world = world;
    this.waits = new DocumentedWaits(world, restarts);
  }

  /**
   * Three vote timeouts, plus a configured address lease, plus the takeover wait. Fencing is not
   * included.
   */
  public static long boundWithoutFencing(World world) {
    long takeoverWait = WatchdogTiming.of(world.timing()).takeoverWait().toNanos();
    return 3 * MajoritySafety.voteTimeout(world.timing())
        + world.fixedLeaseSeconds().orElse(0) * Time.SECOND
        + (Row.of(world) == Row.WATCHDOG ? takeoverWait : 0);
  }

  /** From now on these machines reach each other and must run every group. */
  public void expectServiceFrom(List<Machine> machines) {
    present = machines;
    outages.clear();
    if (!sampling && !world.verifier().excuse(EARLIER_VERSION, world.mayUseHeartbeat3Protocol())) {
      sampling = true;
      sample(0);
    }
  }

  /** Ends the check, because further faults follow. */
  public void end() {
    sampling = false;
  }

  private void sample(long elapsed) {
    if (!sampling) {
      return;
    }
    if (world.verifier().excuse(ANOTHER_NODE_FAILS, daemonHasEnded() && !outages.isEmpty())) {
      outages.clear();
    }
    List<Machine> up = present.stream().filter(Machine::daemonRuns).toList();
    for (Group group : world.groups()) {
      boolean runs = present.stream().anyMatch(it -> it.scripts().runsAll(group.name()));
      if (runs || !canRun(group, up)) {
        outages.remove(group.name());
      } else {
        count(group, up, elapsed);
      }
    }
    long step = world.timing().keepalive().toNanos() / (outages.isEmpty() ? 1 : 4);
    world.scheduler().schedule(step, () -> sample(step));
  }

  /** A fence attempt, reset or shutdown that began earlier may still end a daemon. */
  private boolean daemonHasEnded() {
    boolean ended = false;
    for (Machine machine : present) {
      Long before = processIds.put(machine.index(), machine.processId());
      ended |= before != null && before != 0 && before != machine.processId();
    }
    return ended;
  }

  private boolean canRun(Group group, List<Machine> up) {
    boolean majority =
        !world.clusterSetup().requiresMajority() || 2 * up.size() > world.machines().size();
    boolean owner =
        world.eligibleOwners(group).stream()
            .anyMatch(it -> up.contains(it) && world.changes().hasNewestDefinition(it, group));
    return !world.verifier().excuse(NO_MAJORITY, !majority)
        && !world.verifier().excuse(NO_NODE_MAY_RUN_IT, !owner);
  }

  private void count(Group group, List<Machine> up, long nanos) {
    Outage outage = outages.computeIfAbsent(group.name(), _ -> new Outage());
    Set<Exemption> excuses = waits.find(group, up);
    if (excuses.isEmpty()) {
      excuses = waits.findFenceDelay(up, outage.fenceDelayNanos);
      outage.fenceDelayNanos += excuses.isEmpty() ? 0 : nanos;
    }
    world.verifier().exemptions().recordOutage(nanos, excuses);
    outage.countedNanos += excuses.isEmpty() ? nanos : 0;
    long bound = boundWithoutFencing(world);
    if (outage.countedNanos > bound) {
      throw new Violation(
          "row %s: %s is still down at %s s, more than %s s after the faults and waits"
              .formatted(Row.of(world), group.name(), Time.text(world.now()), Time.text(bound)));
    }
  }
}
