package heartbeat4j.linux.process;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.Libc;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs scripts in parallel, each on its own thread, with a timeout and captured output. On timeout
 * or on request, the script's whole process group is killed. A script for which the host has no
 * thread, process or file is retried, and is finally {@linkplain ScriptResult#notRun not run}.
 */
public final class ScriptRunner {
  /** The maximum of concurrent scripts; further ones wait, and their timeout starts later. */
  static final int RUNS_MAX = 64;

  /** The maximum of running and waiting jobs; further ones fail at once, except for stops. */
  static final int JOBS_MAX = 1024;

  static final Duration KILL_GRACE = Duration.ofSeconds(2);

  /**
   * How long a start or stop that cannot run is retried. Other scripts are retried for their
   * timeout if that is shorter, because their callers repeat them.
   */
  static final Duration RETRY_MAX = Duration.ofSeconds(60);

  static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  /** The time allowed for killed scripts to exit; only uninterruptible sleep takes longer. */
  private static final Duration EXIT_MAX = KILL_GRACE.plusSeconds(5);

  private static final Duration EXIT_POLL_INTERVAL = Duration.ofMillis(20);

  static final String NO_THREAD = "cannot create a thread";

  /** Not a setup error, because an earlier attempt may have run in part. */
  private static final ScriptResult KILLED_BEFORE_START =
      new ScriptResult(
          ScriptRun.KILLED_EXIT_CODE, false, "", "killed on request before it was started");

  private final Path outputDirectory;
  // Makes file names unique: run numbers restart with each daemon, while services started by a
  // previous one may still hold their files open.
  private final String filePrefix = Long.toString(Libc.bootTimeNanos(), Character.MAX_RADIX);
  private final ScriptRun.Settings settings;
  private final int jobsMax;
  private final ScriptThrottle throttle;

  /** Stops never queue behind starts, because another node may be waiting for them. */
  private final ScriptThrottle stopThrottle;

  private final List<ReapedOrphan> reapedOrphans;
  private final AtomicLong runsStarted = new AtomicLong();
  private final ConcurrentHashMap<JobId, ScriptJob> jobs = new ConcurrentHashMap<>();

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
      Path workingDirectory, Path outputDirectory, int runsMax, int jobsMax, Duration killGrace) {
    this.outputDirectory = createAndResolveDirectory(outputDirectory.toAbsolutePath());
    this.settings =
        new ScriptRun.Settings(
            workingDirectory,
            killGrace,
            new UnkillableCommands(),
            new OutputFileCleaner(this.outputDirectory),
            new Semaphore(2 * runsMax));
    this.jobsMax = jobsMax;
    this.throttle = new ScriptThrottle(runsMax);
    this.stopThrottle = new ScriptThrottle(runsMax);
    this.reapedOrphans =
        OrphanScriptReaper.reap(this.outputDirectory, killGrace, settings.unkillable());
    settings.cleaner().adoptExistingFiles();
  }

  /**
   * Starts {@code script arguments...} and returns immediately.
   *
   * @param arguments ends with the action; the output of "status" is a result and is not logged
   * @param environment the complete environment; output is also appended to its HA_DEBUGLOG.
   *     Evaluated on another thread when the script starts
   * @param timeout the timeout, counted from the script's start
   * @param whenDone called exactly once, on another thread; it must not block
   */
  public void run(
      JobId id,
      Path script,
      List<String> arguments,
      Supplier<Map<String, String>> environment,
      Duration timeout,
      Consumer<ScriptResult> whenDone) {
    String command = ByteText.of(script);
    submit(new ScriptJob(id, Optional.empty(), command, arguments, environment, timeout), whenDone);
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
    submit(
        new ScriptJob(id, Optional.of(user), command, extraArguments, () -> fixed, timeout),
        whenDone);
  }

  private void submit(ScriptJob job, Consumer<ScriptResult> whenDone) {
    JobId id = job.id();
    check(job.timeout().isPositive(), "script time limit %s", job.timeout());
    check(jobs.putIfAbsent(id, job) == null, "job %d is already running", id.number());
    startAttempt(new Attempt(job, OptionalLong.empty(), whenDone));
  }

  /**
   * The next attempt to run a job.
   *
   * @param firstRefusalNanos when the host first refused the job
   */
  private record Attempt(
      ScriptJob job, OptionalLong firstRefusalNanos, Consumer<ScriptResult> whenDone) {}

  private void startAttempt(Attempt attempt) {
    String name = "job " + attempt.job().id().number();
    if (Threads.tryStart(name, () -> runAttempt(attempt)).isEmpty()) {
      // Not on this thread, which may be the event loop and must not receive a result.
      Threads.runAfter(
          Duration.ZERO, () -> retryOrComplete(attempt, ScriptResult.notRun(NO_THREAD)));
    }
  }

  private void runAttempt(Attempt attempt) {
    // Not the job ID: the cleanup of a job's first run must not delete a rerun's files.
    String name = filePrefix + "." + runsStarted.incrementAndGet();
    ScriptRun run = new ScriptRun(attempt.job(), settings, outputDirectory, name);
    retryOrComplete(attempt, runThrottled(attempt.job(), run));
    run.deleteRecord();
  }

  private ScriptResult runThrottled(ScriptJob job, ScriptRun run) {
    boolean stop = job.hasVerb(Verb.STOP);
    if (jobs.size() > jobsMax && !stop) {
      return ScriptRun.refusedResult(
          "not run: " + jobsMax + " scripts are already running or queued");
    }
    try {
      Optional<ScriptThrottle.Permit> permit =
          (stop ? stopThrottle : throttle).acquirePermit(job::isKillRequested);
      if (permit.isEmpty()) {
        return KILLED_BEFORE_START;
      }
      try (ScriptThrottle.Permit running = permit.get()) {
        return job.isKillRequested()
            ? KILLED_BEFORE_START
            : run.runToCompletion(() -> {
              running.endStartPhase();
              DelayedScripts.remove(job);
            });
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ScriptRun.refusedResult("interrupted");
    }
  }

  private void retryOrComplete(Attempt attempt, ScriptResult result) {
    ScriptJob job = attempt.job();
    long since = attempt.firstRefusalNanos().orElseGet(System::nanoTime);
    Duration limit =
        job.hasVerb(Verb.START) || job.hasVerb(Verb.STOP)
            ? RETRY_MAX
            : Durations.shorter(job.timeout(), RETRY_MAX);
    boolean cancelled = result.wasNotRun() && job.isKillRequested();
    if (result.wasNotRun() && !cancelled && System.nanoTime() - since < limit.toNanos()) {
      DelayedScripts.add(job, result.errorLine(), limit);
      Attempt next = new Attempt(job, OptionalLong.of(since), attempt.whenDone());
      Threads.runAfter(RETRY_INTERVAL, () -> startAttempt(next));
      return;
    }
    DelayedScripts.remove(job);
    jobs.remove(job.id());
    attempt.whenDone().accept(cancelled ? KILLED_BEFORE_START : finalResult(attempt, result));
  }

  /** A setup error says that a start has done nothing, but an earlier attempt may have. */
  private static ScriptResult finalResult(Attempt attempt, ScriptResult result) {
    boolean repeated = attempt.firstRefusalNanos().isPresent();
    if (!repeated || !attempt.job().hasVerb(Verb.START) || !result.isSetupError()) {
      return result;
    }
    String detail = result.errorLine().isEmpty() ? "" : ": " + result.errorLine();
    return new ScriptResult(
        1,
        false,
        result.output(),
        "its retry exited with code " + result.exitCode() + detail,
        result.outputLine(),
        result.errorOutput());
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
  static void createDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    }
  }

  /** Kills the job's process group, if it still runs; its result is delivered as usual. */
  public void kill(JobId id) {
    Optional.ofNullable(jobs.get(id)).ifPresent(ScriptJob::requestKill);
  }

  /** As {@link #kill}, with a short grace period and including all descendants. */
  public void abort(JobId id) {
    Optional.ofNullable(jobs.get(id)).ifPresent(ScriptJob::requestAbort);
  }

  /** Kills every job; the results are delivered as usual. */
  public void killAll() {
    jobs.values().forEach(ScriptJob::requestKill);
  }

  /** As {@link #killAll}, but waits, because the signals are sent by the jobs' own threads. */
  public void killAllAndWait() {
    long start = System.nanoTime();
    try {
      while (!jobs.isEmpty() && System.nanoTime() - start < EXIT_MAX.toNanos()) {
        killAll();
        Thread.sleep(EXIT_POLL_INTERVAL);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the scripts that a previous daemon left running. */
  public List<ReapedOrphan> reapedOrphans() {
    return reapedOrphans;
  }

  /** Returns the number of running and queued jobs. */
  public int jobCount() {
    return jobs.size();
  }
}
