package heartbeat4j.core.policy;

import static heartbeat4j.core.Invariants.check;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The health checks and monitors of this node, and when a group fails back to a recovered node.
 *
 * @param monitors at most one for a group as a whole, and one for each of its resources
 * @param preemptDelay so long a returned or recovered node must have been well before groups go
 *     home to it; zero: at once
 * @param failbackHours groups go home only between these times, as in "02:00 and 04:00"; {@code
 *     Event.FailbackWindow} says when that is
 */
public record HealthRules(
        List<Check> checks,
        List<Monitor> monitors,
        Duration preemptDelay,
        Optional<String> failbackHours) {
    /** Nothing is watched, and groups go home at once. */
    public static final HealthRules NONE =
            new HealthRules(List.of(), List.of(), Duration.ZERO, Optional.empty());

    public HealthRules {
        checks = List.copyOf(checks);
        monitors = List.copyOf(monitors);
        check(
                checks.stream().map(Check::name).distinct().count() == checks.size(),
                "two checks of one name in %s",
                checks);
        check(!preemptDelay.isNegative(), "preempt delay %s", preemptDelay);
    }
}
