package heartbeat4j.protocol.replication.model;

import static heartbeat4j.protocol.model.Invariants.check;

/**
 * A position in a database's write-ahead log. Each promotion begins a higher timeline, so positions
 * are ordered by their timeline first.
 *
 * @param offset in bytes; PostgreSQL calls it the LSN
 */
public record LogPosition(long timeline, long offset) implements Comparable<LogPosition> {
  /** Before every position; also stands for one that is unknown. */
  public static final LogPosition NONE = new LogPosition(0, 0);

  public LogPosition {
    check(timeline >= 0 && offset >= 0, "timeline %d, offset %d", timeline, offset);
  }

  public boolean hasReached(LogPosition other) {
    return compareTo(other) >= 0;
  }

  public static LogPosition later(LogPosition one, LogPosition other) {
    return one.hasReached(other) ? one : other;
  }

  @Override
  public int compareTo(LogPosition other) {
    return timeline == other.timeline
        ? Long.compare(offset, other.offset)
        : Long.compare(timeline, other.timeline);
  }

  @Override
  public String toString() {
    return "%X/%X on timeline %d".formatted(offset >>> 32, offset & 0xFFFF_FFFFL, timeline);
  }
}
