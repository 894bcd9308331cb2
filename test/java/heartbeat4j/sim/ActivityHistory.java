package heartbeat4j.sim;

import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Verb;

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
final class ActivityHistory {
    /**
     * The fraction of deadtime by which a daemon may be late before it must treat that as a stall.
     */
    private static final double LATE = 1.05 / 3;

    private final World world;
    private final Map<Integer, Intervals> away = new TreeMap<>();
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
    void look(Machine machine) {
        update(away, machine, !machine.attentive());
        update(suspended, machine, machine.suspended());
        update(frozen, machine, machine.frozen());
    }

    private void update(Map<Integer, Intervals> state, Machine machine, boolean holds) {
        if (holds) {
            of(state, machine).begin(world.now());
        } else {
            of(state, machine).end(world.now());
        }
    }

    private static Intervals of(Map<Integer, Intervals> state, Machine machine) {
        return state.computeIfAbsent(machine.index(), _ -> new Intervals());
    }

    void daemonStarted(Machine machine) {
        world.allLines().forEach(line -> lastStop.remove(Acquisitions.key(machine, line.name())));
        orphans.put(machine.index(), machine.scripts().active());
    }

    void launched(Machine machine, GroupName group, ResourceSlot place, Verb verb) {
        String key = Acquisitions.key(machine, group);
        busy(key).begin(world.now());
        switch (verb) {
            case START -> {
                lastStop.remove(key);
                orphans(machine).removeIf(it -> it.group().equals(group));
                startedAt.put(machine.name() + " " + place.id(), world.now());
            }
            case STOP -> {
                if (lastStop.put(key, world.now()) == null) {
                    firstStop.put(key, world.now());
                }
            }
            case STATUS -> {}
        }
    }

    void ended(Machine machine, GroupName group) {
        busy(Acquisitions.key(machine, group)).end(world.now());
    }

    /** The machine's running scripts were killed and will never report a result. */
    void scriptsGone(Machine machine) {
        world.allLines().forEach(group -> ended(machine, group.name()));
    }

    void stopped(Machine machine, ResourceSlot place) {
        orphans(machine).remove(place);
    }

    private Set<ResourceSlot> orphans(Machine machine) {
        return orphans.computeIfAbsent(machine.index(), _ -> new TreeSet<>());
    }

    private Intervals busy(String key) {
        return busy.computeIfAbsent(key, _ -> new Intervals());
    }

    // ---- queries ----

    boolean wasAway(Machine machine, long from, long to) {
        return away.containsKey(machine.index()) && away.get(machine.index()).touches(from, to);
    }

    /** Whether the daemon had a stall long enough to count that ended at {@code from} or later. */
    boolean wasLate(Machine machine, long from) {
        // The daemon was not due to wake before its next heartbeat, and cannot notice a VM pause.
        long length =
                world.timing().keepalive().toNanos()
                        + (long) (world.timing().deadtime().toNanos() * LATE);
        return of(away, machine).lasted(length, from, world.now(), of(frozen, machine));
    }

    /** Whether a script of the group ran in that period; a stop must wait for it to end. */
    boolean wasBusy(Machine machine, GroupName group, long from, long to) {
        return busy(Acquisitions.key(machine, group)).touches(from, to);
    }

    /** Whether the current daemon has launched a stop of the group, and no start since. */
    boolean stopping(Machine machine, GroupName group) {
        return lastStop.containsKey(Acquisitions.key(machine, group));
    }

    /**
     * Whether a previous daemon left the resource running and no start in its line has followed.
     */
    boolean orphan(Machine machine, ResourceSlot place) {
        return orphans(machine).contains(place);
    }

    /** Whether the machine was suspended or frozen at {@code since} or later. */
    boolean wasSuspended(Machine machine, long since) {
        return of(suspended, machine).touches(since, world.now());
    }

    boolean wasFrozen(Machine machine, long since) {
        return of(frozen, machine).touches(since, world.now());
    }

    /** When the resource's start script was last launched on the machine; 0 if never. */
    long startedAt(Machine machine, ResourceSlot place) {
        return startedAt.getOrDefault(machine.name() + " " + place.id(), 0L);
    }

    /** Whether a line with this resource is being stopped, or waits for a status call to return. */
    boolean stops(Machine machine, ResourceSlot place) {
        return groupsOf(place)
                .anyMatch(
                        group ->
                                lastStop.getOrDefault(Acquisitions.key(machine, group), -1L)
                                                >= startedAt(machine, place)
                                        || waitsForScript(machine, world.group(group)));
    }

    /** Whether by {@code due} the stop had begun, or had to wait for a script or for the daemon. */
    boolean beganStopBy(Machine machine, ResourceSlot place, long due) {
        long voteTimeout = MajoritySafety.voteTimeout(world.timing());
        return orphan(machine, place)
                || wasAway(machine, due - voteTimeout / 2, world.now())
                || groupsOf(place)
                        .map(world::group)
                        .flatMap(ActivityHistory::places)
                        .flatMap(this::groupsOf)
                        .anyMatch(
                                it ->
                                        wasBusy(machine, it, due, due)
                                                || (stopping(machine, it)
                                                        && firstStop.get(
                                                                        Acquisitions.key(
                                                                                machine, it))
                                                                <= due));
    }

    /** Calls of a shared resource run one at a time, so the script may be another line's. */
    private boolean waitsForScript(Machine machine, Group line) {
        return places(line)
                .flatMap(this::groupsOf)
                .anyMatch(
                        it ->
                                wasBusy(machine, it, world.now(), world.now())
                                        && !machine.scripts().starts(it));
    }

    /** Whether another line that shares a service with this one ran a script since that time. */
    boolean sharedScriptRan(Machine machine, Group line, long since) {
        return places(line)
                .filter(place -> !place.address())
                .flatMap(this::groupsOf)
                .anyMatch(
                        it -> !it.equals(line.name()) && wasBusy(machine, it, since, world.now()));
    }

    private static Stream<ResourceSlot> places(Group line) {
        return IntStream.range(0, line.resources().size()).mapToObj(i -> new ResourceSlot(line, i));
    }

    /**
     * Whether every running resource of the line is being stopped, is an orphan, or had a script
     * running since that time. One that an operator has started counts once it is probed.
     */
    boolean releases(Machine machine, Group line, long since) {
        return places(line)
                .filter(machine.scripts()::runs)
                .filter(place -> !world.verifier().admin().unknownToDaemon(machine, place))
                .allMatch(
                        place ->
                                stops(machine, place)
                                        || orphan(machine, place)
                                        || groupsOf(place)
                                                .anyMatch(
                                                        it ->
                                                                wasBusy(
                                                                        machine,
                                                                        it,
                                                                        since,
                                                                        world.now())));
    }

    private Stream<GroupName> groupsOf(ResourceSlot place) {
        return world.allLines().stream()
                .filter(line -> line.resources().stream().anyMatch(place.resource()::same))
                .map(Group::name);
    }
}
