package heartbeat4j.sim;

import heartbeat4j.core.address.AddressMachine;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.core.step.Action;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
final class SimulatedScripts {
    /** A failure or hang that is injected into the next calls of a script. */
    record InjectedFailure(int times, boolean hangs) {}

    private record RunningOperation(Verb verb, boolean strayCheck, TreeSet<ResourceSlot> places) {}

    /** A start script adds its address within this time, long before it ends. */
    private static final long ADDS_WITHIN = 100 * Time.MILLISECOND;

    /** How long a service that keeps crashing survives after a start. */
    private static final long LIVES_FOR = 300 * Time.MILLISECOND;

    private final World world;
    private final Machine machine;
    private final Random random;

    /**
     * Separate, so that the checks for stray resources do not change the other scripts of a seed.
     */
    private final Random strayRandom = new Random(1);

    private final TreeSet<ResourceSlot> running = new TreeSet<>();

    /** For each group, the operation in progress and the resources that it applies to. */
    private final TreeMap<GroupName, RunningOperation> busy = new TreeMap<>();

    private final Map<String, InjectedFailure> misfortunes = new TreeMap<>();
    private final Map<ResourceSlot, Long> died = new TreeMap<>();
    private final Map<ResourceSlot, Integer> deaths = new TreeMap<>();
    private final Map<Verb, Long> failedAt = new EnumMap<>(Verb.class);
    private final TreeSet<ResourceSlot> dying = new TreeSet<>();
    private final Set<ResourceSlot> failedLastStart = new TreeSet<>();
    private final Map<String, Long> delays = new TreeMap<>();

    /** For each running script, what ends it early. */
    private final Map<JobId, Runnable> aborts = new TreeMap<>();

    private Faults faults;
    private long power;

    SimulatedScripts(World world, Machine machine, Faults faults, Random random) {
        this.world = world;
        this.machine = machine;
        this.faults = faults;
        this.random = random;
        powerCut();
    }

    void heal() {
        faults = Faults.NONE;
        misfortunes.clear();
        delays.clear();
    }

    /** Stops all resources; scripts in progress never report a result. */
    void powerCut() {
        scriptsAreGone();
        running.clear();
    }

    /** Kills the scripts that the previous daemon left in progress; called at daemon start. */
    void killLeftovers() {
        scriptsAreGone();
    }

    private void scriptsAreGone() {
        power++;
        busy.clear();
        aborts.clear();
        world.verifier().attention().scriptsGone(machine);
    }

    /** An operator stops the whole group by hand. */
    void tidy(GroupName group) {
        places(group).forEach(place -> flip(place, false));
    }

    /** An operator starts by hand what a script could not. */
    void repair(GroupName group) {
        places(group).forEach(place -> flip(place, true));
    }

    void startByHand(ResourceSlot place) {
        flip(place, true);
    }

    /** Activates the whole group as if a daemon had started it. */
    void keep(GroupName group) {
        world.verifier().launched(machine, group, places(group).getFirst(), Verb.START, true);
        repair(group);
    }

    void befall(String resource, Verb verb, InjectedFailure misfortune) {
        misfortunes.put(resource + " " + verb.word(), misfortune);
    }

    /** The next such call takes so much longer. */
    void delay(String resource, Verb verb, long nanos) {
        delays.put(resource + " " + verb.word(), nanos);
    }

    private Optional<InjectedFailure> misfortune(Action.RunScript job) {
        String key = job.resource() + " " + job.verb().word();
        InjectedFailure now = misfortunes.get(key);
        if (now == null || now.times() == 0) {
            return Optional.empty();
        }
        misfortunes.put(key, new InjectedFailure(now.times() - 1, now.hangs()));
        return Optional.of(now);
    }

    private List<ResourceSlot> places(GroupName group) {
        Group line = world.group(group);
        return IntStream.range(0, line.resources().size())
                .mapToObj(i -> new ResourceSlot(line, i))
                .toList();
    }

    /** The resources that run, or whose start script does. */
    Set<ResourceSlot> active() {
        TreeSet<ResourceSlot> active = new TreeSet<>(running);
        busy.values().stream()
                .filter(turn -> turn.verb() == Verb.START)
                .forEach(turn -> active.addAll(turn.places()));
        return active;
    }

    boolean runs(ResourceSlot place) {
        return running.contains(place);
    }

    boolean runs(GroupName group, int index) {
        return runs(new ResourceSlot(world.group(group), index));
    }

    boolean runsAny(GroupName group) {
        return !running.isEmpty()
                && places(group).stream()
                        .anyMatch(it -> runs(it) && !it.runsPerNode(world.groups()));
    }

    boolean runsAll(GroupName group) {
        return !running.isEmpty() && running.containsAll(places(group));
    }

    /** Removes an address without a script. */
    void takeAway(ResourceSlot place) {
        flip(place, false);
    }

    /**
     * Crashes a service.
     *
     * @param forGood it also crashes after each later start on this machine
     */
    void die(GroupName group, int index, boolean forGood) {
        die(new ResourceSlot(world.group(group), index), forGood);
    }

    private void die(ResourceSlot place, boolean forGood) {
        if (forGood) {
            dying.add(place);
        }
        if (runs(place)) {
            world.trace(machine.name(), "%s DIES".formatted(place.resource()));
            died.put(place, world.now());
            deaths.merge(place, 1, Integer::sum);
            flip(place, false);
        }
    }

    /** Whatever is started from now on stays alive. */
    void endDying() {
        dying.clear();
    }

    /** Whether the service has crashed, which the daemon may not know yet. */
    boolean died(ResourceSlot place) {
        return died.containsKey(place);
    }

    /** Whether a service of the group has crashed since that time and is still down. */
    boolean diedSince(GroupName group, long time) {
        return places(group).stream().anyMatch(it -> died.getOrDefault(it, Long.MIN_VALUE) >= time);
    }

    /** How often the services of the group have crashed on this machine. */
    int deaths(GroupName group) {
        return places(group).stream().mapToInt(it -> deaths.getOrDefault(it, 0)).sum();
    }

    /** Whether the last start script of one of its resources has failed here. */
    boolean hasFailedLastStart(GroupName group) {
        return places(group).stream().anyMatch(failedLastStart::contains);
    }

    /** Whether a script with this verb has failed or timed out since that time. */
    boolean failedSince(Verb verb, long time) {
        return failedAt.getOrDefault(verb, Long.MIN_VALUE) >= time;
    }

    /**
     * Whether a script runs that the group may have to wait for: any but the monitor of another.
     */
    boolean changing(GroupName group) {
        return busy.entrySet().stream()
                .filter(it -> !it.getValue().strayCheck())
                .anyMatch(
                        it ->
                                it.getValue().verb() != Verb.STATUS
                                        || it.getKey().equals(group)
                                        || !runsAll(it.getKey()));
    }

    /** A start script of it is under way. */
    boolean starts(GroupName group) {
        return busy.containsKey(group) && busy.get(group).verb() == Verb.START;
    }

    void run(Action.RunScript job, Consumer<ScriptResult> whenDone) {
        ResourceSlot place = placeOf(job);
        register(job, place);
        Long slow = delays.remove(job.resource() + " " + job.verb().word());
        long length =
                (slow == null ? 0 : slow)
                        + (long) (faults.scriptLength() * (0.2 + random(job).nextDouble()));
        Optional<InjectedFailure> misfortune = misfortune(job);
        boolean hangs =
                random(job).nextDouble() < faults.scriptHangs()
                        || misfortune.map(InjectedFailure::hangs).orElse(false);
        boolean killed = hangs || length > job.limit().toNanos();
        long bornWith = power;
        boolean address = place.address();
        boolean leased = address && job.verb() == Verb.START && machine.leases().inForce();
        boolean adds = leased && !killed && misfortune.isEmpty();
        if (adds) {
            long delay = Math.min(length / 2, ADDS_WITHIN);
            machine.in(delay, () -> addAddress(place, bornWith));
        }
        if (job.verb() == Verb.STOP && world.sabotage() == Sabotage.STOPS_ARE_REPORTED_EARLY) {
            ended(job.group(), place);
            whenDone.accept(new ScriptResult(0, false, "", ""));
            machine.in(length, () -> stopLate(place, bornWith));
            return;
        }
        Runnable abort = () -> whenDone.accept(aborted(job, place));
        aborts.put(job.job(), abort);
        machine.in(
                killed ? job.limit().toNanos() : length,
                () -> {
                    if (aborts.remove(job.job(), abort)) {
                        ended(job.group(), place);
                        whenDone.accept(end(job, place, killed, misfortune.isPresent(), leased));
                    }
                });
    }

    private void register(Action.RunScript job, ResourceSlot place) {
        if (isStrayCheck(job)) {
            world.verifier().strayCheckLaunched(machine, place, hasTurn(job, place));
        } else {
            world.verifier().launched(machine, job.group(), place, job.verb(), hasTurn(job, place));
        }
    }

    private Random random(Action.RunScript job) {
        return isStrayCheck(job) ? strayRandom : random;
    }

    private static boolean isStrayCheck(Action.RunScript job) {
        return job.purpose() == Action.RunScript.Purpose.STRAY_CHECK;
    }

    /** The script dies after a delay, in which it may still add its address or finish. */
    void abort(JobId job) {
        Runnable abort = aborts.get(job);
        machine.in(
                ADDS_WITHIN + Time.MILLISECOND,
                () -> {
                    if (aborts.remove(job, abort)) {
                        abort.run();
                    }
                });
    }

    /** An aborted start may or may not have activated its resource. */
    private ScriptResult aborted(Action.RunScript job, ResourceSlot place) {
        ended(job.group(), place);
        if (job.verb() == Verb.START && !place.address() && random.nextBoolean()) {
            flip(place, true);
        }
        world.trace(machine.name(), job.verb().word() + " " + job.resource() + " aborted");
        return new ScriptResult(137, false, "", "aborted");
    }

    /** Registers a script; false if it overlaps another, which only built-in addresses may. */
    private boolean hasTurn(Action.RunScript job, ResourceSlot place) {
        RunningOperation turn =
                busy.computeIfAbsent(
                        job.group(),
                        _ -> new RunningOperation(job.verb(), isStrayCheck(job), new TreeSet<>()));
        boolean first = turn.places().isEmpty();
        turn.places().add(place);
        return first
                || (turn.verb() == job.verb()
                        && turn.places().stream()
                                .allMatch(it -> world.builtIn(machine, it.resource())));
    }

    private void addAddress(ResourceSlot place, long bornWith) {

        if (bornWith == power && !runs(place) && machine.leases().add(place)) {
            flip(place, true);
        }
    }

    private void ended(GroupName group, ResourceSlot place) {
        RunningOperation turn = busy.get(group);
        turn.places().remove(place);
        if (turn.places().isEmpty()) {
            busy.remove(group);
            if (!turn.strayCheck()) {
                world.verifier().attention().ended(machine, group);
            }
        }
    }

    private void stopLate(ResourceSlot place, long bornWith) {
        if (bornWith == power) {
            flip(place, false);
        }
    }

    private ResourceSlot placeOf(Action.RunScript job) {
        Group line = machine.line(job.group(), job.resource());
        return new ResourceSlot(line, line.resources().indexOf(job.resource()));
    }

    private ScriptResult end(
            Action.RunScript job,
            ResourceSlot place,
            boolean killed,
            boolean misfortune,
            boolean leased) {
        if (job.verb() == Verb.STATUS && misfortune && !killed) {
            // In LSB, 4 means that the status is unknown.
            int code = random(job).nextBoolean() ? 4 : 255;
            world.trace(machine.name(), "status " + job.resource() + " exits with " + code);
            return new ScriptResult(code, false, "", "");
        }
        // The start of a leased address fails unless the address was added in time.
        boolean late = leased && !runs(place);
        boolean fails =
                killed || misfortune || late || random(job).nextDouble() < faults.scriptFails();
        boolean changes = !leased && (!fails || (!misfortune && random(job).nextInt(4) == 0));
        if (job.verb() != Verb.STATUS && changes) {
            flip(place, job.verb() == Verb.START);
        }
        String text =
                job.verb() != Verb.STATUS || killed || world.lies(job.group())
                        ? ""
                        : runs(place) ? "running" : "stopped";
        world.trace(
                machine.name(),
                job.verb().word() + " " + job.resource() + " " + !fails + " " + text);
        if (job.verb() == Verb.START && fails) {
            failedLastStart.add(place);
        } else if (job.verb() == Verb.START) {
            failedLastStart.remove(place);
        }
        if (fails) {
            failedAt.put(job.verb(), world.now());
        } else if (job.verb() != Verb.STATUS) {
            world.verifier()
                    .performed(new Operation.Script(machine.name(), job.verb(), job.resource()));
        }
        if (job.verb() == Verb.STOP && world.sabotage() == Sabotage.STOP_FAILURE_IS_IGNORED) {
            return new ScriptResult(0, false, text, "");
        }
        if (job.verb() == Verb.START && dying.contains(place)) {
            machine.in(LIVES_FOR, () -> die(place, false));
        }
        boolean stopped = text.equals("stopped");
        int code = job.verb() == Verb.STATUS ? (stopped ? 3 : 0) : fails ? 1 : 0;
        return new ScriptResult(
                late && !misfortune ? AddressMachine.TOO_LATE : code, killed, text, "");
    }

    private void flip(ResourceSlot place, boolean on) {
        if (on ? running.add(place) : running.remove(place)) {
            if (on) {
                died.remove(place);
            }
            if (!on) {
                machine.leases().removed(place);
            }
            world.verifier().flipped(machine, place, on);
            if (on) {
                machine.leases().added(place);
            }
        }
    }
}
