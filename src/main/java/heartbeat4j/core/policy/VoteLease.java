package heartbeat4j.core.policy;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;

import java.time.Duration;

/**
 * How long a vote is valid. A voter keeps its vote for a silent node for {@code wait} after the
 * last heartbeat received from it. The owner relies on the vote for slightly less than half of that
 * time after sending the heartbeat, and uses the rest to stop its groups.
 */
public final class VoteLease {
    /** The minimum wait in keepalives; the owner's half must survive a few lost heartbeats. */
    private static final int BEATS = 8;

    /** Clocks of different machines run at different speeds. */
    private static final int DRIFT_PART = 32;

    private Duration wait;
    private Duration hold;
    private Duration holdBefore;
    private long changedAt;

    public VoteLease(Policy policy) {
        wait = waitOf(policy);
        hold = holdOf(wait);
        holdBefore = hold;
    }

    /** This node's vote timeout; also assumed for a peer that has not advertised its own. */
    public static Duration waitOf(Policy policy) {
        return counts(policy) ? waitOf(policy.timing()) : policy.timing().deadtime();
    }

    /** Whether a node must stop its groups when it loses the majority or the tie-breaker. */
    public static boolean counts(Policy policy) {
        return policy.majorityDecides() || policy.tiebreaker().configured();
    }

    /** The vote timeout where ownership depends on a majority or a tie-breaker. */
    static Duration waitOf(Timing timing) {
        return Durations.longer(timing.deadtime(), timing.keepalives(BEATS));
    }

    /** The part of the timeout that an owner may use; the rest covers stops and clock drift. */
    public static Duration holdOf(Duration wait) {
        Duration half = Durations.part(wait, 2);
        return half.minus(Durations.part(half, DRIFT_PART));
    }

    /** Applies a reload. Voters learn of a longer timeout only from subsequent heartbeats. */
    public void change(Policy policy, long nextBeat) {
        wait = waitOf(policy);
        holdBefore = Durations.shorter(holdBefore, hold);
        hold = holdOf(wait);
        changedAt = nextBeat;
    }

    public Duration length() {
        return wait;
    }

    /** Until when the owner may rely on a vote that acknowledges the given heartbeat. */
    public Moment reliedOnUntil(long beat, Moment sentAt) {
        boolean old = beat < changedAt && holdBefore.compareTo(hold) < 0;
        return sentAt.plus(old ? holdBefore : hold);
    }
}
