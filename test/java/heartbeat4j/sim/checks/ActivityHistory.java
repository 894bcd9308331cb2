package heartbeat4j.sim.checks;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The history that the safety checks consult: when each daemon could not run, when scripts were
 * running, since when a group is being stopped, and what a previous daemon left running.
 */
public final class ActivityHistory {
  /**
   * The fraction of deadtime by which a daemon may be late before it must treat that as a stall.
   */
  private static final double STALL_FRACTION = 1.05 / 3;

  /** The pause between two attempts of a stop, with a margin for the drift of the clock. */
  private static final long STOP_RETRY_NANOS = Time.SECOND * 105 / 100;

  private final World world;
  private final Map<Integer, Intervals> unresponsive = new TreeMap<>();
  private final Map<Integer, Intervals> suspended = new TreeMap<>();
  private final Map<Integer, Intervals> frozen = new TreeMap<>();
  private final Map<String, Long> startedAt = new TreeMap<>();
  private final Map<String, Intervals> busy = new TreeMap<>();
  private final Map<String, Long> lastStop = new TreeMap<>();
  private final Map<String, Long> firstStop = new TreeMap<>();
  private final Map<Integer, Set<ResourceSlot>> orphans = new TreeMap<>();

  ActivityHistory(World world) {
    this.world = world;
  }

  // ---- recording ----

  /** Records whether the machine's daemon can run now; called whenever that may have changed. */
  public void recordDaemonState(Machine machine) {
    update(unresponsive, machine, !machine.isResponsive());
    update(suspended, machine, machine.isSuspended());
    update(frozen, machine, machine.isFrozen());
  }

  private void update(Map<Integer, Intervals> state, Machine machine, boolean holds) {
    if (holds) {
      intervalsOf(state, machine).begin(world.now());
    } else {
      intervalsOf(state, machine).end(world.now());
    }
  }

  private static Intervals intervalsOf(Map<Integer, Intervals> state, Machine machine) {
    return state.computeIfAbsent(machine.index(), _ -> new Intervals());
  }

  public void onDaemonStarted(Machine machine) {
    world.allLines().forEach(line -> lastStop.remove(Acquisitions.key(machine, line.name())));
    orphans.put(machine.index(), machine.scripts().active());
  }

  void onScriptLaunched(Machine machine, GroupName group, ResourceSlot slot, Verb verb) {
    String key = Acquisitions.key(machine, group);
    busy(key).begin(world.now());
    switch (verb) {
      case START -> {
        lastStop.remove(key);
        orphans(machine).removeIf(it -> it.group().equals(group));
        startedAt.put(machine.name() + " " + slot.id(), world.now());
      }
      case STOP -> {
        if (lastStop.put(key, world.now()) == null) {
          firstStop.put(key, world.now());
        }
      }
      case STATUS -> {}
    }
  }

  public void onScriptEnded(Machine machine, GroupName group) {
    busy(Acquisitions.key(machine, group)).end(world.now());
  }

  /** The machine's running scripts were killed and will never report a result. */
  public void onScriptsKilled(Machine machine) {
    world.allLines().forEach(group -> onScriptEnded(machine, group.name()));
  }

  void onResourceStopped(Machine machine, ResourceSlot slot) {
    orphans(machine).remove(slot);
  }

  private Set<ResourceSlot> orphans(Machine machine) {
    return orphans.computeIfAbsent(machine.index(), _ -> new TreeSet<>());
  }

  private Intervals busy(String key) {
    return busy.computeIfAbsent(key, _ -> new Intervals());
  }

  // ---- queries ----

  boolean wasUnresponsive(Machine machine, long from, long to) {
    return unresponsive.containsKey(machine.index())
        && unresponsive.get(machine.index()).overlaps(from, to);
  }

  /** Whether the daemon had a stall long enough to count that ended at {@code from} or later. */
  boolean hasStalledSince(Machine machine, long from) {
    // The daemon was not due to wake before its next heartbeat, and cannot notice a VM pause.
    long length =
        world.timing().keepalive().toNanos()
            + (long) (world.timing().deadtime().toNanos() * STALL_FRACTION);
    return intervalsOf(unresponsive, machine)
        .hasLasted(length, from, world.now(), intervalsOf(frozen, machine));
  }

  /** Whether a script of the group ran in that period; a stop must wait for it to end. */
  boolean wasBusy(Machine machine, GroupName group, long from, long to) {
    return busy(Acquisitions.key(machine, group)).overlaps(from, to);
  }

  /** Whether the current daemon has launched a stop of the group, and no start since. */
  boolean isStoppingGroup(Machine machine, GroupName group) {
    return lastStop.containsKey(Acquisitions.key(machine, group));
  }

  /** Whether a previous daemon left the resource running and no start in its line has followed. */
  boolean isOrphan(Machine machine, ResourceSlot slot) {
    return orphans(machine).contains(slot);
  }

  /** Whether the machine was suspended or frozen at {@code since} or later. */
  boolean wasSuspended(Machine machine, long since) {
    return intervalsOf(suspended, machine).overlaps(since, world.now());
  }

  boolean wasFrozen(Machine machine, long since) {
    return intervalsOf(frozen, machine).overlaps(since, world.now());
  }

  /** When the resource's start script was last launched on the machine; 0 if never. */
  long startedAt(Machine machine, ResourceSlot slot) {
    return startedAt.getOrDefault(machine.name() + " " + slot.id(), 0L);
  }

  /** Whether a line with this resource is being stopped, or waits for a status call to return. */
  boolean isStoppingResource(Machine machine, ResourceSlot slot) {
    long started = startedAt(machine, slot);
    return groupsOf(slot)
            .anyMatch(it -> lastStop.getOrDefault(Acquisitions.key(machine, it), -1L) >= started)
        || groupsSharingLinesOf(slot)
            .anyMatch(it ->
                (wasBusy(machine, it, world.now(), world.now()) || awaitsStopRetry(machine, it))
                    && !machine.scripts().isStarting(it));
  }

  private boolean awaitsStopRetry(Machine machine, GroupName group) {
    return isStoppingGroup(machine, group)
        && wasBusy(machine, group, world.now() - STOP_RETRY_NANOS, world.now());
  }

  /** Whether by {@code due} the stop had begun, or had to wait for a script or for the daemon. */
  boolean beganStopBy(Machine machine, ResourceSlot slot, long due) {
    long voteTimeout = MajoritySafety.voteTimeout(world.timing());
    return isOrphan(machine, slot)
        || wasUnresponsive(machine, due - voteTimeout / 2, world.now())
        || groupsSharingLinesOf(slot)
            .anyMatch(it ->
                wasBusy(machine, it, due, due)
                    || (isStoppingGroup(machine, it)
                        && firstStop.get(Acquisitions.key(machine, it)) <= due));
  }

  /**
   * The groups that share any resource with a line of this one. Calls of a shared resource run one
   * at a time, so a stop may have to wait for a script of any of them.
   */
  private Stream<GroupName> groupsSharingLinesOf(ResourceSlot slot) {
    return groupsOf(slot)
        .flatMap(it -> world.group(it).resources().stream())
        .map(Resource::key)
        .distinct()
        .flatMap(it -> world.groupsEverWith(it).stream())
        .distinct();
  }

  /** Whether another line that shares a service with this one ran a script since that time. */
  boolean sharedScriptRan(Machine machine, Group line, long since) {
    return slots(line)
        .filter(slot -> !slot.isAddress())
        .flatMap(this::groupsOf)
        .anyMatch(it -> !it.equals(line.name()) && wasBusy(machine, it, since, world.now()));
  }

  private static Stream<ResourceSlot> slots(Group line) {
    return IntStream.range(0, line.resources().size()).mapToObj(i -> new ResourceSlot(line, i));
  }

  /**
   * Whether every running resource of the line is being stopped, is an orphan, or had a script
   * running since that time. One that an operator has started counts once it is probed.
   */
  boolean isReleasing(Machine machine, Group line, long since) {
    return slots(line)
        .filter(machine.scripts()::runs)
        .filter(slot -> !world.verifier().admin().isUnknownToDaemon(machine, slot))
        .allMatch(slot ->
            isStoppingResource(machine, slot)
                || isOrphan(machine, slot)
                || groupsOf(slot).anyMatch(it -> wasBusy(machine, it, since, world.now())));
  }

  private Stream<GroupName> groupsOf(ResourceSlot slot) {
    return world.groupsEverWith(slot.resource().key()).stream();
  }
}
