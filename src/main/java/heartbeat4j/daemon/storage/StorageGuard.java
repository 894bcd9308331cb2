package heartbeat4j.daemon.storage;

import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.storage.BlockDevice;
import heartbeat4j.linux.storage.FreezeProbes;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Action.RunScript.Purpose;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Runs the scripts of file systems, and corrects their results by what the kernel says. An unmount
 * also succeeds while the kernel keeps the file system open, such as for a container. A peer must
 * not mount it then, and a later mount here would continue with stale caches.
 *
 * <p>Each call has a thread of its own, so the event loop never touches a device.
 */
public final class StorageGuard implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** A write that takes longer is reported as blocked. */
  private static final Duration FREEZE_WAIT = Duration.ofSeconds(1);

  /** How long a call waits for its thread; then it counts as not run, as a script does. */
  private static final Duration THREAD_WAIT_MAX = Duration.ofSeconds(60);

  private static final ScriptResult RUNNING = new ScriptResult(0, false, "running", "");
  private static final ScriptResult ABORTED = new ScriptResult(1, true, "", "aborted");

  /** LSB leaves this exit code to applications, so it means "failed", never "stopped". */
  private static final int FAILED = 150;

  /** Launches the script of a call; it passes the result to the consumer on any thread. */
  public interface Script {
    void launch(Consumer<ScriptResult> whenDone);
  }

  private final MountInspector.Shared shared;
  private final FreezeProbes freezes = new FreezeProbes();
  private final ReadOnlyCheck readOnly = new ReadOnlyCheck();
  private final HoldReports reports = new HoldReports(Log::write, System::nanoTime);
  private final Map<JobId, Call> calls = new ConcurrentHashMap<>();

  /**
   * Continues with the records of the previous daemon.
   *
   * @param recordFile a file under /run
   */
  public StorageGuard(Path recordFile) {
    this.shared =
        new MountInspector.Shared(
            new MountRecords(recordFile),
            new DeviceProbes(),
            new BoundedCalls<>(),
            new BoundedCalls<>());
  }

  /** Whether the resource is a {@code Filesystem}, its OCF agent or a mount unit. */
  public static boolean guards(Resource resource) {
    return MountSettingsReader.isMount(resource);
  }

  /**
   * Starts a call and returns immediately.
   *
   * @param environment that of resource scripts
   * @param whenDone called exactly once, on another thread
   */
  public void run(
      Action.RunScript job,
      Policy policy,
      Map<String, String> environment,
      Script script,
      Consumer<ScriptResult> whenDone) {
    Call call = new Call(job, policy, new MountSettingsReader(environment), script, whenDone);
    calls.put(job.job(), call);
    call.startThread();
  }

  /** A row for each group whose disk has a holder that its stop would not end. */
  public Map<GroupName, StatusDocument.Helper> findLastingHolds(Policy policy, Path scripts) {
    Map<GroupName, StatusDocument.Helper> rows = new TreeMap<>();
    for (MountRecords.Entry entry : shared.records().matching(_ -> true)) {
      for (Group line : policy.groups()) {
        line.resources().stream()
            .filter(it -> it.key().what().equals(entry.resource()))
            .map(it -> ConfiguredMounts.around(it, policy).findHolders(entry.device(), scripts))
            .filter(holders -> !holders.isEmpty())
            .map(holders -> Hold.by(entry.device(), holders).with(Hold.OUTLASTS_STOP))
            .map(hold -> hold.toStatusRow(Code.DISK_HELD))
            .forEach(row -> rows.put(line.name(), row));
      }
    }
    return rows;
  }

  /** Ends the wait of a call. Its script does not begin after this, but may be running. */
  public void cancel(JobId job) {
    Optional.ofNullable(calls.get(job)).ifPresent(Call::cancel);
  }

  /** One row for each device that is in use although its resource should be stopped. */
  public List<StatusDocument.Helper> statusRows() {
    return reports.statusRows();
  }

  /** No script begins after this. */
  @Override
  public void close() {
    calls.values().forEach(Call::cancel);
  }

  /** Looks for a hold once. */
  private interface Check {
    Optional<Hold> findHold() throws InterruptedException;
  }

  /** One start, stop or status call. */
  private final class Call {
    private final Action.RunScript job;
    private final MountInspector inspector;
    private final MountSettingsReader reader;
    private final Script script;
    private final String outlook;
    private final Consumer<ScriptResult> whenDone;
    private final long beganNanos = System.nanoTime();
    private boolean cancelled;

    Call(
        Action.RunScript job,
        Policy policy,
        MountSettingsReader reader,
        Script script,
        Consumer<ScriptResult> whenDone) {
      ConfiguredMounts mounts = ConfiguredMounts.around(job.resource(), policy);
      boolean mayScan = job.purpose() == Purpose.TRANSITION;
      var subject = new MountInspector.Subject(job.resource(), mounts, reader, mayScan);
      this.job = job;
      this.inspector = new MountInspector(shared, subject);
      this.outlook = Hold.describeOutlook(job.limit(), policy.fencing().stopFailure());
      this.reader = reader;
      this.script = script;
      this.whenDone = whenDone;
    }

    void startThread() {
      if (Threads.tryStart("storage " + job.job().number(), this::runToCompletion).isEmpty()) {
        Threads.runAfter(POLL_INTERVAL, this::retryThread);
      }
    }

    private void retryThread() {
      if (isCancelled()) {
        finish(ABORTED);
      } else if (hasTaken(Durations.shorter(job.limit(), THREAD_WAIT_MAX))) {
        finish(ScriptResult.notRun("cannot create a thread"));
      } else {
        startThread();
      }
    }

    private void runToCompletion() {
      ScriptResult result = ScriptResult.notRun("the check of its device has failed");
      try {
        result =
            switch (job.verb()) {
              case START -> start();
              case STOP -> stop();
              case STATUS -> status();
            };
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } finally {
        finish(result);
      }
    }

    private void finish(ScriptResult result) {
      if (job.verb() != Verb.STATUS) {
        readOnly.forget(job.resource());
      }
      calls.remove(job.job());
      whenDone.accept(result);
    }

    private ScriptResult start() throws InterruptedException {
      Optional<BlockDevice> device = inspector.configuredDevice();
      Optional<Hold> hold = await(() -> findHoldOrBeginMount(device), job.limit());
      if (hold.isPresent()) {
        inspector.recordConfiguredDevice();
        return fail(hold.get());
      }
      reports.clear(job.resource());
      try {
        return runScript();
      } finally {
        device.ifPresent(shared.probes()::endMount);
        // Also after a failure, which may have left it mounted.
        inspector.recordMount();
      }
    }

    private Optional<Hold> findHoldOrBeginMount(Optional<BlockDevice> device)
        throws InterruptedException {
      return inspector
          .findHoldBeforeStart()
          .or(() -> device.filter(it -> !shared.probes().tryBeginMount(it)).map(Hold::stalled));
    }

    private ScriptResult stop() throws InterruptedException {
      // The retries of a failed stop must not multiply its timeout.
      Duration limit = reports.hasOutlastedTimeout(job.resource()) ? Duration.ZERO : job.limit();
      inspector.recordMount();
      // Once it is unmounted, a frozen file system stays open, and has no path for the thaw.
      Optional<Hold> hold = await(this::findFreeze, limit);
      if (hold.isPresent()) {
        return fail(hold.get());
      }
      ScriptResult result = runScript();
      if (!result.succeeded()) {
        return result;
      }
      hold = await(inspector::findHoldAfterStop, limit);
      if (hold.isPresent()) {
        return fail(hold.get());
      }
      reports.clear(job.resource());
      return result;
    }

    private Optional<Hold> findFreeze() throws InterruptedException {
      for (Map.Entry<String, BlockDevice> mount : inspector.currentMounts().entrySet()) {
        if (freezes.blocksWrites(mount.getKey(), FREEZE_WAIT)) {
          return Optional.of(Hold.frozen(mount.getValue(), mount.getKey()));
        }
      }
      return Optional.empty();
    }

    private ScriptResult status() throws InterruptedException {
      // The agent Filesystem takes tens of milliseconds to read the same table.
      boolean mounted = job.purpose() == Purpose.WATCH && inspector.isStillMounted();
      ScriptResult result = mounted ? RUNNING : runScript();
      ResourceStatus status = ResourceStatus.of(job.resource(), result);
      if (status == ResourceStatus.RUNNING) {
        onFoundRunning();
        return job.purpose().expectsRunning() ? failIfReadOnly(result) : result;
      }
      boolean stray = job.purpose() == Purpose.STRAY_CHECK;
      // Another resource on the same device may be halfway through its mount or unmount.
      if (status != ResourceStatus.STOPPED || (stray && isAnyMountChanging())) {
        return result;
      }
      Optional<Hold> hold = stray ? inspector.findAnyHold() : inspector.findHoldAfterStop();
      if (hold.isEmpty()) {
        reports.clear(job.resource());
        return result;
      }
      reports.report(job.resource(), hold.get());
      // Only a stray check may take it for running: a start would be skipped.
      return stray ? RUNNING : ScriptResult.deviceInUse(hold.get().describe());
    }

    /** Only for periodic checks, because all other calls ask whether the file system is mounted. */
    private ScriptResult failIfReadOnly(ScriptResult running) throws InterruptedException {
      return readOnly
          .findFailure(job.resource(), reader)
          .map(failure -> new ScriptResult(FAILED, false, "", failure))
          .orElse(running);
    }

    private void onFoundRunning() throws InterruptedException {
      if (!job.purpose().expectsRunning()) {
        inspector.recordMount();
      }
      if (!freezes.isAnyBlocked()) {
        reports.clear(job.resource());
      }
    }

    private boolean isAnyMountChanging() {
      return calls.values().stream().anyMatch(it -> it.job.verb() != Verb.STATUS);
    }

    /** Returns the hold that remains when the call has taken that long, or is cancelled. */
    private Optional<Hold> await(Check check, Duration limit) throws InterruptedException {
      Optional<Hold> hold = check.findHold();
      while (hold.isPresent() && !hasTaken(limit) && !isCancelled()) {
        Thread.sleep(POLL_INTERVAL);
        // The first check alone is not reported, because the kernel often needs a moment.
        hold = check.findHold();
        hold.map(it -> job.verb() == Verb.STOP ? it.with(outlook) : it)
            .ifPresent(it -> reports.report(job.resource(), it));
      }
      return hold;
    }

    private boolean hasTaken(Duration time) {
      return System.nanoTime() - beganNanos >= time.toNanos();
    }

    private ScriptResult fail(Hold hold) {
      if (isCancelled()) {
        return ABORTED;
      }
      reports.reportTimeout(job.resource(), hold);
      return ScriptResult.deviceInUse(hold.describe());
    }

    private ScriptResult runScript() {
      CompletableFuture<ScriptResult> result = new CompletableFuture<>();
      synchronized (this) {
        if (cancelled) {
          return ABORTED;
        }
        script.launch(result::complete);
      }
      return result.join();
    }

    synchronized void cancel() {
      cancelled = true;
    }

    private synchronized boolean isCancelled() {
      return cancelled;
    }
  }
}
