package heartbeat4j.core.message;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.NodeName;

import java.time.Duration;
import java.util.Optional;

/**
 * What a heartbeat reports about the sender's health, for peers that might give it a group.
 *
 * @param health its own, 0 is well
 * @param unfit of these sides, seen from itself, a group did not start there lately
 * @param patience present with a tie-breaker: so long after its last heartbeat that was heard it
 *     has stopped its groups, if no tie-breaker answers it either
 * @param points how much worse it is for each group by what it watches
 * @param undecided that may be more in a moment: a check has begun to fail, or never answered yet
 */
public record HealthReport(
        int health,
        Holdings unfit,
        Optional<Duration> patience,
        HealthPenalty points,
        boolean undecided) {
    /** Of a node that says nothing, too. */
    public static final HealthReport WELL =
            new HealthReport(0, Holdings.NONE, Optional.empty(), HealthPenalty.NONE, false);

    /** The worst that a node can say of its health. */
    public static final int HEALTH_MAX = 4;

    /** A node on which a group did not start is not offered it again for so long. */
    public static final Duration UNFIT_FOR = Duration.ofMinutes(5);

    /** Why a group that could as well stay where it is does not go to that node now. */
    public Optional<String> unsure(NodeName node) {
        return undecided
                ? Optional.of("%s is about to find out how it is".formatted(node))
                : Optional.empty();
    }

    public HealthReport {
        check(0 <= health && health <= HEALTH_MAX, "health %d", health);
        check(patience.isEmpty() || patience.get().isPositive(), "patience %s", patience);
    }
}
