package heartbeat4j.sim.database;

import heartbeat4j.protocol.replication.model.LogPosition;
import java.util.Optional;

/**
 * A record of a write-ahead log, which also stands for the log that ends with it. Records are
 * compared by identity: two at the same position may be different commits.
 */
final class WalRecord {
  private static final long FIRST_END = 0x1000;

  private final Timeline timeline;
  private final long end;
  private final int depth;

  /** The first record is its own predecessor. */
  private final WalRecord previous;

  /**
   * An earlier record, chosen as in a skew-binary list, so that a search takes logarithmic time.
   */
  private final WalRecord jump;

  /** Begins the log of a new database. */
  WalRecord() {
    timeline = Timeline.FIRST;
    end = FIRST_END;
    depth = 0;
    previous = this;
    jump = this;
  }

  private WalRecord(WalRecord previous, Timeline timeline, long bytes) {
    this.timeline = timeline;
    this.end = previous.end + bytes;
    this.depth = previous.depth + 1;
    this.previous = previous;
    WalRecord far = previous.jump;
    this.jump = previous.depth - far.depth == far.depth - far.jump.depth ? far.jump : previous;
  }

  WalRecord append(long bytes) {
    return new WalRecord(this, timeline, bytes);
  }

  WalRecord beginTimeline(long number) {
    return new WalRecord(this, new Timeline(number, end, Optional.of(timeline)), 40);
  }

  Timeline timeline() {
    return timeline;
  }

  long end() {
    return end;
  }

  LogPosition position() {
    return new LogPosition(timeline.number(), end);
  }

  /** The last record of this log that is complete at the offset, or else the first one. */
  WalRecord upTo(long offset) {
    WalRecord found = this;
    while (found.end > offset && found.depth > 0) {
      found = found.jump.end > offset ? found.jump : found.previous;
    }
    return found;
  }

  boolean includes(WalRecord other) {
    return upTo(other.end).equals(other);
  }

  /** The last record that is in both logs; empty if they belong to different databases. */
  Optional<WalRecord> lastSharedWith(WalRecord other) {
    WalRecord found = upTo(other.end);
    while (!other.includes(found) && found.depth > 0) {
      found = found.previous;
    }
    return Optional.of(found).filter(other::includes);
  }

  @Override
  public String toString() {
    return position().toString();
  }
}
