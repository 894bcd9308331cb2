package heartbeat4j.daemon.fencing;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.daemon.runtime.SystemdNotifier;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.Watchdog;
import heartbeat4j.linux.log.Log;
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

/**
 * Owns the watchdog device from startup until every group is released. It is fed with each
 * heartbeat, or with {@code self_fence watchdog} when the core says so. On the event loop's thread
 * only.
 */
public final class WatchdogManager {
  private final DaemonContext context;
  private final SystemdNotifier systemd;

  /** The device while it is fed with each heartbeat. */
  private Optional<Watchdog> watchdog = Optional.empty();

  /** Owns the device while self-fencing is in effect. */
  private Optional<WatchdogFeeder> feeder = Optional.empty();

  private String device = "";
  private String statusDetail = "";
  private boolean timeoutDue;
  private int timeoutSeconds;
  private Moment feedOverdueAt = Moment.LONG_AGO;
  private boolean feedingStopped;
  private boolean keptArmed;

  public WatchdogManager(DaemonContext context, SystemdNotifier systemd) {
    this.context = context;
    this.systemd = systemd;
  }

  /** Opens the device. Without self-fencing, a failure is logged and the daemon continues. */
  public void open() {
    Configuration configuration = context.configuration();
    if (configuration.quorum().selfFence()) {
      // Not opened here: that would feed a device which is about to reset this machine.
      if (!configuration.quorum().isWitness(configuration.self())) {
        ensureFeeder();
      }
      return;
    }
    device = configuration.daemon().watchdog().orElse("");
    if (device.isEmpty()) {
      return;
    }
    switch (Watchdog.open(device)) {
      case Watchdog.Opened.Armed(Watchdog armed) -> {
        watchdog = Optional.of(armed);
        context.log(Level.INFO, "Using watchdog device: " + device);
        armed
            .unreliableReason()
            .ifPresent(cause -> context.log(Level.ERROR, "The watchdog " + cause));
        // The rest of the start gets more time; the first heartbeat sets the real timeout.
        armed.setTimeout(Watchdog.timeoutSecondsAbove(configuration.timing().deadtime()));
        timeoutDue = true;
      }
      case Watchdog.Opened.Failed(String cause) ->
          disableAfterFailure("Cannot open watchdog device: " + device, cause);
    }
  }

  private void disableAfterFailure(String line, String cause) {
    Log.write(new Notice(Level.ERROR, line, cause));
    watchdog = Optional.empty();
    statusDetail = cause;
    systemd.setWatchdogDeviceTimeout(Duration.ZERO);
  }

  public boolean isOpen() {
    return watchdog.isPresent() || feeder.flatMap(WatchdogFeeder::watchdog).isPresent();
  }

  /** Sets the timeout again after a reload, which may have changed deadtime. */
  public void onConfigurationChanged() {
    timeoutDue = true;
    feed();
  }

  /** Stops feeding the device, so that it resets this host. */
  public void stopFeeding() {
    feedingStopped = true;
  }

  // ---- fed with each heartbeat ----

  /** Called when the event loop has sent a heartbeat. */
  public void feed() {
    if (feedingStopped || watchdog.isEmpty()) {
      return;
    }
    Watchdog armed = watchdog.get();
    if (timeoutDue) {
      timeoutDue = false;
      setTimeout(armed, context.configuration().timing());
    }
    if (armed.feed() instanceof Outcome.Failed(String cause)) {
      disableAfterFailure("Watchdog write failure: closing " + device + "!", cause);
      logIfFailed(armed.close());
    }
  }

  private void setTimeout(Watchdog armed, Timing timing) {
    switch (armed.setTimeout(Watchdog.timeoutSecondsFor(timing.keepalive(), timing.deadtime()))) {
      case Watchdog.Limit.Set(int seconds) -> {
        statusDetail = "resets this machine %d s after its last heartbeat".formatted(seconds);
        recordTimeout(seconds);
        if (Duration.ofSeconds(seconds).compareTo(timing.deadtime()) >= 0) {
          context.log(
              Level.WARN,
              "The watchdog timeout is not below deadtime: a peer may start the"
                  + " resources before this node is reset; raise deadtime");
        }
      }
      case Watchdog.Limit.Unchanged(String cause) -> {
        statusDetail = "uses its own timeout: " + cause;
        systemd.setWatchdogDeviceTimeout(timing.deadtime());
        context.log(
            Level.WARN,
            "WDIOC_SETTIMEOUT: the watchdog %s keeps its own timeout: %s".formatted(device, cause));
      }
    }
  }

  private void recordTimeout(int seconds) {
    timeoutSeconds = seconds;
    systemd.setWatchdogDeviceTimeout(Duration.ofSeconds(seconds));
    context.log(Level.INFO, "Set watchdog timer to %d seconds.".formatted(seconds));
  }

  // ---- self-fencing ----

  private WatchdogFeeder ensureFeeder() {
    if (feeder.isEmpty()) {
      feeder = Optional.of(new WatchdogFeeder(context::now, watchdog));
      watchdog = Optional.empty();
    }
    String configured = context.configuration().daemon().watchdog().orElse(device);
    if (feeder.get().watchdog().isEmpty() && !configured.equals(device)) {
      device = configured;
      context.log(Level.INFO, "Using watchdog device: " + device);
    }
    return feeder.get();
  }

  /** Returns empty when the device was not fed. */
  public Optional<Event.WatchdogReport> feedForSelfFence(Action.FeedWatchdog feed) {
    WatchdogFeeder current = ensureFeeder();
    Optional<Event.WatchdogReport> report =
        feedingStopped ? Optional.empty() : current.feed(device, feed);
    report.ifPresent(this::recordFeedResult);
    return report;
  }

  private void recordFeedResult(Event.WatchdogReport report) {
    switch (report) {
      case Event.WatchdogFed(_, int seconds, _) -> {
        feedOverdueAt = context.now().plus(Durations.divide(Duration.ofSeconds(seconds), 2));
        if (seconds != timeoutSeconds) {
          recordTimeout(seconds);
        }
      }
      case Event.WatchdogFailed _ -> {
        timeoutSeconds = 0;
        systemd.setWatchdogDeviceTimeout(Duration.ZERO);
      }
    }
  }

  /** The directive was removed: the device is fed with each heartbeat from now on. */
  public void endSelfFence() {
    watchdog = ensureFeeder().watchdog();
    feeder = Optional.empty();
    if (watchdog.isEmpty()) {
      open();
    }
    onConfigurationChanged();
  }

  /** The daemon ends while groups may be running. */
  public void keepArmedOnExit() {
    keptArmed = true;
  }

  // ---- shutdown ----

  /**
   * Closes the device at a clean exit, and disarms it unless {@link #keepArmedOnExit} was called.
   */
  public void closeDeviceOnExit() {
    feeder
        .flatMap(WatchdogFeeder::watchdog)
        .or(() -> watchdog)
        .ifPresent(armed -> logIfFailed(keptArmed ? armed.close() : armed.disarm()));
    feeder = Optional.empty();
    watchdog = Optional.empty();
  }

  private void logIfFailed(Outcome outcome) {
    if (outcome instanceof Outcome.Failed(String cause)) {
      context.log(Level.ERROR, cause);
    }
  }

  /**
   * The row for {@code ha status}; empty when no watchdog is needed.
   *
   * @param unarmedReason why the core does not accept the device for self-fencing
   */
  public Optional<StatusDocument.Helper> currentStatusRow(Optional<String> unarmedReason) {
    if (device.isEmpty()) {
      return Optional.empty();
    }
    Optional<String> defect = watchdog.flatMap(Watchdog::unreliableReason);
    if (defect.isPresent()) {
      return buildStatusRow(HelperStatus.NOT_ARMED, defect.get(), true);
    }
    if (feeder.isEmpty()) {
      return buildStatusRow(
          watchdog.isPresent() ? HelperStatus.ARMED : HelperStatus.NOT_USED,
          statusDetail,
          watchdog.isEmpty());
    }
    if (unarmedReason.isPresent()) {
      return buildStatusRow(HelperStatus.NOT_ARMED, unarmedReason.get(), true);
    }
    return context.now().hasReached(feedOverdueAt)
        ? buildStatusRow(
            HelperStatus.NOT_FED, "groups run here without the votes of a majority", true)
        : buildStatusRow(
            HelperStatus.ARMED, "self_fence, timeout %d s".formatted(timeoutSeconds), false);
  }

  private Optional<StatusDocument.Helper> buildStatusRow(
      HelperStatus state, String detail, boolean attention) {
    String name = "watchdog " + device;
    return Optional.of(
        attention
            ? StatusDocument.Helper.failed(Code.WATCHDOG_FAILED, name, state, detail)
            : StatusDocument.Helper.healthy(name, state, detail));
  }
}
