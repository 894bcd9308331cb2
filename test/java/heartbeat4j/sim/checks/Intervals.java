package heartbeat4j.sim.checks;

import java.util.ArrayDeque;
import java.util.Deque;

/** The most recent time intervals during which a condition held. */
final class Intervals {
  private static final int KEPT_MAX = 32;
  private static final long OPEN = Long.MAX_VALUE;

  private record Interval(long from, long to) {}

  private final Deque<Interval> kept = new ArrayDeque<>();

  /** Opens an interval, unless one is open. */
  void begin(long now) {
    if (!isOpen()) {
      kept.addLast(new Interval(now, OPEN));
      if (kept.size() > KEPT_MAX) {
        kept.removeFirst();
      }
    }
  }

  /** Closes the open interval, if any. */
  void end(long now) {
    if (isOpen()) {
      kept.addLast(new Interval(kept.removeLast().from(), now));
    }
  }

  boolean isOpen() {
    return !kept.isEmpty() && kept.getLast().to() == OPEN;
  }

  /**
   * Whether an interval that reaches {@code from} or later was longer than {@code length}. An open
   * interval counts up to {@code now}.
   *
   * @param except these times do not count
   */
  boolean hasLasted(long length, long from, long now, Intervals except) {
    for (Interval it : kept) {
      long end = Math.min(it.to(), now);
      if (it.to() >= from && end - it.from() - except.nanosWithin(it.from(), end) > length) {
        return true;
      }
    }
    return false;
  }

  private long nanosWithin(long from, long to) {
    return kept.stream()
        .mapToLong(it -> Math.max(0, Math.min(it.to(), to) - Math.max(it.from(), from)))
        .sum();
  }

  /** Whether any interval overlaps the given period. */
  boolean overlaps(long from, long to) {
    return kept.stream().anyMatch(interval -> interval.from() <= to && interval.to() >= from);
  }
}
