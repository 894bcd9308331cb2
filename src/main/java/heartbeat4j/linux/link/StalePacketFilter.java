package heartbeat4j.linux.link;

import java.time.Duration;

/**
 * Recognises one sender's packets that were held up on a serial line, by flow control or in a
 * terminal server. They would make a dead node appear alive.
 *
 * <p>A packet's offset is its monotonic arrival time minus its timestamp. The smallest offset is
 * that of an undelayed packet, so the nodes' clocks need not agree. A larger offset that stays
 * constant is a changed clock, since a backlog arrives faster than it was written.
 */
public final class StalePacketFilter {
  /** Timestamps are whole seconds. */
  private static final long RESOLUTION_MILLIS = 1000;

  /** The smallest offset may grow by one part in this many, for clock drift. */
  private static final int DRIFT_PARTS = 1000;

  /** In a running generation, a larger offset must be constant for this many tolerances. */
  private static final int STEADY_TOLERANCES = 10;

  /**
   * The signed header fields of a packet.
   *
   * @param sequence 0 for an unnumbered message
   */
  public record Stamp(long generation, long sequence, long sentSeconds, boolean heartbeat) {}

  private record Offset(long millis, long sinceMillis) {}

  private Offset smallest;
  private Offset steady;
  private Stamp newest = new Stamp(0, 0, 0, false);
  private long acceptedHeartbeat;

  /** Assumes at first that the sender's clock agrees with this host's wall clock. */
  public StalePacketFilter(long nowMillis, long wallMillis) {
    smallest = new Offset(nowMillis - wallMillis, nowMillis);
    steady = smallest;
  }

  /** Returns whether the packet may be delivered. */
  public boolean accept(long nowMillis, Stamp stamp, Duration delayMax) {
    long tolerance = delayMax.toMillis() + RESOLUTION_MILLIS;
    Offset offset = new Offset(nowMillis - stamp.sentSeconds() * 1000, nowMillis);
    boolean restarted = stamp.generation() != newest.generation();
    if (restarted) {
      acceptedHeartbeat = 0;
    }
    if (restarted || stamp.sequence() > newest.sequence()) {
      updateClockOffset(stamp, offset, tolerance);
    }
    // A retransmission keeps its old timestamp. If a newer heartbeat has been accepted, it is
    // delivered anyway, because it does not count as a sign of life.
    if (stamp.sequence() > 0 && stamp.sequence() < acceptedHeartbeat) {
      return true;
    }
    boolean fresh = delayMillis(offset) <= tolerance;
    if (fresh && stamp.heartbeat()) {
      acceptedHeartbeat = stamp.sequence();
    }
    return fresh;
  }

  private void updateClockOffset(Stamp stamp, Offset offset, long tolerance) {
    if (delayMillis(steady) <= tolerance
        || Math.abs(offset.millis() - steady.millis()) > tolerance) {
      steady = offset;
    }
    long proofMillis = acceptedHeartbeat == 0 ? tolerance : STEADY_TOLERANCES * tolerance;
    boolean setBack = stamp.sentSeconds() < newest.sentSeconds();
    if (setBack
        || delayMillis(offset) < 0
        || offset.sinceMillis() - steady.sinceMillis() >= proofMillis) {
      smallest = offset;
      steady = offset;
    }
    newest = stamp;
  }

  private long delayMillis(Offset offset) {
    long drift = (offset.sinceMillis() - smallest.sinceMillis()) / DRIFT_PARTS;
    return offset.millis() - smallest.millis() - drift;
  }
}
