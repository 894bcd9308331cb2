package heartbeat4j.daemon;

import heartbeat4j.core.Action;
import heartbeat4j.core.Event;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.JobId;
import heartbeat4j.core.Notice;
import heartbeat4j.core.Resource;
import heartbeat4j.core.ScriptResult;
import heartbeat4j.core.Verb;
import heartbeat4j.host.AddressActions;
import heartbeat4j.host.AddressResource;
import heartbeat4j.host.Netlink;
import heartbeat4j.host.ScriptLocator;
import heartbeat4j.host.ScriptRunner;

import java.net.Inet4Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Has a resource started, stopped or asked: by its script, or, where that is one of ours for an
 * address, by the daemon itself. Called on the event loop's thread.
 */
final class ResourceCalls implements AutoCloseable {
    /** Before what came too late is tried again; a heartbeat makes it possible. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    /**
     * One call of a script.
     *
     * @param address where the script is one for addresses that heeds the daemon
     * @param leased what it adds ends by itself when no heartbeats follow
     */
    private record Call(
            Action.RunScript job, Path script, Optional<AddressResource> address, boolean leased) {
        List<String> arguments() {
            List<String> arguments = new ArrayList<>(job.resource().arguments());
            arguments.add(job.verb().word());
            return arguments;
        }
    }

    /** A queued call. Compared by identity, because job ids are reused after a rejoin. */
    private static final class Waiting {
        private final Action.RunScript job;
        private final Path script;

        Waiting(Action.RunScript job, Path script) {
            this.job = job;
            this.script = script;
        }

        Action.RunScript job() {
            return job;
        }

        Path script() {
            return script;
        }
    }

    private final Site site;
    private final ScriptRunner runner;
    private final Addresses addresses;
    private final Leases leases;
    private final DirectorDesk director;
    private final DeathNotice deathNotice;
    private final AddressDesk desk;
    private final List<AddressDesk.Order> forDesk = new ArrayList<>();
    private final List<Waiting> starts = new ArrayList<>();
    private final List<Waiting> stops = new ArrayList<>();

    /** Starts that wait for a conflict probe, for rc.d/status or for a retry. */
    private final Map<JobId, Waiting> queued = new TreeMap<>();

    /** Calls whose result the engine has not received, and whether they were aborted. */
    private final Map<JobId, Boolean> aborted = new TreeMap<>();

    private final FoundScripts scripts;
    private boolean toldRefusal;
    private boolean looks;

    /** Gathers the ends of scripts while the answers of the desk are worked off. */
    private Optional<List<Event.ScriptFinished>> endings = Optional.empty();

    /**
     * @param deathNotice holds starts back
     */
    ResourceCalls(
            Site site,
            ScriptRunner runner,
            Addresses addresses,
            Leases leases,
            DirectorDesk director,
            DeathNotice deathNotice) {
        this.site = site;
        this.runner = runner;
        this.addresses = addresses;
        this.leases = leases;
        this.director = director;
        this.deathNotice = deathNotice;
        this.scripts = new FoundScripts(site.scripts()::locate, it -> later(_ -> it.run()));
        this.desk = new AddressDesk(Netlink::open, site::beUrgent, this::answeredTogether);
    }

    /** Its end comes back to the engine. */
    void run(Action.RunScript job) {
        aborted.put(job.job(), false);
        if (director.takes(job.resource())) {
            director.run(job, result -> endedLater(job, result));
            return;
        }
        String name = job.resource().script();
        switch (scripts.named(name).located()) {
            case ScriptLocator.Located.Missing(String reason) -> {
                String line = "Cannot locate resource script " + name;
                site.journal().write(new Notice(Notice.Level.ERROR, line, reason));
                endedLater(job, new ScriptResult(ScriptResult.NOT_FOUND, false, "", reason));
            }
            case ScriptLocator.Located.Found(Path script) -> {
                switch (job.verb()) {
                    case START -> gather(starts, queue(job, script), this::startAll);
                    case STOP -> {
                        if (addresses.of(job.resource()).isPresent()) {
                            gather(stops, new Waiting(job, script), this::stopAll);
                        } else {
                            run(job, script);
                        }
                    }
                    case STATUS -> run(job, script);
                }
            }
        }
    }

    /** Drops a queued start, or kills a running script. Built-in calls are short and finish. */
    void abort(JobId job) {
        aborted.replace(job, true);
        Waiting start = queued.remove(job);
        if (start == null) {
            runner.abort(job);
        } else {
            endedLater(start.job(), failed("aborted"));
        }
    }

    private boolean aborted(Action.RunScript job) {
        return aborted.getOrDefault(job.job(), false);
    }

    private Waiting queue(Action.RunScript job, Path script) {
        Waiting start = new Waiting(job, script);
        queued.put(job.job(), start);
        return start;
    }

    /** Returns false if the start was aborted while it waited. */
    private boolean dequeue(Waiting start) {
        return queued.remove(start.job().job(), start);
    }

    private void launch(Waiting start) {
        if (dequeue(start)) {
            run(start.job(), start.script());
        }
    }

    /** Those that the core wants in one step come together, hundreds of addresses at times. */
    private void gather(List<Waiting> some, Waiting next, Consumer<List<Waiting>> together) {
        if (some.isEmpty()) {
            later(
                    _ -> {
                        List<Waiting> all = List.copyOf(some);
                        some.clear();
                        together.accept(all);
                    });
        }
        some.add(next);
    }

    private void stopAll(List<Waiting> all) {
        addresses.stopping(
                all.stream().map(it -> it.job().resource()).toList(),
                () -> all.forEach(it -> run(it.job(), it.script())));
    }

    private void startAll(List<Waiting> all) {
        Map<GroupName, List<Waiting>> groups = new LinkedHashMap<>();
        for (Waiting start : all) {
            groups.computeIfAbsent(start.job().group(), _ -> new ArrayList<>()).add(start);
        }
        for (List<Waiting> turn : groups.values()) {
            addresses.starting(
                    turn.stream().map(Waiting::job).toList(),
                    this::leased,
                    refusals -> start(turn, refusals));
        }
    }

    /** Nothing is taken to the right of what is not, as if one came after the other. */
    private void start(List<Waiting> turn, List<Optional<String>> refusals) {
        Optional<String> barred = Optional.empty();
        for (int i = 0; i < turn.size(); i++) {
            Waiting start = turn.get(i);
            Optional<String> refusal = refusals.get(i);
            if (barred.isEmpty() && refusal.isEmpty()) {
                deathNotice.onceOver(() -> launch(start));
            } else if (!dequeue(start)) {
                barred = Optional.of("aborted");
            } else if (barred.isPresent()) {
                endedLater(start.job(), failed(barred.get()));
            } else if (!started(start.job(), start.script(), failed(refusal.get()))) {
                barred = Optional.of("it waits for " + start.job().resource());
            }
        }
    }

    /** Its script is one of ours, with which an address needs a daemon. */
    private boolean leased(Resource address) {
        return scripts.named(address.script()).heeds();
    }

    private static ScriptResult failed(String why) {
        return new ScriptResult(1, false, "", why);
    }

    private void run(Action.RunScript job, Path script) {
        FoundScripts.Script found = scripts.named(job.resource().script());
        Optional<AddressResource> address = addresses.of(job.resource()).filter(_ -> found.heeds());
        Call call = new Call(job, script, address, leases.begins(job, address));
        if (job.verb() != Verb.STATUS) {
            String words = String.join(" ", call.arguments());
            site.say(Notice.Level.INFO, "Running " + script + " " + words);
        }
        // Where the daemon may not tell the neighbours, the script does.
        boolean shipped = address.filter(it -> found.asShipped(!v4(it))).isPresent();
        if (shipped && addresses.announces()) {
            runByDesk(call, address.get());
        } else {
            runScript(call);
        }
    }

    // --- by its script ------------------------------------------------------------------------

    private void runScript(Call call) {
        if (aborted(call.job())) {
            ended(call, failed("aborted"));
            return;
        }
        Map<String, String> environment =
                addresses.environment(call.address(), site.environment().forResources());
        runner.run(
                call.job().job(),
                call.script(),
                call.arguments(),
                () -> call.leased() ? leases.with(environment) : environment,
                call.job().limit(),
                result -> later(_ -> ended(call, result)));
    }

    private void ended(Call call, ScriptResult result) {
        Action.RunScript job = call.job();
        if (leases.ended(job, call.address(), result)) {
            tryAgain(call);
            return;
        }
        switch (job.verb()) {
            case START ->
                    addresses.started(
                            job.resource(), result, it -> started(job, call.script(), it));
            case STATUS -> endedLater(job, addresses.asked(job.resource(), result));
            case STOP -> endedLater(job, result);
        }
    }

    private void tryAgain(Call call) {
        if (aborted(call.job())) {
            endedLater(call.job(), failed("aborted"));
        } else {
            Waiting start = queue(call.job(), call.script());
            site.loop().later(PAUSE, _ -> launch(start));
        }
    }

    /**
     * What the script of an address has left that the group may miss is removed; returns whether
     * the group goes on.
     */
    private boolean started(Action.RunScript job, Path script, ScriptResult result) {
        boolean missing = !aborted(job) && addresses.mayBeMissing(job, result);
        if (missing) {
            run(
                    new Action.RunScript(
                            job.job(), job.group(), job.resource(), Verb.STOP, job.limit()),
                    script);
        } else {
            endedLater(job, result);
        }
        return missing || result.succeeded();
    }

    // --- by ourselves -------------------------------------------------------------------------

    private void runByDesk(Call call, AddressResource address) {
        Supplier<Optional<AddressActions.Lease>> lease =
                () -> call.leased() ? leases.promise() : Optional.empty();
        if (forDesk.isEmpty()) {
            // Behind all that waits now: a takeover brings them by the dozen.
            later(
                    _ -> {
                        desk.order(List.copyOf(forDesk));
                        forDesk.clear();
                    });
        }
        forDesk.add(
                new AddressDesk.Order(
                        new AddressActions.Task(call.job().verb(), address, lease),
                        answer -> answered(call, address, answer)));
    }

    /** On the desk's thread: the core decides once for all that have ended. */
    private void answeredTogether(Consumer<Engine> answers) {
        site.loop()
                .post(
                        engine -> {
                            List<Event.ScriptFinished> all = new ArrayList<>();
                            endings = Optional.of(all);
                            answers.accept(engine);
                            endings = Optional.empty();
                            if (!all.isEmpty()) {
                                engine.scriptsFinished(site.now(), all);
                            }
                        });
    }

    /** On the desk's thread. */
    private Consumer<Engine> answered(
            Call call, AddressResource address, AddressActions.Answer answer) {
        return switch (answer) {
            case AddressActions.Answer.Done(ScriptResult result) -> {
                if (call.job().verb() == Verb.START && result.succeeded()) {
                    addresses.added(address);
                }
                yield engine -> ended(engine, call, address, result);
            }
            case AddressActions.Answer.ForScript(String refusal) ->
                    _ -> {
                        tellOnce(refusal);
                        runScript(call);
                    };
        };
    }

    private void tellOnce(String refusal) {
        if (!refusal.isEmpty() && !toldRefusal) {
            toldRefusal = true;
            String what = "addresses are left to their scripts where this is refused: ";
            site.say(Notice.Level.WARN, what + refusal);
        }
    }

    private void ended(Engine engine, Call call, AddressResource address, ScriptResult result) {
        Action.RunScript job = call.job();
        if (leases.ended(job, call.address(), result)) {
            tryAgain(call);
        } else if (job.verb() == Verb.START && !result.succeeded()) {
            started(job, call.script(), result);
        } else {
            if (job.verb() == Verb.START) {
                addresses.started(address);
            }
            boolean asked = job.verb() == Verb.STATUS;
            ended(engine, job, asked ? addresses.asked(job.resource(), result) : result);
        }
    }

    // --- the end ------------------------------------------------------------------------------

    private void endedLater(Action.RunScript job, ScriptResult result) {
        later(engine -> ended(engine, job, result));
    }

    private void ended(Engine engine, Action.RunScript job, ScriptResult result) {
        aborted.remove(job.job());
        endings.ifPresentOrElse(
                all -> all.add(new Event.ScriptFinished(job.job(), result)),
                () -> engine.scriptFinished(site.now(), job.job(), result));
        if (!looks) {
            // Once for all that end now: there may be hundreds.
            looks = true;
            later(this::look);
        }
    }

    private void look(Engine engine) {
        looks = false;
        addresses.look(engine.groups());
    }

    /** As an event of its own. */
    private void later(Consumer<Engine> work) {
        site.loop().later(work);
    }

    private static boolean v4(AddressResource address) {
        return address.address() instanceof Inet4Address;
    }

    @Override
    public void close() {
        desk.close();
    }
}
