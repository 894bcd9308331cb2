package heartbeat4j.sim;

import heartbeat4j.core.Action;
import heartbeat4j.core.Group;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.ScriptResult;
import heartbeat4j.core.Verb;

import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * What really runs on one machine, and the scripts that change it: slow, failing, hanging or lying.
 * It outlives the daemon, but not the machine.
 */
final class SimulatedScripts {
    /** What befalls a script the next times it is called. */
    record Misfortune(int times, boolean hangs) {}

    private record Turn(Verb verb, TreeSet<Integer> places) {}

    /** The address is there long before its script ends. */
    private static final long ADDS_WITHIN = 100 * Time.MILLISECOND;

    /** The next question for an address that is in use. */
    private static final long ASKS_AGAIN = 100 * Time.MILLISECOND;

    /** The next look whether an address is still in use that was left to its owner. */
    private static final long LOOKS_AGAIN = Time.SECOND;

    /** What dies after each start does so a moment later. */
    private static final long LIVES_FOR = 300 * Time.MILLISECOND;

    private final World world;
    private final Machine machine;
    private final Random random;
    private final Map<GroupName, boolean[]> running = new TreeMap<>();

    /** What each group's scripts are run for, and for which of its resources. */
    private final TreeMap<GroupName, Turn> busy = new TreeMap<>();

    private final Map<String, Misfortune> misfortunes = new TreeMap<>();
    private final Map<GroupName, Long> obstacles = new TreeMap<>();
    private final TreeSet<String> died = new TreeSet<>();
    private final TreeSet<String> dying = new TreeSet<>();
    private Faults faults;
    private long power;
    private long questions;

    SimulatedScripts(World world, Machine machine, Faults faults, Random random) {
        this.world = world;
        this.machine = machine;
        this.faults = faults;
        this.random = random;
        powerCut();
    }

    void heal() {
        faults = Faults.NONE;
    }

    /** Nothing runs any more, and no script of before will end. */
    void powerCut() {
        scriptsAreGone();
        for (Group group : world.groups()) {
            running.put(group.name(), new boolean[group.resources().size()]);
        }
    }

    /** The daemon starts: what the former one left running in mid-script is ended. */
    void killLeftovers() {
        scriptsAreGone();
    }

    private void scriptsAreGone() {
        power++;
        busy.clear();
        world.verifier().attention().scriptsGone(machine);
    }

    /** An operator looks after what a former daemon left running. */
    void tidy(GroupName group) {
        for (int i = 0; i < running.get(group).length; i++) {
            flip(group, i, false);
        }
    }

    /** An operator starts by hand what a script could not. */
    void repair(GroupName group) {
        for (int i = 0; i < running.get(group).length; i++) {
            flip(group, i, true);
        }
    }

    /** As if a daemon had started all of it. */
    void keep(GroupName group) {
        world.verifier().launched(machine, group, 0, Verb.START, true);
        repair(group);
    }

    void befall(String resource, Verb verb, Misfortune misfortune) {
        misfortunes.put(resource + " " + verb.word(), misfortune);
    }

    private Optional<Misfortune> misfortune(Action.RunScript job) {
        String key = job.resource() + " " + job.verb().word();
        Misfortune now = misfortunes.get(key);
        if (now == null || now.times() == 0) {
            return Optional.empty();
        }
        misfortunes.put(key, new Misfortune(now.times() - 1, now.hangs()));
        return Optional.of(now);
    }

    boolean runs(GroupName group, int index) {
        return running.get(group)[index];
    }

    boolean runsAny(GroupName group) {
        for (boolean one : running.get(group)) {
            if (one) {
                return true;
            }
        }
        return false;
    }

    boolean runsAll(GroupName group) {
        for (boolean one : running.get(group)) {
            if (!one) {
                return false;
            }
        }
        return true;
    }

    /** An address goes without a script. */
    void takeAway(GroupName group, int index) {
        flip(group, index, false);
    }

    /**
     * A service ends by itself, without a script.
     *
     * @param forGood it does so after each start here
     */
    void die(GroupName group, int index, boolean forGood) {
        if (forGood) {
            dying.add(key(group, index));
        }
        if (runs(group, index)) {
            world.trace(
                    machine.name(), "%s DIES".formatted(world.group(group).resources().get(index)));
            died.add(key(group, index));
            flip(group, index, false);
        }
    }

    /** Whatever is started from now on stays alive. */
    void endDying() {
        dying.clear();
    }

    /** It ended without a script, which the daemon may not know yet. */
    boolean died(GroupName group, int index) {
        return died.contains(key(group, index));
    }

    private static String key(GroupName group, int index) {
        return group + " " + index;
    }

    /** A start script of it is under way. */
    boolean starts(GroupName group) {
        return busy.containsKey(group) && busy.get(group).verb() == Verb.START;
    }

    void run(Action.RunScript job, Consumer<ScriptResult> whenDone) {
        boolean address =
                SimulatedLeases.isAddress(world.group(job.group()), indexOf(job))
                        && job.verb() == Verb.START;
        if (address && world.asks(machine)) {
            obstacles.remove(job.group());
            ask(job, whenDone, world.now(), machine.life());
        } else {
            launch(job, whenDone);
        }
    }

    /** As the daemon does: whoever still answers for the address is waited for. */
    private void ask(Action.RunScript job, Consumer<ScriptResult> whenDone, long since, long life) {
        if (machine.life() != life) {
            return;
        }
        if (!machine.attentive()) {
            world.agenda().in(ASKS_AGAIN, () -> ask(job, whenDone, since, life));
            return;
        }
        if (world.now() > since && givenUp(job.group())) {
            whenDone.accept(new ScriptResult(1, false, "", "its group was given up meanwhile"));
            return;
        }
        switch (world.verifier().ask(machine, job.group(), indexOf(job), since)) {
            case FREE -> launch(job, whenDone);
            case USED -> world.agenda().in(ASKS_AGAIN, () -> ask(job, whenDone, since, life));
            case KEPT -> {
                long question = ++questions;
                obstacles.put(job.group(), question);
                world.trace(machine.name(), "the address of " + job.group() + " is still used");
                whenDone.accept(new ScriptResult(1, false, "", "its address is still used"));
                world.agenda().in(ASKS_AGAIN, () -> look(job, question, life));
            }
        }
    }

    private boolean givenUp(GroupName group) {
        return machine.status().stream()
                .flatMap(status -> status.groups().stream())
                .anyMatch(view -> view.name().equals(group) && !view.claimed());
    }

    /** As the daemon does: a start that waits for nothing else is tried when nobody answers. */
    private void look(Action.RunScript job, long question, long life) {
        GroupName group = job.group();
        if (machine.life() != life || !Long.valueOf(question).equals(obstacles.get(group))) {
            return;
        }
        if (machine.attentive()
                && world.verifier().ask(machine, group, indexOf(job), 0) == Verifier.Finding.FREE) {
            machine.input(
                    engine ->
                            engine.obstacleGone(
                                    machine.moment(), group, "nobody answers for its address"));
        }
        world.agenda().in(LOOKS_AGAIN, () -> look(job, question, life));
    }

    private void launch(Action.RunScript job, Consumer<ScriptResult> whenDone) {
        int index = indexOf(job);
        world.verifier().launched(machine, job.group(), index, job.verb(), hasTurn(job, index));
        long length = (long) (faults.scriptLength() * (0.2 + random.nextDouble()));
        Optional<Misfortune> misfortune = misfortune(job);
        boolean hangs =
                random.nextDouble() < faults.scriptHangs()
                        || misfortune.map(Misfortune::hangs).orElse(false);
        boolean killed = hangs || length > job.limit().toNanos();
        long bornWith = power;
        boolean address = SimulatedLeases.isAddress(world.group(job.group()), index);
        if (address && job.verb() == Verb.STOP) {
            machine.leases().leave(new SimulatedLeases.Place(job.group(), index));
        }
        boolean leased = address && job.verb() == Verb.START && machine.leases().inForce();
        boolean adds = leased && !killed && misfortune.isEmpty();
        if (adds) {
            long delay = Math.min(length / 2, ADDS_WITHIN);
            world.agenda().in(delay, () -> addAddress(job.group(), index, bornWith));
        }
        if (job.verb() == Verb.STOP && world.sabotage() == Sabotage.STOPS_ARE_REPORTED_EARLY) {
            ended(job.group(), index);
            whenDone.accept(new ScriptResult(0, false, "", ""));
            world.agenda().in(length, () -> stopLate(job.group(), index, bornWith));
            return;
        }
        world.agenda()
                .in(
                        killed ? job.limit().toNanos() : length,
                        () -> {
                            if (bornWith == power) {
                                ended(job.group(), index);
                                whenDone.accept(
                                        end(job, index, killed, misfortune.isPresent(), leased));
                            }
                        });
    }

    /** One at a time, but for addresses that the daemon adds or removes by itself. */
    private boolean hasTurn(Action.RunScript job, int index) {
        Turn turn = busy.computeIfAbsent(job.group(), _ -> new Turn(job.verb(), new TreeSet<>()));
        boolean first = turn.places().isEmpty();
        turn.places().add(index);
        return first
                || (turn.verb() == job.verb()
                        && turn.places().stream()
                                .allMatch(i -> world.builtIn(machine, job.group(), i)));
    }

    private void addAddress(GroupName group, int index, long bornWith) {
        var address = new SimulatedLeases.Place(group, index);
        if (bornWith == power && !runs(group, index) && machine.leases().add(address)) {
            flip(group, index, true);
            machine.leases().keep(address);
        }
    }

    private void ended(GroupName group, int index) {
        Turn turn = busy.get(group);
        turn.places().remove(index);
        if (turn.places().isEmpty()) {
            busy.remove(group);
            world.verifier().attention().ended(machine, group);
        }
    }

    private void stopLate(GroupName group, int index, long bornWith) {
        if (bornWith == power) {
            flip(group, index, false);
        }
    }

    private int indexOf(Action.RunScript job) {
        return world.group(job.group()).resources().indexOf(job.resource());
    }

    private ScriptResult end(
            Action.RunScript job, int index, boolean killed, boolean misfortune, boolean leased) {
        // What has added an address in time has done its work.
        boolean late = leased && !runs(job.group(), index);
        boolean fails = killed || misfortune || late || random.nextDouble() < faults.scriptFails();
        boolean changes = !leased && (!fails || (!misfortune && random.nextInt(4) == 0));
        if (job.verb() != Verb.STATUS && changes) {
            flip(job.group(), index, job.verb() == Verb.START);
        }
        boolean address = SimulatedLeases.isAddress(world.group(job.group()), index);
        if (address && job.verb() != Verb.STOP && runs(job.group(), index)) {
            machine.leases().keep(new SimulatedLeases.Place(job.group(), index));
        }
        String text =
                job.verb() != Verb.STATUS || killed || world.lies(job.group())
                        ? ""
                        : running.get(job.group())[index] ? "running" : "stopped";
        world.trace(
                machine.name(),
                job.verb().word() + " " + job.resource() + " " + !fails + " " + text);
        if (job.verb() == Verb.STOP && world.sabotage() == Sabotage.STOP_FAILURE_IS_IGNORED) {
            return new ScriptResult(0, false, text, "");
        }
        if (job.verb() == Verb.START && dying.contains(key(job.group(), index))) {
            world.agenda().in(LIVES_FOR, () -> die(job.group(), index, false));
        }
        boolean stopped = text.equals("stopped");
        int code = job.verb() == Verb.STATUS ? (stopped ? 3 : 0) : fails ? 1 : 0;
        return new ScriptResult(code, killed, text, "");
    }

    private void flip(GroupName group, int index, boolean on) {
        boolean[] states = running.get(group);
        if (states[index] != on) {
            states[index] = on;
            if (on) {
                died.remove(key(group, index));
            }
            if (!on) {
                machine.leases().removed(new SimulatedLeases.Place(group, index));
            }
            world.verifier().flipped(machine, group, index, on);
        }
    }
}
