package heartbeat4j.core.policy;

import static heartbeat4j.core.Invariants.check;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The health checks and monitors of this node, and when a group fails back to a recovered node.
 *
 * @param monitors at most one for a group as a whole, and one for each of its resources
 * @param preemptDelay how long a returned or recovered node must be healthy before groups fail back
 *     to it; zero for no delay
 * @param failbackHours the failback window, as in "02:00 and 04:00"; {@code Event.FailbackWindow}
 *     reports when it opens and closes
 */
public record HealthRules(
        List<Check> checks,
        List<Monitor> monitors,
        Duration preemptDelay,
        Optional<String> failbackHours) {
    /** No checks or monitors, and immediate failback. */
    public static final HealthRules NONE =
            new HealthRules(List.of(), List.of(), Duration.ZERO, Optional.empty());

    public HealthRules {
        checks = List.copyOf(checks);
        monitors = List.copyOf(monitors);
        check(
                checks.stream().map(Check::name).distinct().count() == checks.size(),
                "duplicate check name in %s",
                checks);
        check(!preemptDelay.isNegative(), "preempt delay %s", preemptDelay);
    }
}
