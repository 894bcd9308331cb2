package heartbeat4j.protocol.model.policy;

import heartbeat4j.protocol.model.Durations;
import java.time.Duration;

/**
 * The times of {@code self_fence watchdog}, counted from the last heartbeat of an owner that a
 * majority has answered with its votes.
 *
 * @param feedWindow how long the owner may still feed its watchdog
 * @param timeoutSeconds of the device
 */
public record WatchdogTiming(Duration feedWindow, int timeoutSeconds) {
  /** With less, an ordinary scheduling delay could reset the machine. */
  private static final int TIMEOUT_SECONDS_MIN = 2;

  /** Device timers are coarse, and the reset itself takes time. */
  private static final Duration RESET_LATENCY = Duration.ofSeconds(1);

  /** The clocks of the device and of the voters may differ by a sixteenth. */
  private static final int DRIFT_DIVISOR = 16;

  public static WatchdogTiming of(Timing timing) {
    Duration wait = VoteLease.timeoutOf(timing);
    int seconds = Math.toIntExact(wait.plusSeconds(1).minusNanos(1).toSeconds());
    return new WatchdogTiming(Durations.divide(wait, 2), Math.max(seconds, TIMEOUT_SECONDS_MIN));
  }

  /** Returns a copy with at least the given timeout. */
  public WatchdogTiming withTimeoutAtLeast(int seconds) {
    return new WatchdogTiming(feedWindow, Math.max(seconds, timeoutSeconds));
  }

  /**
   * After this time the owner has stopped its resources or has been reset. The timeout counts
   * twice: Linux feeds the device once more when a hung daemon is killed.
   */
  public Duration takeoverWait() {
    Duration reset = feedWindow.plusSeconds(2L * timeoutSeconds);
    Duration wait = reset.plus(Durations.divide(reset, DRIFT_DIVISOR)).plus(RESET_LATENCY);
    // Heartbeats carry whole milliseconds.
    return Duration.ofMillis(wait.toMillis());
  }
}
