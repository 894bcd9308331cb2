package heartbeat4j.core.policy;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;

import java.time.Duration;

/**
 * How long a vote is valid. A voter keeps its vote for a silent node for {@code wait} after the
 * last heartbeat it has heard of it; the node itself relies on the vote for a little less than half
 * of that after it has sent that heartbeat, and stops its groups in the rest.
 */
public final class VoteLease {
    /** A vote has to outlive a few lost heartbeats: half of so many keepalives. */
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

    /** The wait of this node, and of another one as long as that has not told its own. */
    public static Duration waitOf(Policy policy) {
        return counts(policy) ? waitOf(policy.timing()) : policy.timing().deadtime();
    }

    /** A node has to be heard, by a majority or a tie-breaker, or it stops its groups. */
    public static boolean counts(Policy policy) {
        return policy.majorityDecides() || policy.tiebreaker().configured();
    }

    /** Where a node relies on being heard, by votes or by a tie-breaker. */
    static Duration waitOf(Timing timing) {
        return Durations.longer(timing.deadtime(), timing.keepalives(BEATS));
    }

    /** So much of a wait a node may go on; the rest is for its stop scripts and for its clock. */
    public static Duration holdOf(Duration wait) {
        Duration half = Durations.part(wait, 2);
        return half.minus(Durations.part(half, DRIFT_PART));
    }

    /** Voters know a longer wait only from the heartbeats that tell it. */
    public void change(Policy policy, long nextBeat) {
        wait = waitOf(policy);
        holdBefore = Durations.shorter(holdBefore, hold);
        hold = holdOf(wait);
        changedAt = nextBeat;
    }

    public Duration length() {
        return wait;
    }

    /** Until when a vote can be relied on whose voter has heard that heartbeat of ours. */
    public Moment reliedOnUntil(long beat, Moment sentAt) {
        boolean old = beat < changedAt && holdBefore.compareTo(hold) < 0;
        return sentAt.plus(old ? holdBefore : hold);
    }
}
