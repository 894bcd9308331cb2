package heartbeat4j.balancer.health;

import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.protocol.model.Moment;

/**
 * A run of consecutive equal results of one health check.
 *
 * @param count the length of the run, including the last result
 * @param at when the last result arrived
 */
public record Streak(CheckResult last, int count, Moment at) {
  /** The count saturates here, far above any practical rise or fall threshold. */
  static final int COUNT_MAX = 1_000_000;

  static Streak first(CheckResult result, Moment at) {
    return new Streak(result, 1, at);
  }

  Streak withResult(CheckResult result, Moment now) {
    return result.healthy() == last.healthy()
        ? new Streak(result, Math.min(count + 1, COUNT_MAX), now)
        : first(result, now);
  }
}
