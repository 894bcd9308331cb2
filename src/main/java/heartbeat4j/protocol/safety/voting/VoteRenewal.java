package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.VoteLease;
import java.time.Duration;

/**
 * Schedules extra heartbeats when quorum is about to expire. A renewal is a round trip, and only
 * about four regular heartbeats fit into a vote's term: too few on a link that loses packets.
 */
public final class VoteRenewal {

  /**
   * The number of attempts shortly before the votes expire; when all go unanswered, quorum is lost.
   */
  private static final int ATTEMPTS = 16;

  private static final Duration INTERVAL_MIN = Duration.ofMillis(2);

  private Moment expiry = Moment.NEVER;
  private Duration retryWindow = Duration.ZERO;
  private long answerSequence;

  /** Sets when this node loses its right to own groups unless a heartbeat is acknowledged. */
  void setExpiry(Moment moment, Duration voteTimeout) {
    expiry = moment;
    // Without loss an acknowledgement is at most two keepalives old: 52 % of the shortest term.
    retryWindow = Durations.divide(Durations.multiply(VoteLease.holdTimeOf(voteTimeout), 2), 5);
  }

  /** Records that a peer waits for the heartbeat with this sequence number. */
  public void scheduleReplyHeartbeat(long sequence) {
    answerSequence = sequence;
  }

  /** Whether heartbeats ask for an immediate answer. */
  boolean isInRetryWindow(Moment now) {
    return !expiry.equals(Moment.NEVER)
        && !now.hasReached(expiry)
        && now.plus(retryWindow).hasReached(expiry);
  }

  /**
   * When the next extra heartbeat is due, if any.
   *
   * @param lastSentAt when the last heartbeat was sent
   * @param lastSequence its sequence number
   */
  public Moment extraHeartbeatDueAt(Moment now, Moment lastSentAt, long lastSequence) {
    Moment earliest =
        lastSentAt.plus(Durations.longer(INTERVAL_MIN, Durations.divide(retryWindow, ATTEMPTS)));
    if (lastSequence < answerSequence) {
      return earliest;
    }
    return expiry.equals(Moment.NEVER) || now.hasReached(expiry)
        ? Moment.NEVER
        : Moment.later(earliest, expiry.minus(retryWindow));
  }
}
