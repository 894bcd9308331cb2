package heartbeat4j.host.process;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.core.ScriptText;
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
 * Runs scripts in parallel, each on its own thread, with a timeout and captured output. On timeout
 * or on request, the script's whole process group is killed.
 */
public final class ScriptRunner {
    /** The maximum of concurrent scripts; further ones wait, and their timeout starts later. */
    static final int RUNS_MAX = 64;

    /** The maximum of running and waiting jobs; further ones fail at once, except for stops. */
    static final int JOBS_MAX = 1024;

    static final Duration KILL_GRACE = Duration.ofSeconds(2);

    private static final List<Path> SETSID =
            List.of(Path.of("/usr/bin/setsid"), Path.of("/bin/setsid"));

    private final Path outputDirectory;
    // Makes file names unique: run numbers restart with each daemon, while services started by a
    // previous one may still hold their files open.
    private final String filePrefix = Long.toString(Libc.bootTimeNanos(), Character.MAX_RADIX);
    private final ScriptRun.Settings settings;
    private final int jobsMax;
    private final ScriptThrottle throttle;

    /** Stops never queue behind starts, because another node may be waiting for them. */
    private final ScriptThrottle stopThrottle;

    private final OutputFileCleaner cleaner;
    private final List<ReapedOrphan> reapedOrphans;
    private final AtomicLong runsStarted = new AtomicLong();
    private final ConcurrentHashMap<JobId, ScriptRun> runs = new ConcurrentHashMap<>();

    /**
     * A script that a killed daemon left running.
     *
     * @param script the script and its arguments
     * @param gone false if it survived SIGKILL
     */
    public record ReapedOrphan(String script, long pid, boolean gone) {
        /** For a command of ha.cf, whose arguments must stay out of the log. */
        public ReapedOrphan withMarkedArguments() {
            return new ReapedOrphan(ScriptText.markArguments(script), pid, gone);
        }
    }

    /**
     * Creates a runner for the lifetime of the daemon. It first terminates the scripts that a
     * previous daemon left running, which may take a few seconds.
     *
     * @param workingDirectory the scripts' working directory; "/" is used while it does not exist
     * @param outputDirectory a dedicated directory for output and run records; created if missing
     */
    public ScriptRunner(Path workingDirectory, Path outputDirectory) {
        this(workingDirectory, outputDirectory, RUNS_MAX, JOBS_MAX, KILL_GRACE);
    }

    ScriptRunner(
            Path workingDirectory,
            Path outputDirectory,
            int runsMax,
            int jobsMax,
            Duration killGrace) {
        this.outputDirectory = createAndResolveDirectory(outputDirectory.toAbsolutePath());
        this.settings =
                new ScriptRun.Settings(
                        setsidPath(), workingDirectory, killGrace, new UnkillableCommands());
        this.jobsMax = jobsMax;
        this.throttle = new ScriptThrottle(runsMax);
        this.stopThrottle = new ScriptThrottle(runsMax);
        this.reapedOrphans =
                OrphanScriptReaper.reap(this.outputDirectory, killGrace, settings.unkillable());
        this.cleaner = new OutputFileCleaner(this.outputDirectory);
        cleaner.adoptExistingFiles();
    }

    /** Returns the path of setsid(1), which runs a program in a new session. */
    static Path setsidPath() {
        return SETSID.stream().filter(Files::isExecutable).findFirst().orElse(SETSID.get(0));
    }

    /**
     * Starts {@code script arguments...} and returns immediately.
     *
     * @param arguments ends with the action; the output of "status" is a result and is not logged
     * @param environment the complete environment; output is also appended to its HA_DEBUGLOG.
     *     Evaluated here, and again on another thread when the script starts
     * @param timeout the timeout, counted from the script's start
     * @param whenDone called exactly once, on the job's thread
     */
    public void run(
            JobId id,
            Path script,
            List<String> arguments,
            Supplier<Map<String, String>> environment,
            Duration timeout,
            Consumer<ScriptResult> whenDone) {
        boolean outputIsResult =
                !arguments.isEmpty() && arguments.getLast().equals(Verb.STATUS.word());
        startJobThread(
                new ScriptRun.Job(
                        id,
                        Optional.empty(),
                        script.toString(),
                        List.copyOf(arguments),
                        environment,
                        timeout),
                outputIsResult,
                whenDone);
    }

    /** Starts a script with a fixed environment. */
    public void run(
            JobId id,
            Path script,
            List<String> arguments,
            Map<String, String> environment,
            Duration timeout,
            Consumer<ScriptResult> whenDone) {
        Map<String, String> fixed = Map.copyOf(environment);
        run(id, script, arguments, () -> fixed, timeout, whenDone);
    }

    /**
     * Starts an ha.cf command as its user and returns immediately. Killing it also kills all its
     * descendants.
     *
     * @param command path and arguments, for {@code sh -c "exec ..."}
     * @param extraArguments additional arguments, passed unchanged
     * @param environment as {@link #run}
     */
    public void runAsUser(
            JobId id,
            String user,
            String command,
            List<String> extraArguments,
            Map<String, String> environment,
            Duration timeout,
            Consumer<ScriptResult> whenDone) {
        Map<String, String> fixed = Map.copyOf(environment);
        startJobThread(
                new ScriptRun.Job(
                        id,
                        Optional.of(user),
                        command,
                        List.copyOf(extraArguments),
                        () -> fixed,
                        timeout),
                false,
                whenDone);
    }

    /**
     * Runs the job on its own thread.
     *
     * @param outputIsResult whether standard output is a result, which is not logged
     */
    private void startJobThread(
            ScriptRun.Job job, boolean outputIsResult, Consumer<ScriptResult> whenDone) {
        check(job.timeout().isPositive(), "script time limit %s", job.timeout());
        JobId id = job.id();
        Optional<Path> log =
                Optional.ofNullable(job.environment().get().get("HA_DEBUGLOG"))
                        .filter(name -> !name.isEmpty())
                        .map(Path::of);
        // Not the job ID: the cleanup of a job's first run must not delete a rerun's files.
        String name = filePrefix + "." + runsStarted.incrementAndGet();
        OutputFile output =
                new OutputFile(
                        outputDirectory.resolve(name + ".out"),
                        outputIsResult ? Optional.empty() : log);
        OutputFile errors = new OutputFile(outputDirectory.resolve(name + ".err"), log);
        ScriptRun run =
                new ScriptRun(
                        job,
                        settings,
                        outputDirectory.resolve(name + RunRecord.SUFFIX),
                        output,
                        errors);
        check(runs.putIfAbsent(id, run) == null, "job %d is already running", id.number());
        Thread.ofPlatform()
                .daemon()
                .name("job " + id.number())
                .start(
                        () ->
                                completeJob(
                                        id,
                                        runThrottled(run, job.markedCommand(), output, errors),
                                        whenDone));
    }

    private ScriptResult runThrottled(
            ScriptRun run, String script, OutputFile output, OutputFile errors) {
        if (runs.size() > jobsMax && !run.isStopAction()) {
            return ScriptRun.notStartedResult(
                    "not run: " + jobsMax + " scripts are already running or queued");
        }
        try {
            Optional<ScriptThrottle.Permit> permit =
                    (run.isStopAction() ? stopThrottle : throttle)
                            .acquirePermit(run::isKillRequested);
            if (permit.isEmpty()) {
                return ScriptRun.notStartedResult("killed on request before it was started");
            }
            try (ScriptThrottle.Permit running = permit.get()) {
                createDirectory(outputDirectory);
                return run.runToCompletion(running::endStartPhase);
            } finally {
                cleaner.add(output);
                cleaner.add(errors);
            }
        } catch (IOException e) {
            return ScriptRun.notStartedResult(
                    script + " not run: " + DurableFile.describeFailure(outputDirectory, e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ScriptRun.notStartedResult("interrupted");
        }
    }

    // Returns the real path, by which /proc names open files (/var/run is a link). If the directory
    // cannot be created, each run reports that.
    static Path createAndResolveDirectory(Path directory) {
        try {
            createDirectory(directory);
            return directory.toRealPath();
        } catch (IOException e) {
            return directory;
        }
    }

    // Also called for each run, because cleanup jobs or operators may remove the directory.
    private static void createDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        }
    }

    private void completeJob(JobId id, ScriptResult result, Consumer<ScriptResult> whenDone) {
        runs.remove(id);
        whenDone.accept(result);
    }

    /** Kills the job's process group, if it still runs; its result is delivered as usual. */
    public void kill(JobId id) {
        ScriptRun run = runs.get(id);
        if (run != null) {
            run.requestKill();
        }
    }

    /** As {@link #kill}, with a short grace period and including all descendants. */
    public void abort(JobId id) {
        ScriptRun run = runs.get(id);
        if (run != null) {
            run.requestAbort();
        }
    }

    /** Kills every job; the results are delivered as usual. */
    public void killAll() {
        runs.values().forEach(ScriptRun::requestKill);
    }

    /** Returns the scripts that a previous daemon left running. */
    public List<ReapedOrphan> reapedOrphans() {
        return reapedOrphans;
    }

    /** Returns the number of running and queued jobs. */
    public int jobCount() {
        return runs.size();
    }
}
