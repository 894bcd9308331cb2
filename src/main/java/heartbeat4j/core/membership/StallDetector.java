package heartbeat4j.core.membership;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.Timing;

import java.time.Duration;
import java.util.OptionalInt;

/**
 * Detects stalls of this node, so that one is never mistaken for a peer's death, and after a long
 * one the peers are assumed to have taken over.
 */
public final class StallDetector {
    /** How late this node was for the moment it wanted to be woken at. */
    public enum Lateness {
        /** No later than others and the kernel forgive. */
        PUNCTUAL,
        /** So late that it may have missed something: hear the backlog before judging others. */
        STALLED,
        /** Silent for deadtime: others have taken over, release first and ask afterwards. */
        AWAY
    }

    /**
     * A delay counts from such a part of the time on after which others take over, or the kernel
     * takes the addresses away. Two more of them in a row, and it is over.
     */
    private static final int PART = 3;

    private Moment expected = Moment.NEVER;
    private Moment lastBeat = Moment.NEVER;
    private Moment judgeFrom;
    private Moment punctualSince;
    private Duration late = Duration.ZERO;
    private final LocalHealth health = new LocalHealth();

    public StallDetector(Moment now) {
        judgeFrom = now;
        punctualSince = now;
    }

    /**
     * As below.
     *
     * @param deaf this node listens to nobody, because it gives up what others have taken over
     */
    public Lateness observe(Moment now, Policy policy, boolean deaf) {
        if (deaf) {
            // Told to leave in order, it would judge others by what it did not hear.
            Duration deadtime = health.widened(policy.timing().deadtime());
            judgeFrom = Moment.later(judgeFrom, now.plus(deadtime));
        }
        return observe(now, policy);
    }

    /** Called first in each step; {@code expect} was called last in the step before. */
    public Lateness observe(Moment now, Policy policy) {
        if (expected.equals(Moment.NEVER) || !now.reached(expected)) {
            return Lateness.PUNCTUAL;
        }
        Duration delay = now.since(expected);
        expected = Moment.NEVER;
        Duration deadtime = health.deadtime(policy.timing().deadtime());
        if (delay.compareTo(harmless(policy, deadtime)) <= 0) {
            return Lateness.PUNCTUAL;
        }
        late = delay;
        Timing timing = policy.timing();
        judgeFrom = Moment.later(judgeFrom, now.plus(timing.keepalive()));
        // Before its first heartbeat a daemon is still starting.
        if (!lastBeat.equals(Moment.NEVER)) {
            health.late(now, late);
        }
        punctualSince = now;
        // The others count from what they heard last, not from what we wanted to say next.
        Duration silence = lastBeat.equals(Moment.NEVER) ? late : now.since(lastBeat);
        return silence.compareTo(deadtime) >= 0 ? Lateness.AWAY : Lateness.STALLED;
    }

    /** Keepalive has no say in it: who sends a hundred heartbeats a second can miss some. */
    static Duration harmless(Policy policy, Duration deadtime) {
        OptionalInt lease = policy.lease().seconds(policy.timing());
        Duration limit =
                lease.isPresent()
                        ? Durations.shorter(deadtime, Duration.ofSeconds(lease.getAsInt()))
                        : deadtime;
        return Durations.part(limit, PART);
    }

    /** By how much it was late when that counted last. */
    public Duration late() {
        return late;
    }

    /** How far its judgement of others can be trusted. */
    public LocalHealth health() {
        return health;
    }

    /** The others hear a heartbeat of ours. */
    public void beatSent(Moment now) {
        lastBeat = now;
    }

    public void expect(Moment wakeAt) {
        expected = wakeAt;
    }

    /** Since then it has never been so late that it counts. */
    public Moment punctualSince() {
        return punctualSince;
    }

    /** Before this moment the silence of others proves nothing. */
    public Moment judgeFrom() {
        return judgeFrom;
    }
}
