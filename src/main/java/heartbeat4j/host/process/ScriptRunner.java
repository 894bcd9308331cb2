package heartbeat4j.host.process;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.host.DurableFile;
import heartbeat4j.host.Libc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs scripts in parallel, each on its own thread, with a timeout and captured output. At the
 * limit, and on request, the script's whole process group is killed.
 */
public final class ScriptRunner {
    /** Scripts that run at the same time; a further one waits, its time limit not yet running. */
    static final int RUNS_MAX = 64;

    /** Running and waiting together; a further one fails at once and says so, unless it stops. */
    static final int JOBS_MAX = 1024;

    static final Duration KILL_GRACE = Duration.ofSeconds(2);

    private static final List<Path> SETSID =
            List.of(Path.of("/usr/bin/setsid"), Path.of("/bin/setsid"));

    private final Path outputFolder;
    // Runs are counted anew in each life of the daemon, while services of a former life may still
    // hold
    // their files.
    private final String life = Long.toString(Libc.bootTimeNanos(), Character.MAX_RADIX);
    private final ScriptRun.Place place;
    private final int jobsMax;
    private final ScriptThrottle turns;

    /** No stop waits for a start: another node may wait for it. */
    private final ScriptThrottle turnsOfStops;

    private final OutputFileCleaner leftovers;
    private final List<Ended> ended;
    private final AtomicLong runsBegun = new AtomicLong();
    private final ConcurrentHashMap<JobId, ScriptRun> runs = new ConcurrentHashMap<>();

    /**
     * A script that a killed daemon had left running.
     *
     * @param script with its arguments
     * @param gone false if the kernel holds it even after a KILL
     */
    public record Ended(String script, long pid, boolean gone) {}

    /**
     * A runner for the life of the daemon. Scripts that a former daemon has left running in this
     * folder are ended first, which may take some seconds.
     *
     * @param workingDirectory of the scripts; "/" is used while it does not exist
     * @param outputFolder where the scripts' output is kept while they run; made where missing, and
     *     used by this runner alone
     */
    public ScriptRunner(Path workingDirectory, Path outputFolder) {
        this(workingDirectory, outputFolder, RUNS_MAX, JOBS_MAX, KILL_GRACE);
    }

    ScriptRunner(
            Path workingDirectory,
            Path outputFolder,
            int runsMax,
            int jobsMax,
            Duration killGrace) {
        this.outputFolder = madeFolder(outputFolder.toAbsolutePath());
        this.place =
                new ScriptRun.Place(
                        setsid(), workingDirectory, killGrace, new UnkillableCommands());
        this.jobsMax = jobsMax;
        this.turns = new ScriptThrottle(runsMax);
        this.turnsOfStops = new ScriptThrottle(runsMax);
        this.ended = OrphanScriptReaper.end(this.outputFolder, killGrace, place.undying());
        this.leftovers = new OutputFileCleaner(this.outputFolder);
        leftovers.start();
    }

    /** Makes the leader of a new session out of a program. */
    static Path setsid() {
        return SETSID.stream().filter(Files::isExecutable).findFirst().orElse(SETSID.get(0));
    }

    /**
     * Starts {@code script arguments...} and returns at once.
     *
     * @param arguments the verb last; for "status" the output is an answer and not logged
     * @param environment all of it; nothing is added. Output is also appended to its HA_DEBUGLOG.
     *     Asked for here, and again on another thread when the script's turn has come
     * @param limit counted from the script's start
     * @param whenDone called exactly once, on that thread
     */
    public void run(
            JobId id,
            Path script,
            List<String> arguments,
            Supplier<Map<String, String>> environment,
            Duration limit,
            Consumer<ScriptResult> whenDone) {
        boolean answer = !arguments.isEmpty() && arguments.getLast().equals(Verb.STATUS.word());
        start(
                new ScriptRun.Job(
                        id,
                        Optional.empty(),
                        script.toString(),
                        List.copyOf(arguments),
                        environment,
                        limit),
                answer,
                whenDone);
    }

    /** As above, with an environment that stays as it is. */
    public void run(
            JobId id,
            Path script,
            List<String> arguments,
            Map<String, String> environment,
            Duration limit,
            Consumer<ScriptResult> whenDone) {
        Map<String, String> fixed = Map.copyOf(environment);
        run(id, script, arguments, () -> fixed, limit, whenDone);
    }

    /**
     * Starts a command of ha.cf as its user and returns at once. On being killed it takes all its
     * children along.
     *
     * @param command path and arguments, for {@code sh -c "exec ..."}
     * @param further arguments, passed on as they are
     * @param environment as {@link #run}
     */
    void runAs(
            JobId id,
            String user,
            String command,
            List<String> further,
            Map<String, String> environment,
            Duration limit,
            Consumer<ScriptResult> whenDone) {
        Map<String, String> fixed = Map.copyOf(environment);
        start(
                new ScriptRun.Job(
                        id, Optional.of(user), command, List.copyOf(further), () -> fixed, limit),
                false,
                whenDone);
    }

    /**
     * Runs the job on a thread of its own.
     *
     * @param answer its output is one, and is not logged
     */
    private void start(ScriptRun.Job job, boolean answer, Consumer<ScriptResult> whenDone) {
        check(job.limit().isPositive(), "script time limit %s", job.limit());
        JobId id = job.id();
        Optional<Path> log =
                Optional.ofNullable(job.environment().get().get("HA_DEBUGLOG"))
                        .filter(name -> !name.isEmpty())
                        .map(Path::of);
        // Not the job's number: one that is run again must not lose its files to the first run's
        // end.
        String name = life + "." + runsBegun.incrementAndGet();
        OutputFile output =
                new OutputFile(
                        outputFolder.resolve(name + ".out"), answer ? Optional.empty() : log);
        OutputFile errors = new OutputFile(outputFolder.resolve(name + ".err"), log);
        ScriptRun run =
                new ScriptRun(
                        job, place, outputFolder.resolve(name + RunRecord.SUFFIX), output, errors);
        check(runs.putIfAbsent(id, run) == null, "job %d is already running", id.number());
        Thread.ofPlatform()
                .daemon()
                .name("job " + id.number())
                .start(() -> finish(id, result(run, job.command(), output, errors), whenDone));
    }

    private ScriptResult result(
            ScriptRun run, String script, OutputFile output, OutputFile errors) {
        if (runs.size() > jobsMax && !run.isStop()) {
            return ScriptRun.neverStarted(
                    "not run: " + jobsMax + " scripts are running or waiting already");
        }
        try {
            Optional<ScriptThrottle.Turn> turn =
                    (run.isStop() ? turnsOfStops : turns).await(run::isKillWanted);
            if (turn.isEmpty()) {
                return ScriptRun.neverStarted("killed on request before it was started");
            }
            try (ScriptThrottle.Turn running = turn.get()) {
                makeFolder(outputFolder);
                return run.perform(running::begun);
            } finally {
                leftovers.add(output);
                leftovers.add(errors);
            }
        } catch (IOException e) {
            return ScriptRun.neverStarted(
                    script + " not run: " + DurableFile.explain(outputFolder, e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ScriptRun.neverStarted("interrupted");
        }
    }

    // The real path, because the kernel names open files by it (/var/run is a link). Where the
    // folder cannot be made, each run says so.
    static Path madeFolder(Path folder) {
        try {
            makeFolder(folder);
            return folder.toRealPath();
        } catch (IOException e) {
            return folder;
        }
    }

    // At each run, too: cleaners and operators remove what they do not know.
    private static void makeFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder);
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        }
    }

    private void finish(JobId id, ScriptResult result, Consumer<ScriptResult> whenDone) {
        runs.remove(id);
        whenDone.accept(result);
    }

    /** Kills the job's process group; its result comes as usual. Nothing if it has ended. */
    public void kill(JobId id) {
        ScriptRun run = runs.get(id);
        if (run != null) {
            run.kill();
        }
    }

    /** As {@link #kill}, with a short grace period and including all descendants. */
    public void abort(JobId id) {
        ScriptRun run = runs.get(id);
        if (run != null) {
            run.abort();
        }
    }

    /** Kills every job; their results come as usual. */
    public void killAll() {
        runs.values().forEach(ScriptRun::kill);
    }

    /** What a former daemon had left running when this runner was made. */
    public List<Ended> endedAtStart() {
        return ended;
    }

    /** How many jobs run or wait. */
    public int jobs() {
        return runs.size();
    }
}
