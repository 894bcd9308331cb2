package heartbeat4j.protocol.safety.fencing;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;

/**
 * Distinguishes a late or refused feed of the watchdog from a lasting failure. A device such as a
 * BMC can block a call for any time, so at most one feed is pending, and none waits in a queue.
 */
final class FeedProgress {
  private Moment pendingSince = Moment.NEVER;

  /** The first of the failed feeds since the last successful one. */
  private Moment failingSince = Moment.NEVER;

  void continueFrom(FeedProgress previous) {
    pendingSince = previous.pendingSince;
    failingSince = previous.failingSince;
  }

  void onRequested(Moment now) {
    pendingSince = now;
  }

  void onFinished(Moment now, boolean succeeded) {
    pendingSince = Moment.NEVER;
    failingSince = succeeded ? Moment.NEVER : Moment.earlier(failingSince, now);
  }

  /** When the pending feed was requested; {@link Moment#NEVER} if there is none. */
  Moment pendingSince() {
    return pendingSince;
  }

  boolean isPending() {
    return !pendingSince.equals(Moment.NEVER);
  }

  boolean isFailing() {
    return !failingSince.equals(Moment.NEVER);
  }

  /** Whether the device is in the state that it reported last. */
  boolean isConfirmed() {
    return !isPending() && !isFailing();
  }

  /** Ignores a feed that the present step has requested, which cannot have ended yet. */
  boolean isUnconfirmedSinceBefore(Moment now) {
    return isFailing() || pendingSince.compareTo(now) < 0;
  }

  /** Half the timeout, because the timer may still be running and the groups need time to stop. */
  boolean hasFailedTooLong(Moment now, Duration timeout) {
    return now.hasReached(failingSince.plus(Durations.divide(timeout, 2)));
  }

  /**
   * When the pending feed counts as a lasting failure. Until then it may succeed in time, and a
   * node that is still up afterwards has evidently lost its timer.
   */
  Moment overdueAt(Duration timeout) {
    return pendingSince.plus(timeout);
  }
}
