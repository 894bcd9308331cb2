package heartbeat4j.director.health;

import heartbeat4j.core.Moment;
import heartbeat4j.director.model.CheckResult;

/**
 * A run of consecutive equal results of one health check.
 *
 * @param count the length of the run, including the last result
 * @param at when the last result arrived
 */
public record Streak(CheckResult last, int count, Moment at) {
    /** The count saturates here, far above any practical rise or fall threshold. */
    static final int COUNT_MAX = 1_000_000;

    static Streak first(CheckResult answer, Moment at) {
        return new Streak(answer, 1, at);
    }

    Streak then(CheckResult answer, Moment now) {
        return answer.good() == last.good()
                ? new Streak(answer, Math.min(count + 1, COUNT_MAX), now)
                : first(answer, now);
    }
}
