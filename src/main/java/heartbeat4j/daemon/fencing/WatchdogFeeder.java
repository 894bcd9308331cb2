package heartbeat4j.daemon.fencing;

import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.Watchdog;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Performs {@link Action.FeedWatchdog}: opens the device, sets its timeout and writes to it, as far
 * as needed. Each of these system calls restarts the timer, so the deadline is checked around each.
 */
final class WatchdogFeeder {
  private final Supplier<Moment> clock;
  private Optional<Watchdog> watchdog;
  private int requestedSeconds;
  private int actualSeconds;
  private boolean pipe;

  /** Continues with a device that is already open, if there is one. */
  WatchdogFeeder(Supplier<Moment> clock, Optional<Watchdog> openWatchdog) {
    this.clock = clock;
    this.watchdog = openWatchdog;
  }

  Optional<Watchdog> watchdog() {
    return watchdog;
  }

  /** Returns empty when the deadline has passed. */
  Optional<Event.WatchdogReport> feed(String device, Action.FeedWatchdog feed) {
    if (clock.get().hasReached(feed.deadline())) {
      return Optional.empty();
    }
    Optional<Event.WatchdogReport> report = Optional.empty();
    while (report.isEmpty()) {
      report = performNextSystemCall(device, feed.timeoutSeconds());
      if (clock.get().hasReached(feed.deadline())) {
        // The call may have been late and used up the one extra timeout that peers allow
        // for. Closing now keeps a later kill of the daemon from adding another.
        closeDevice();
        break;
      }
    }
    return report;
  }

  /** Returns empty when another call has to follow. */
  private Optional<Event.WatchdogReport> performNextSystemCall(String device, int seconds) {
    if (watchdog.isEmpty()) {
      return openDevice(device);
    }
    if (requestedSeconds != seconds) {
      return setTimeout(watchdog.get(), seconds);
    }
    if (watchdog.get().feed() instanceof Outcome.Failed(String reason)) {
      closeDevice();
      return failureReport(reason);
    }
    Optional<String> defect = watchdog.get().unreliableReason();
    if (defect.isPresent()) {
      return failureReport(defect.get());
    }
    return Optional.of(new Event.WatchdogFed(seconds, actualSeconds, pipe));
  }

  private Optional<Event.WatchdogReport> openDevice(String device) {
    return switch (Watchdog.open(device)) {
      case Watchdog.Opened.Armed(Watchdog opened) -> {
        watchdog = Optional.of(opened);
        yield Optional.empty();
      }
      case Watchdog.Opened.Failed(String reason) ->
          failureReport("cannot open %s: %s".formatted(device, reason));
    };
  }

  private Optional<Event.WatchdogReport> setTimeout(Watchdog openWatchdog, int seconds) {
    return switch (openWatchdog.setTimeout(seconds)) {
      case Watchdog.Limit.Set(int actual) -> {
        requestedSeconds = seconds;
        actualSeconds = actual;
        pipe = openWatchdog.isPipe();
        yield Optional.empty();
      }
      case Watchdog.Limit.Unchanged(String reason) -> {
        // Its timer may be running all the same.
        if (openWatchdog.feed() instanceof Outcome.Failed) {
          closeDevice();
        }
        yield failureReport(reason);
      }
    };
  }

  private static Optional<Event.WatchdogReport> failureReport(String reason) {
    return Optional.of(new Event.WatchdogFailed(reason));
  }

  private void closeDevice() {
    watchdog.ifPresent(Watchdog::close);
    watchdog = Optional.empty();
    requestedSeconds = 0;
  }
}
