package heartbeat4j.protocol.model;

import java.time.Duration;

/**
 * Duration comparisons, and arithmetic that avoids the BigDecimal use of {@link Duration}:
 * initialising that class takes tens of milliseconds.
 */
public final class Durations {
  /** Up to this many seconds fit into a long as nanoseconds, which saves two divisions. */
  private static final long SECONDS_IN_NANOS_MAX = Long.MAX_VALUE / 1_000_000_000 - 1;

  private Durations() {}

  public static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  public static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) <= 0 ? one : other;
  }

  public static Duration multiply(Duration one, long factor) {
    return Duration.ofSeconds(
        Math.multiplyExact(one.toSeconds(), factor), Math.multiplyExact(factor, one.toNanosPart()));
  }

  public static Duration divide(Duration whole, long divisor) {
    if (Math.abs(whole.toSeconds()) <= SECONDS_IN_NANOS_MAX) {
      return Duration.ofNanos(whole.toNanos() / divisor);
    }
    Duration rest = Duration.ofSeconds(whole.toSeconds() % divisor, whole.toNanosPart());
    return Duration.ofSeconds(whole.toSeconds() / divisor, rest.toNanos() / divisor);
  }
}
