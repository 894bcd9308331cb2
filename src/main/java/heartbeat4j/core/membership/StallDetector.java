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
    /** How late the event loop was for its requested wake-up time. */
    public enum Lateness {
        /** Within the tolerance of peers and address leases. */
        PUNCTUAL,
        /** Input may be queued: process the backlog before declaring a peer dead. */
        STALLED,
        /** Silent for deadtime: peers have taken over, so release everything before rejoining. */
        PAST_DEADTIME
    }

    /**
     * A delay is a stall if it exceeds this fraction of the time after which peers take over or the
     * address lease expires. Three such delays in a row would use up that time.
     */
    private static final int PART = 3;

    private Moment expected = Moment.NEVER;
    private Moment lastBeat = Moment.NEVER;
    private Moment detectFrom;
    private Moment punctualSince;
    private Duration late = Duration.ZERO;
    private final LocalHealth health = new LocalHealth();

    public StallDetector(Moment now) {
        detectFrom = now;
        punctualSince = now;
    }

    /**
     * As {@link #observe(Moment, Policy)}, and defers failure detection while input is ignored.
     *
     * @param ignoringInput this node ignores all messages while it releases groups that peers have
     *     taken over
     */
    public Lateness observe(Moment now, Policy policy, boolean ignoringInput) {
        if (ignoringInput) {
            // After a shutdown request it would otherwise declare the ignored peers dead.
            Duration deadtime = health.extended(policy.timing().deadtime());
            detectFrom = Moment.later(detectFrom, now.plus(deadtime));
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
        detectFrom = Moment.later(detectFrom, now.plus(timing.keepalive()));
        // Before its first heartbeat a daemon is still starting.
        if (!lastBeat.equals(Moment.NEVER)) {
            health.late(now, late);
        }
        punctualSince = now;
        // Peers count from the last heartbeat, not from the missed wake-up time.
        Duration silence = lastBeat.equals(Moment.NEVER) ? late : now.since(lastBeat);
        return silence.compareTo(deadtime) >= 0 ? Lateness.PAST_DEADTIME : Lateness.STALLED;
    }

    /** The longest harmless delay. It ignores keepalive: at a high rate, some may be missed. */
    static Duration harmless(Policy policy, Duration deadtime) {
        OptionalInt lease = policy.lease().seconds(policy.timing());
        Duration limit =
                lease.isPresent()
                        ? Durations.shorter(deadtime, Duration.ofSeconds(lease.getAsInt()))
                        : deadtime;
        return Durations.part(limit, PART);
    }

    /** The length of the last stall. */
    public Duration late() {
        return late;
    }

    /** The reliability of this node's failure detection. */
    public LocalHealth health() {
        return health;
    }

    /** Records that a heartbeat was sent. */
    public void beatSent(Moment now) {
        lastBeat = now;
    }

    public void expect(Moment wakeAt) {
        expected = wakeAt;
    }

    /** The end of the last stall, or the start time if there was none. */
    public Moment punctualSince() {
        return punctualSince;
    }

    /** No peer is declared dead before this moment. */
    public Moment detectFrom() {
        return detectFrom;
    }
}
