package heartbeat4j.protocol.model.message;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.Optional;

/**
 * What a heartbeat reports about the sender's health, for peers that might give it a group.
 *
 * @param health the local health score; 0 is healthy
 * @param failedStarts the resource sets, from the sender's viewpoint, in which a start failed
 *     recently
 * @param tiebreakWait present with a tie-breaker: the time after its last received heartbeat by
 *     which an isolated sender has stopped its groups
 * @param penalty the sender's health check penalty for each group
 * @param undecided the penalty may be about to rise: a check has begun to fail or has no result yet
 */
public record HealthReport(
    int health,
    Holdings failedStarts,
    Optional<Duration> tiebreakWait,
    HealthPenalty penalty,
    boolean undecided) {
  /** A healthy node; also the value for a node that sends no report. */
  public static final HealthReport HEALTHY =
      new HealthReport(
          0, Holdings.NONE, Optional.empty(), HealthPenalty.NONE, /* undecided= */ false);

  /** The worst local health score. */
  public static final int HEALTH_MAX = 4;

  /** How long a node is not offered a group that failed to start there. */
  public static final Duration FAILED_START_TIMEOUT = Duration.ofMinutes(5);

  /** Why an optional move to this report's sender must wait. */
  public Optional<String> pendingChecksReason(NodeName node) {
    return undecided
        ? Optional.of("%s has health check results pending".formatted(node))
        : Optional.empty();
  }

  public HealthReport {
    check(0 <= health && health <= HEALTH_MAX, "health %d", health);
    check(
        tiebreakWait.isEmpty() || tiebreakWait.get().isPositive(),
        "tie-breaker wait %s",
        tiebreakWait);
  }
}
