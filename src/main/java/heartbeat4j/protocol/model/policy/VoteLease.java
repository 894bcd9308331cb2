package heartbeat4j.protocol.model.policy;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;

/**
 * How long a vote is valid. A voter keeps its vote for a silent node for {@code timeout} after the
 * last heartbeat received from it. The owner relies on the vote for slightly less than half of that
 * time after sending the heartbeat, and uses the rest to stop its groups.
 */
public final class VoteLease {
  /** The minimum wait in keepalives; the owner's half must survive a few lost heartbeats. */
  private static final int KEEPALIVES_MIN = 8;

  /**
   * The owner's half is shortened by this fraction, because the clocks of different machines run at
   * different speeds.
   */
  private static final int DRIFT_DIVISOR = 32;

  private Duration timeout;
  private Duration holdTime;
  private Duration previousHoldTime;
  private long changedAtSequence;

  public VoteLease(Policy policy) {
    timeout = timeoutOf(policy);
    holdTime = holdTimeOf(timeout);
    previousHoldTime = holdTime;
  }

  /** This node's vote timeout; also assumed for a peer that has not advertised its own. */
  public static Duration timeoutOf(Policy policy) {
    return isEnforced(policy) ? timeoutOf(policy.timing()) : policy.timing().deadtime();
  }

  /** Whether a node must stop its groups when it loses the majority or the tie-breaker. */
  public static boolean isEnforced(Policy policy) {
    return policy.requiresMajority() || policy.tiebreaker().isConfigured();
  }

  /** The vote timeout where ownership depends on a majority or a tie-breaker. */
  static Duration timeoutOf(Timing timing) {
    return Durations.longer(timing.deadtime(), timing.keepaliveIntervals(KEEPALIVES_MIN));
  }

  /** The longest keepalive with which the vote timeout equals deadtime. */
  public static Duration longestKeepaliveFor(Duration deadtime) {
    return Durations.divide(deadtime, KEEPALIVES_MIN);
  }

  /** The part of the timeout that an owner may use; the rest covers stops and clock drift. */
  public static Duration holdTimeOf(Duration timeout) {
    Duration half = Durations.divide(timeout, 2);
    return half.minus(Durations.divide(half, DRIFT_DIVISOR));
  }

  /** Applies a reload. Voters learn of a longer timeout only from subsequent heartbeats. */
  public void reconfigure(Policy policy, long nextSequence) {
    timeout = timeoutOf(policy);
    previousHoldTime = Durations.shorter(previousHoldTime, holdTime);
    holdTime = holdTimeOf(timeout);
    changedAtSequence = nextSequence;
  }

  public Duration timeout() {
    return timeout;
  }

  /** Until when the owner may rely on a vote that acknowledges the given heartbeat. */
  public Moment validForOwnerUntil(long sequence, Moment sentAt) {
    boolean old = sequence < changedAtSequence && previousHoldTime.compareTo(holdTime) < 0;
    return sentAt.plus(old ? previousHoldTime : holdTime);
  }
}
