package heartbeat4j.core.voting;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;
import heartbeat4j.core.policy.VoteLease;

import java.time.Duration;

/**
 * Schedules extra heartbeats when quorum is about to expire. A renewal is a round trip, and only
 * about four regular heartbeats fit into a vote's term: too few on a link that loses packets.
 */
public final class VoteRenewal {

    /** Attempts in the last part of the term; when all go unanswered, quorum is lost. */
    private static final int ATTEMPTS = 16;

    private static final Duration INTERVAL_MIN = Duration.ofMillis(2);

    private Moment expiry = Moment.NEVER;
    private Duration window = Duration.ZERO;
    private long answeredBy;

    /** Sets when this node loses its right to own groups unless a heartbeat is acknowledged. */
    void expiresAt(Moment moment, Duration voteTimeout) {
        expiry = moment;
        // Without loss an acknowledgement is at most two keepalives old: 52 % of the shortest term.
        window = Durations.part(Durations.times(VoteLease.holdOf(voteTimeout), 2), 5);
    }

    /** Records that a peer waits for the heartbeat with this sequence number. */
    public void answerWith(long nextBeat) {
        answeredBy = nextBeat;
    }

    /** Whether heartbeats ask for an immediate answer. */
    boolean retrying(Moment now) {
        return !expiry.equals(Moment.NEVER)
                && !now.reached(expiry)
                && now.plus(window).reached(expiry);
    }

    /**
     * When the next extra heartbeat is due, if any.
     *
     * @param lastBeat when the last heartbeat was sent
     * @param lastNumber its sequence number
     */
    public Moment dueAt(Moment now, Moment lastBeat, long lastNumber) {
        Moment earliest =
                lastBeat.plus(Durations.longer(INTERVAL_MIN, Durations.part(window, ATTEMPTS)));
        if (lastNumber < answeredBy) {
            return earliest;
        }
        return expiry.equals(Moment.NEVER) || now.reached(expiry)
                ? Moment.NEVER
                : Moment.later(earliest, new Moment(expiry.nanos() - window.toNanos()));
    }
}
