package heartbeat4j.daemon.health;

import heartbeat4j.config.model.HealthConfig.Window;
import heartbeat4j.linux.threads.Threads;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reports whether the failback window is open: at startup, when it opens or closes, and
 * periodically in case a report is lost.
 */
final class FailbackWindowTimer {
  /** The longest sleep, so that a change of the clock or time zone is noticed. */
  static final Duration SLEEP_MAX = Duration.ofSeconds(10);

  private final Supplier<LocalTime> clock;
  private final Consumer<Boolean> listener;
  private Optional<Window> window = Optional.empty();
  private Optional<Thread> thread = Optional.empty();

  /**
   * Creates a timer without a window.
   *
   * @param listener called on a thread that may block
   */
  FailbackWindowTimer(Supplier<LocalTime> clock, Consumer<Boolean> listener) {
    this.clock = clock;
    this.listener = listener;
  }

  /** Replaces the window; without one nothing is reported. */
  void configure(Optional<Window> changed) {
    if (!changed.equals(window)) {
      stop();
      window = changed;
      thread =
          changed
              .map(it -> Threads.restarting(() -> reportPeriodically(it)))
              .map(loop -> Threads.start("failback window", loop));
    }
  }

  private void reportPeriodically(Window failbackWindow) {
    try {
      while (true) {
        LocalTime now = clock.get();
        listener.accept(failbackWindow.contains(now));
        Thread.sleep(sleepTime(failbackWindow, now));
      }
    } catch (InterruptedException _) {
      // The window was replaced, or the daemon is stopping.
      Thread.currentThread().interrupt();
    }
  }

  /** The time until the window opens or closes, at most {@link #SLEEP_MAX}. */
  static Duration sleepTime(Window failbackWindow, LocalTime now) {
    LocalTime edge = failbackWindow.contains(now) ? failbackWindow.to() : failbackWindow.from();
    Duration left = Duration.between(now, edge);
    Duration ahead = left.isPositive() ? left : left.plusDays(1);
    return ahead.compareTo(SLEEP_MAX) < 0 ? ahead : SLEEP_MAX;
  }

  void stop() {
    thread.ifPresent(Thread::interrupt);
  }
}
