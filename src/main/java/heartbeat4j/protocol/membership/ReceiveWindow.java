package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Tracks the sequence numbers received from one generation of a sender, to discard duplicates and
 * request retransmissions. As in Heartbeat 3, they start at 1 and increase by 1.
 */
public final class ReceiveWindow {
  /** The classification of a sequence number. */
  enum Verdict {
    /** The highest so far. */
    NEW,
    /** A missing one that has arrived late. */
    LATE,
    /** The highest once more: the usual case with several links. */
    DUPLICATE,
    /** Seen before, or older than what is tracked. */
    OLD
  }

  /** A larger gap is not requested, as the sender could not resend it all. As in Heartbeat. */
  static final int GAP_MAX = 250;

  /** At this limit the oldest missing number is given up. */
  static final int MISSING_MAX = 500;

  /**
   * A number is given up after this many requests and a timeout: this node may be rejecting its
   * packet.
   */
  static final int REQUESTS_MAX = 40;

  /** The longest time by which a reordered message is expected to trail. */
  private static final Duration REORDER_MAX = Duration.ofSeconds(1);

  private static final long NOTHING_YET = -1;

  private record Missing(Moment since, Moment requestAt, int requests) {
    Missing requestedAgain(Moment next) {
      return new Missing(since, next, requests + 1);
    }
  }

  private final TreeMap<Long, Missing> missing = new TreeMap<>();
  private final Jitter jitter;
  private long highest = NOTHING_YET;
  private long acknowledged;
  private boolean resynchronise = true;

  ReceiveWindow(Jitter jitter) {
    this.jitter = jitter;
  }

  /** Resets the window for a restarted sender, whose numbers begin at 1. */
  void beginGeneration() {
    missing.clear();
    highest = 0;
    acknowledged = 0;
    resynchronise = false;
  }

  /** Resets the window for the first contact with a sender that may have been up for long. */
  void onFirstContact() {
    missing.clear();
    highest = NOTHING_YET;
    acknowledged = 0;
    resynchronise = true;
  }

  /**
   * Stops requesting what a sender sent during a long silence. Recent gaps are kept: a reordered
   * message may still arrive, and be the only one that shows that the sender is back.
   */
  void forgetOldGaps(Moment now) {
    missing.values().removeIf(it -> now.hasReached(it.since().plus(REORDER_MAX)));
    resynchronise = true;
  }

  Verdict accept(Moment now, long sequence, Duration retransmitDelay) {
    if (sequence == highest) {
      return Verdict.DUPLICATE;
    }
    if (sequence < highest) {
      return missing.remove(sequence) != null ? Verdict.LATE : Verdict.OLD;
    }
    if (!resynchronise && sequence - highest - 1 <= GAP_MAX) {
      for (long lost = highest + 1; lost < sequence; lost++) {
        noteMissing(now, lost, retransmitDelay);
      }
    } else {
      missing.clear();
    }
    resynchronise = false;
    highest = sequence;
    return Verdict.NEW;
  }

  private void noteMissing(Moment now, long sequence, Duration retransmitDelay) {
    if (missing.size() == MISSING_MAX) {
      missing.pollFirstEntry();
    }
    Duration least = Duration.ofMillis(50);
    Duration first =
        jitter.between(
            least.compareTo(retransmitDelay) < 0 ? least : Duration.ZERO, retransmitDelay);
    missing.put(sequence, new Missing(now, now.plus(first), 0));
  }

  /** Gives up a number that the sender cannot retransmit. */
  public void stopRequesting(long sequence) {
    missing.remove(sequence);
  }

  /**
   * The numbers to request now, each at most once per delay.
   *
   * @param timeout the minimum time for which a number is requested: as long as the sender may
   *     receive nothing from this node without declaring it dead
   */
  List<Long> takeDueRequests(Moment now, Duration retransmitDelay, Duration timeout) {
    List<Long> due = new ArrayList<>();
    for (Map.Entry<Long, Missing> entry : missing.entrySet()) {
      if (now.hasReached(entry.getValue().requestAt())) {
        due.add(entry.getKey());
      }
    }
    for (long sequence : due) {
      Missing state = missing.get(sequence);
      if (state.requests() >= REQUESTS_MAX && now.hasReached(state.since().plus(timeout))) {
        missing.remove(sequence);
      } else {
        missing.put(sequence, state.requestedAgain(now.plus(retransmitDelay)));
      }
    }
    due.retainAll(missing.keySet());
    return due;
  }

  /**
   * The next cumulative acknowledgement, if any: all numbers up to it have arrived or were given
   * up. Later gaps do not delay it, because Heartbeat 3 retains unacknowledged messages and under
   * packet loss there is always some gap.
   */
  OptionalLong takeDueAcknowledgement() {
    long upTo = missing.isEmpty() ? highest : missing.firstKey() - 1;
    if (upTo <= acknowledged) {
      return OptionalLong.empty();
    }
    acknowledged = upTo;
    return OptionalLong.of(upTo);
  }

  Moment wakeAt() {
    Moment wake = Moment.NEVER;
    for (Missing state : missing.values()) {
      wake = Moment.earlier(wake, state.requestAt());
    }
    return wake;
  }

  public long highestSequence() {
    return highest;
  }

  /** Whether a message with a higher sequence number is known to be missing. */
  public boolean hasGapAfter(long sequence) {
    return missing.higherKey(sequence) != null;
  }

  boolean hasNoGaps() {
    return missing.isEmpty();
  }

  int missingCount() {
    return missing.size();
  }
}
