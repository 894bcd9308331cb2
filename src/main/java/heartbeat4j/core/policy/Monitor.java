package heartbeat4j.core.policy;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;

import java.time.Duration;
import java.util.Optional;

/**
 * A periodic {@code status} check of running resources.
 *
 * @param resource the monitored resource; absent: all resources of the group, left to right
 * @param interval from the end of one status call to the start of the next
 * @param timeout of each script run; one that takes longer is killed and counts as failed
 * @param fall consecutive failures after which the resource counts as failed
 * @param rise consecutive successes after which this node is healthy for the group again
 * @param restarts how often the resource is restarted in place before the group is handed over
 * @param grace failures do not count for this long after a start of the resource, or until its
 *     first successful check; zero: they always count
 */
public record Monitor(
        GroupName group,
        Optional<Resource> resource,
        Duration interval,
        Duration timeout,
        int fall,
        int rise,
        int restarts,
        Duration grace) {
    public Monitor {
        check(interval.isPositive(), "%s: interval %s", group, interval);
        check(timeout.isPositive(), "%s: timeout %s", group, timeout);
        check(1 <= fall && fall <= Check.STREAK_MAX, "%s: fall %d", group, fall);
        check(1 <= rise && rise <= Check.STREAK_MAX, "%s: rise %d", group, rise);
        check(0 <= restarts && restarts <= Check.STREAK_MAX, "%s: %d restarts", group, restarts);
        check(!grace.isNegative(), "%s: grace %s", group, grace);
    }

    /** Without a grace period. */
    public Monitor(
            GroupName group,
            Optional<Resource> resource,
            Duration interval,
            Duration timeout,
            int fall,
            int rise,
            int restarts) {
        this(group, resource, interval, timeout, fall, rise, restarts, Duration.ZERO);
    }
}
