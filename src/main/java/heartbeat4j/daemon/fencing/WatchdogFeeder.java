package heartbeat4j.daemon.fencing;

import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.Watchdog;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.step.Action;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes all system calls of the watchdog device: opens it, sets its timeout and writes to it, as
 * far as needed. Each of these calls restarts the timer, so the deadline is checked around each.
 * Any of them may block, so this class is used on the watchdog's thread only.
 */
final class WatchdogFeeder {
  /** After that many failures the device stays armed, and resets the host. */
  private static final int DISARM_ATTEMPTS_MAX = 8;

  private static final Duration DISARM_RETRY_INTERVAL = Duration.ofMillis(250);

  /** The result of a feed. */
  sealed interface Result {}

  /**
   * The timer has been restarted.
   *
   * @param bmc the device is the timer of a BMC
   */
  record Fed(int requestedSeconds, int actualSeconds, boolean pipe, boolean bmc)
      implements Result {}

  /** The device may not reset the host in time. */
  record Failed(Cause cause, String reason) implements Result {}

  enum Cause {
    /** The device could not be opened. */
    OPEN,
    /** The device could not be written, and has been closed. */
    WRITE,
    /** The device was fed, but its timeout is unknown. */
    TIMEOUT,
    /** The device was fed, but is unsuitable. */
    DEFECT,
    /** The deadline passed before the device was fed. */
    DEADLINE
  }

  private final Supplier<Moment> clock;
  private final Function<String, Watchdog.Opened> opener;
  private Optional<Watchdog> watchdog = Optional.empty();

  /** The device that was opened last; its timer keeps running while it is closed. */
  private Optional<String> armedDevice = Optional.empty();

  /** The request that the device has accepted; 0 if the timeout must be set again. */
  private int acceptedSeconds;

  private Watchdog.Limit limit = new Watchdog.Limit.Unchanged("");

  WatchdogFeeder(Supplier<Moment> clock, Function<String, Watchdog.Opened> opener) {
    this.clock = clock;
    this.opener = opener;
  }

  Result feed(String device, Action.FeedWatchdog feed) {
    if (isLate(feed)) {
      return lateResult(device);
    }
    Result result = makeCalls(device, feed);
    // A late call may have used up the one extra timeout that peers allow for. Closing now
    // keeps a later kill of the daemon from adding another. After a failed write, the driver
    // may have been reloaded.
    if (isLate(feed) || (result instanceof Failed(Cause cause, _) && cause == Cause.WRITE)) {
      close();
    }
    return result;
  }

  private Result makeCalls(String device, Action.FeedWatchdog feed) {
    if (watchdog.isEmpty()
        && callWithRetry(feed, () -> open(device)) instanceof Outcome.Failed(String reason)) {
      return new Failed(Cause.OPEN, reason);
    }
    Watchdog opened = watchdog.orElseThrow();
    if (acceptedSeconds != feed.timeoutSeconds() && !isLate(feed)) {
      callWithRetry(feed, () -> setTimeout(opened, feed.timeoutSeconds()));
    }
    if (isLate(feed)) {
      return lateResult(device);
    }
    if (callWithRetry(feed, opened::feed) instanceof Outcome.Failed(String reason)) {
      return new Failed(Cause.WRITE, reason);
    }
    Optional<String> defect = opened.unreliableReason();
    if (defect.isPresent()) {
      return new Failed(Cause.DEFECT, defect.get());
    }
    return switch (limit) {
      case Watchdog.Limit.Set(int seconds) -> fedResult(opened, feed, seconds);
      case Watchdog.Limit.Kept(int seconds) -> fedResult(opened, feed, seconds);
      case Watchdog.Limit.Unchanged(String reason) -> new Failed(Cause.TIMEOUT, reason);
    };
  }

  /** Repeats a refused call at once, because a short timeout may not last until the next feed. */
  private Outcome callWithRetry(Action.FeedWatchdog feed, Supplier<Outcome> call) {
    Outcome outcome = call.get();
    return outcome instanceof Outcome.Failed && !isLate(feed) ? call.get() : outcome;
  }

  private boolean isLate(Action.FeedWatchdog feed) {
    return clock.get().hasReached(feed.deadline());
  }

  private Outcome open(String device) {
    return switch (opener.apply(device)) {
      case Watchdog.Opened.Armed(Watchdog opened) -> {
        watchdog = Optional.of(opened);
        armedDevice = Optional.of(device);
        yield new Outcome.Done();
      }
      case Watchdog.Opened.Failed(String reason) -> new Outcome.Failed(reason);
    };
  }

  private Outcome setTimeout(Watchdog opened, int seconds) {
    limit = opened.setTimeout(seconds);
    boolean accepted = limit instanceof Watchdog.Limit.Set;
    acceptedSeconds = accepted ? seconds : 0;
    return accepted ? new Outcome.Done() : new Outcome.Failed("the timeout was refused");
  }

  private static Result fedResult(Watchdog opened, Action.FeedWatchdog feed, int actualSeconds) {
    return new Fed(feed.timeoutSeconds(), actualSeconds, opened.isPipe(), opened.isBmc());
  }

  private static Result lateResult(String device) {
    return new Failed(Cause.DEADLINE, device + " was not fed in time");
  }

  /** Stops the timer and closes the device, which is opened again for that if necessary. */
  Outcome disarm() throws InterruptedException {
    if (armedDevice.isEmpty()) {
      return new Outcome.Done();
    }
    Outcome outcome = tryDisarm(armedDevice.get());
    for (int i = 1; i < DISARM_ATTEMPTS_MAX && outcome instanceof Outcome.Failed; i++) {
      Thread.sleep(DISARM_RETRY_INTERVAL);
      outcome = tryDisarm(armedDevice.get());
    }
    Outcome closed = close();
    return outcome instanceof Outcome.Failed ? outcome : closed;
  }

  private Outcome tryDisarm(String device) {
    if (watchdog.isEmpty() && open(device) instanceof Outcome.Failed(String reason)) {
      return new Outcome.Failed("cannot open %s to disarm it: %s".formatted(device, reason));
    }
    return watchdog.orElseThrow().disarmOnClose();
  }

  /** Closes the device, whose timer keeps running. */
  Outcome close() {
    Outcome outcome = watchdog.map(Watchdog::close).orElseGet(Outcome.Done::new);
    watchdog = Optional.empty();
    acceptedSeconds = 0;
    return outcome;
  }
}
