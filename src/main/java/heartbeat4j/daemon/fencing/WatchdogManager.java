package heartbeat4j.daemon.fencing;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.fencing.WatchdogFeeder.Cause;
import heartbeat4j.daemon.fencing.WatchdogFeeder.Failed;
import heartbeat4j.daemon.fencing.WatchdogFeeder.Fed;
import heartbeat4j.daemon.fencing.WatchdogFeeder.Result;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.daemon.runtime.SystemdNotifier;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.Watchdog;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.Notice.Level;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Owns the watchdog device from startup until every group is released. It is fed with each
 * heartbeat, or with {@code self_fence watchdog} when the core says so.
 *
 * <p>Called on the event loop's thread, which never waits for the device. The watchdog's own thread
 * makes the calls, but only one feed for each request, so a hung loop ends the feeding.
 */
public final class WatchdogManager {
  /** A feed that takes this long is logged, and shown in the status. */
  private static final Duration SLOW_FEED = Duration.ofSeconds(2);

  /** How long a shutdown waits for the device. Linux gives up on a BMC after about 50 s. */
  private static final Duration EXIT_WAIT_MAX = Duration.ofSeconds(60);

  private final DaemonContext context;
  private final SystemdNotifier systemd;
  private final WatchdogFeeder feeder;

  /** Its queue is bounded: the heartbeats and the core each request one feed at a time. */
  private final ExecutorService thread = Threads.serial("watchdog").prestarted();

  /** Empty if no watchdog is needed. */
  private String device = "";

  /** Whether the core decides when the device is fed. */
  private boolean selfFencing;

  private int pendingFeeds;

  /** When the running feed began; never if none is pending. */
  private volatile Moment busySince = Moment.NEVER;

  /** Set by a heartbeat that was sent during a feed; cleared by the feed that follows. */
  private boolean feedDue;

  private boolean slowFeedLogged;
  private Optional<Result> lastResult = Optional.empty();
  private int timeoutSeconds;
  private Moment feedOverdueAt = Moment.LONG_AGO;
  private volatile boolean bmc;
  private boolean feedingStopped;
  private boolean keptArmed;
  private Duration exitWait = EXIT_WAIT_MAX;

  public WatchdogManager(DaemonContext context, SystemdNotifier systemd) {
    this.context = context;
    this.systemd = systemd;
    this.feeder = new WatchdogFeeder(context::now, Watchdog::open);
    thread.execute(context::makeCurrentThreadRealtime);
  }

  /** Opens the device. Without self-fencing, a failure is logged and the daemon continues. */
  public void open() {
    Configuration configuration = context.configuration();
    if (configuration.quorum().selfFence()) {
      // Not opened here: that would feed a device which is about to reset this machine.
      if (!configuration.quorum().isWitness(configuration.self())) {
        beginSelfFence();
      }
      return;
    }
    useDevice(configuration.daemon().watchdog().orElse(""));
    if (!device.isEmpty()) {
      // The rest of the start gets more time; the first heartbeat sets the real timeout.
      feedWithoutSelfFence(Watchdog.timeoutSecondsAbove(configuration.timing().deadtime()));
    }
  }

  private void useDevice(String configured) {
    if (isOpen() || configured.equals(device)) {
      return;
    }
    device = configured;
    lastResult = Optional.empty();
    if (!device.isEmpty()) {
      context.log(Level.INFO, "Using watchdog device: " + device);
    }
  }

  /** Whether the device is in use, or may be once the pending feed has ended. */
  public boolean isOpen() {
    return lastResult.map(result -> !isClosedAfter(result)).orElse(pendingFeeds > 0);
  }

  private static boolean isClosedAfter(Result result) {
    return result instanceof Failed(Cause cause, _)
        && (cause == Cause.OPEN || cause == Cause.WRITE);
  }

  /** Whether the timer of a BMC has been armed; may be called on any thread. */
  public boolean usesBmc() {
    return bmc;
  }

  /** Stops feeding the device, so that it resets this host. */
  public void stopFeeding() {
    feedingStopped = true;
  }

  // ---- the watchdog's thread ----

  /** The result goes to the event loop. */
  private void submit(Action.FeedWatchdog feed, BiConsumer<Engine, Result> whenDone) {
    if (pendingFeeds++ == 0) {
      busySince = context.now();
    }
    String path = device;
    thread.execute(() -> {
      Result result = feedDevice(path, feed);
      context
          .eventLoop()
          .post(engine -> {
            onFeedEnded();
            whenDone.accept(engine, result);
          });
    });
  }

  /** Every feed needs a result, or no other would follow. */
  private Result feedDevice(String path, Action.FeedWatchdog feed) {
    try {
      return feeder.feed(path, feed);
    } catch (RuntimeException | OutOfMemoryError e) {
      return new Failed(Cause.DEADLINE, "cannot feed %s: %s".formatted(path, e));
    }
  }

  private void onFeedEnded() {
    busySince = --pendingFeeds == 0 ? Moment.NEVER : context.now();
    if (slowFeedLogged) {
      slowFeedLogged = false;
      context.log(Level.INFO, "The watchdog %s answers again.".formatted(device));
    }
  }

  /** Present while a call of the device blocks; may be called on any thread. */
  public Optional<String> blockedReason() {
    Moment since = busySince;
    Moment now = context.now();
    return now.hasReached(since.plus(SLOW_FEED))
        ? Optional.of("has not answered for %d s".formatted(now.since(since).toSeconds()))
        : Optional.empty();
  }

  /** Returns whether the result differs from the previous one. */
  private boolean recordResult(Result result) {
    boolean changed = !lastResult.equals(Optional.of(result));
    lastResult = Optional.of(result);
    if (result instanceof Fed fed) {
      bmc = fed.bmc();
      Duration timeout = Duration.ofSeconds(fed.actualSeconds());
      feedOverdueAt = context.now().plus(Durations.divide(timeout, 2));
      // Not lowered after a failure, because the timer may still be running.
      systemd.setWatchdogDeviceTimeout(timeout);
    }
    return changed;
  }

  private void logTimeoutIfChanged(int seconds) {
    if (seconds != timeoutSeconds) {
      timeoutSeconds = seconds;
      context.log(Level.INFO, "Set watchdog timer to %d seconds.".formatted(seconds));
    }
  }

  // ---- fed with each heartbeat ----

  /** Called when the event loop has sent a heartbeat, and after a reload. */
  public void feed() {
    if (!slowFeedLogged && blockedReason().isPresent()) {
      slowFeedLogged = true;
      context.log(Level.WARN, "The watchdog %s does not answer.".formatted(device));
    }
    if (feedingStopped || selfFencing || device.isEmpty()) {
      return;
    }
    feedDue = pendingFeeds > 0;
    if (!feedDue) {
      feedWithoutSelfFence(heartbeatTimeoutSeconds());
    }
  }

  private int heartbeatTimeoutSeconds() {
    Timing timing = context.configuration().timing();
    return Watchdog.timeoutSecondsFor(timing.keepalive(), timing.deadtime());
  }

  private void feedWithoutSelfFence(int seconds) {
    submit(
        new Action.FeedWatchdog(seconds, Moment.NEVER),
        (_, result) -> {
          if (recordResult(result)) {
            reportChangedResult(result);
          }
          feedIfDue();
        });
  }

  private void feedIfDue() {
    if (feedDue) {
      feed();
    }
  }

  private void reportChangedResult(Result result) {
    Duration deadtime = context.configuration().timing().deadtime();
    switch (result) {
      case Fed(int requested, int actual, _, _) when requested == heartbeatTimeoutSeconds() -> {
        logTimeoutIfChanged(actual);
        if (Duration.ofSeconds(actual).compareTo(deadtime) >= 0) {
          context.log(
              Level.WARN,
              "The watchdog timeout is not below deadtime: a peer may start the"
                  + " resources before this node is reset; raise deadtime");
        }
      }
      case Fed _ -> {}
      case Failed(Cause cause, String reason) -> {
        timeoutSeconds = 0;
        Log.write(failureNotice(cause, reason));
        if (isOpen()) {
          systemd.setWatchdogDeviceTimeout(deadtime);
        }
      }
    }
  }

  private Notice failureNotice(Cause cause, String reason) {
    return switch (cause) {
      case OPEN -> new Notice(Level.ERROR, "Cannot open watchdog device: " + device, reason);
      case WRITE ->
          new Notice(Level.ERROR, "Watchdog write failure: closing " + device + "!", reason);
      case TIMEOUT ->
          new Notice(
              Level.WARN,
              "WDIOC_SETTIMEOUT: the watchdog %s keeps its own timeout: %s"
                  .formatted(device, reason),
              "");
      case DEFECT, DEADLINE -> new Notice(Level.ERROR, "The watchdog " + reason, "");
    };
  }

  // ---- self-fencing ----

  private void beginSelfFence() {
    selfFencing = true;
    useDevice(context.configuration().daemon().watchdog().orElse(device));
  }

  /** The result goes to the engine, unless the feeding has been stopped. */
  public void feedForSelfFence(Action.FeedWatchdog feed) {
    beginSelfFence();
    if (feedingStopped) {
      return;
    }
    submit(
        feed,
        (engine, result) -> {
          recordResult(result);
          if (result instanceof Fed fed) {
            logTimeoutIfChanged(fed.actualSeconds());
          }
          engine.onWatchdogReport(context.now(), toReport(result));
          feedIfDue();
        });
  }

  private Event.WatchdogReport toReport(Result result) {
    return switch (result) {
      case Fed(int requested, int actual, boolean pipe, _) ->
          new Event.WatchdogFed(requested, actual, pipe);
      case Failed(Cause cause, String reason) ->
          new Event.WatchdogFailed(
              cause == Cause.OPEN ? "cannot open %s: %s".formatted(device, reason) : reason);
    };
  }

  /** The directive was removed: the device is fed with each heartbeat from now on. */
  public void endSelfFence() {
    selfFencing = false;
    Configuration configuration = context.configuration();
    // With the directive still there, this node has become a witness.
    useDevice(
        configuration.quorum().selfFence() ? "" : configuration.daemon().watchdog().orElse(""));
    feed();
  }

  // ---- shutdown ----

  /** The daemon ends while groups may be running. */
  public void keepArmedOnExit() {
    keptArmed = true;
  }

  /** A blocked device must leave the next daemon most of the time until peers take over. */
  public void onPlannedRestart(Moment until) {
    exitWait = Durations.shorter(exitWait, Durations.divide(until.since(context.now()), 3));
  }

  /**
   * Closes the device at a clean exit, and disarms it unless {@link #keepArmedOnExit} was called.
   * Called after the event loop has ended.
   */
  public void closeDeviceOnExit() throws InterruptedException {
    boolean disarm = !keptArmed;
    thread.execute(() -> closeDevice(disarm));
    thread.shutdown();
    if (!device.isEmpty() && !thread.awaitTermination(exitWait.toNanos(), TimeUnit.NANOSECONDS)) {
      context.log(
          Level.ERROR,
          "The watchdog %s has not answered for %d s, and may reset this host."
              .formatted(device, exitWait.toSeconds()));
    }
  }

  private void closeDevice(boolean disarm) {
    try {
      if ((disarm ? feeder.disarm() : feeder.close()) instanceof Outcome.Failed(String cause)) {
        context.log(Level.ERROR, cause);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  // ---- status ----

  /**
   * The row for {@code ha status}; empty when no watchdog is needed.
   *
   * @param unarmedReason why the core does not accept the device for self-fencing
   */
  public Optional<StatusDocument.Helper> currentStatusRow(Optional<String> unarmedReason) {
    if (device.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        unarmedReason
            .map(reason -> failedRow(HelperStatus.NOT_ARMED, reason))
            .or(() -> blockedReason().map(reason -> failedRow(HelperStatus.NOT_FED, reason)))
            .orElseGet(() -> selfFencing ? selfFenceRow() : heartbeatRow()));
  }

  private StatusDocument.Helper selfFenceRow() {
    if (!context.now().hasReached(feedOverdueAt)) {
      return healthyRow(HelperStatus.ARMED, "self_fence, timeout %d s".formatted(timeoutSeconds));
    }
    if (lastResult.orElse(null) instanceof Failed(_, String reason)) {
      return failedRow(HelperStatus.NOT_FED, reason);
    }
    return pendingFeeds > 0
        ? failedRow(HelperStatus.NOT_FED, "has not answered yet")
        : failedRow(HelperStatus.NOT_FED, "groups run here without the votes of a majority");
  }

  private StatusDocument.Helper heartbeatRow() {
    if (lastResult.isEmpty()) {
      return healthyRow(HelperStatus.STARTING, "");
    }
    return switch (lastResult.get()) {
      case Fed fed ->
          healthyRow(
              HelperStatus.ARMED,
              "resets this machine %d s after its last heartbeat".formatted(fed.actualSeconds()));
      case Failed(Cause cause, String reason) ->
          switch (cause) {
            case OPEN, WRITE -> failedRow(HelperStatus.NOT_USED, reason);
            case TIMEOUT -> healthyRow(HelperStatus.ARMED, "uses its own timeout: " + reason);
            case DEFECT, DEADLINE -> failedRow(HelperStatus.NOT_ARMED, reason);
          };
    };
  }

  private StatusDocument.Helper healthyRow(HelperStatus state, String detail) {
    return StatusDocument.Helper.healthy("watchdog " + device, state, detail);
  }

  private StatusDocument.Helper failedRow(HelperStatus state, String detail) {
    return StatusDocument.Helper.failed(Code.WATCHDOG_FAILED, "watchdog " + device, state, detail);
  }
}
