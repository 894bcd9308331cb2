package heartbeat4j.protocol.model;

import java.time.Duration;

/**
 * A point on the monotonic clock that also runs while the machine is suspended (CLOCK_BOOTTIME), in
 * nanoseconds. All decisions use it; wall-clock time is only displayed.
 */
public record Moment(long nanos) implements Comparable<Moment> {
  /** Later than any moment that occurs; means "no deadline". */
  public static final Moment NEVER = new Moment(Long.MAX_VALUE);

  /** Earlier than any moment that occurs. */
  public static final Moment LONG_AGO = new Moment(Long.MIN_VALUE / 2);

  public Moment plus(Duration duration) {
    return nanos == NEVER.nanos ? NEVER : new Moment(nanos + duration.toNanos());
  }

  public Moment minus(Duration duration) {
    return nanos == NEVER.nanos ? NEVER : new Moment(nanos - duration.toNanos());
  }

  public Duration since(Moment earlier) {
    return Duration.ofNanos(nanos - earlier.nanos);
  }

  /** True at the moment itself too: a deadline that is reached has passed. */
  public boolean hasReached(Moment deadline) {
    return nanos >= deadline.nanos;
  }

  public static Moment earlier(Moment one, Moment other) {
    return one.compareTo(other) <= 0 ? one : other;
  }

  public static Moment later(Moment one, Moment other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  @Override
  public int compareTo(Moment other) {
    return Long.compare(nanos, other.nanos);
  }
}
