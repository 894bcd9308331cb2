package heartbeat4j.daemon.runtime;

import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.SdNotify;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports readiness, shutdown, start failures and event loop liveness to systemd, if systemd
 * started the daemon. systemd restarts a daemon that hangs.
 */
public final class SystemdNotifier {
  /** Notifications per watchdog interval, so that two may be late without a timeout. */
  private static final int PINGS_PER_INTERVAL = 3;

  /**
   * The shortest watchdog interval. It exceeds the delay that a healthy daemon can suffer while its
   * host is busy starting resources.
   */
  private static final Duration INTERVAL_MIN = Duration.ofSeconds(2);

  /** Time for the rest of a shutdown: status operations, handover and notify commands. */
  private static final Duration STOP_MARGIN = Duration.ofMinutes(5);

  /** Sends one sd_notify message. */
  @FunctionalInterface
  interface Sender {
    Outcome send(String message);
  }

  private final boolean present;
  private final Sender systemd;

  /** The unit's WatchdogSec; empty if systemd does not monitor this process. */
  private final Optional<Duration> unitInterval;

  private Duration interval;

  /** Until the event loop runs, the unit's interval applies. */
  private Duration deadtime;

  private Duration deviceTimeout = Duration.ZERO;
  private Moment nextPingAt = new Moment(Long.MIN_VALUE);
  private boolean failing;

  private SystemdNotifier(boolean present, Sender systemd, Optional<Duration> unitInterval) {
    this.present = present;
    this.systemd = systemd;
    this.unitInterval = unitInterval;
    this.interval = unitInterval.orElse(Duration.ZERO);
    this.deadtime = interval;
  }

  /** Reads systemd's settings from the environment of this process. */
  public static SystemdNotifier ofThisProcess() {
    String socket = System.getenv().getOrDefault("NOTIFY_SOCKET", "");
    long pid = ProcessHandle.current().pid();
    return of(System.getenv(), pid, new SdNotify(socket)::sendState);
  }

  /**
   * Reads systemd's settings from the given environment.
   *
   * @param pid of this process; a watchdog interval meant for another pid is ignored
   */
  static SystemdNotifier of(Map<String, String> environment, long pid, Sender systemd) {
    String watchdogPid = environment.getOrDefault("WATCHDOG_PID", "");
    boolean forThisProcess = watchdogPid.isEmpty() || watchdogPid.equals(Long.toString(pid));
    return new SystemdNotifier(
        !environment.getOrDefault("NOTIFY_SOCKET", "").isEmpty(),
        systemd,
        Optional.of(environment.getOrDefault("WATCHDOG_USEC", ""))
            .filter(micros -> forThisProcess && micros.matches("[1-9]\\d{0,14}"))
            .map(micros -> Duration.ofNanos(Long.parseLong(micros) * 1000)));
  }

  /** Whether systemd started this process and expects notifications. */
  public boolean isRunningUnderSystemd() {
    return present;
  }

  public Outcome notifyReady() {
    return systemd.send("READY=1");
  }

  /** From now on systemd waits for the exit and expects no watchdog notifications. */
  public void notifyStopping() {
    systemd.send("STOPPING=1");
  }

  /**
   * Asks systemd to wait for the scripts of a shutdown even beyond the unit's TimeoutStopSec, which
   * this never shortens. Only after {@link #notifyStopping}: it would delay the watchdog too.
   *
   * @param scripts how long they may take; zero leaves the unit's timeout as it is
   */
  public void extendStopTimeout(Duration scripts) {
    if (scripts.isPositive()) {
      systemd.send("EXTEND_TIMEOUT_USEC=" + scripts.plus(STOP_MARGIN).toMillis() * 1000);
    }
  }

  /** Shown by {@code systemctl status}. */
  public void notifyStartRefused(String reason) {
    systemd.send("STATUS=" + reason.replace('\n', ' '));
  }

  /**
   * Lowers systemd's watchdog interval to deadtime. A daemon that hangs for that long has lost its
   * groups to the peers, and the restarted daemon stops what still runs here.
   */
  public void limitWatchdogToDeadtime(Duration changedDeadtime) {
    if (!changedDeadtime.equals(deadtime)) {
      deadtime = changedDeadtime;
      applyWatchdogInterval();
    }
  }

  /**
   * An armed watchdog device must expire first, whatever the unit says: killing the daemon closes
   * the device, which restarts its timer.
   *
   * @param timeout of the device; zero when none is armed
   */
  public void setWatchdogDeviceTimeout(Duration timeout) {
    if (!timeout.equals(deviceTimeout)) {
      deviceTimeout = timeout;
      applyWatchdogInterval();
    }
  }

  private void applyWatchdogInterval() {
    if (unitInterval.isEmpty()) {
      return;
    }
    Duration wanted = deadtime.compareTo(INTERVAL_MIN) < 0 ? INTERVAL_MIN : deadtime;
    Duration allowed = wanted.compareTo(unitInterval.get()) < 0 ? wanted : unitInterval.get();
    // The last notification may already be a third of the interval old. An interval of three
    // device timeouts therefore still leaves two.
    allowed = Durations.longer(allowed, Durations.multiply(deviceTimeout, PINGS_PER_INTERVAL));
    if (!allowed.equals(interval)) {
      interval = allowed;
      nextPingAt = new Moment(Long.MIN_VALUE);
      systemd.send("WATCHDOG_USEC=" + interval.toNanos() / 1000);
    }
  }

  /**
   * Notifies systemd's watchdog. Only the event loop may call this, since the call proves that the
   * loop is running.
   *
   * @param errorHandler receives the error of the first in a series of failed notifications
   */
  public void pingWatchdog(Moment now, Consumer<String> errorHandler) {
    if (unitInterval.isEmpty() || !now.hasReached(nextPingAt)) {
      return;
    }
    if (systemd.send("WATCHDOG=1") instanceof Outcome.Failed(String reason)) {
      // The next iteration retries.
      if (!failing) {
        errorHandler.accept(reason);
      }
      failing = true;
    } else {
      failing = false;
      nextPingAt = now.plus(Durations.divide(interval, PINGS_PER_INTERVAL));
    }
  }
}
