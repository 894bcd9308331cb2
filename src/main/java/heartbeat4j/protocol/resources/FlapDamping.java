package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.FlapLimit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Suppresses the optional moves of a group that has moved too often. Each move adds one to its
 * penalty, which halves in half the period. Once the limit of moves per period is reached, the
 * group is held until the penalty has decayed to one.
 */
public final class FlapDamping {
  private static final double REUSE_THRESHOLD = 1;

  private final Deque<Moment> moves = new ArrayDeque<>();
  private double penalty;
  private Moment penaltyAt = Moment.LONG_AGO;
  private Moment suppressedUntil = Moment.LONG_AGO;

  /** Set by an operator's move; cleared by the next move that no operator has caused. */
  private boolean lastMovePlanned;

  /**
   * Records a move of the group to or from this node. An operator's move does not count, nor does
   * the move after it, which usually brings the group back.
   */
  public void recordMove(Moment now, FlapLimit limit, boolean planned) {
    boolean counts = !planned && !lastMovePlanned;
    lastMovePlanned = planned;
    if (limit.isOff() || !counts) {
      return;
    }
    moves.addLast(now);
    moves.removeIf(move -> now.hasReached(move.plus(limit.period())));
    if (moves.size() > FlapLimit.MOVES_MAX) {
      moves.removeFirst();
    }
    penalty = Math.min(decayedPenalty(now, limit) + 1, FlapLimit.MOVES_MAX);
    penaltyAt = now;
    if (moves.size() >= limit.moves() || isSuppressed(now, limit)) {
      suppressedUntil = now.plus(suppressionDuration(limit));
    }
  }

  private double decayedPenalty(Moment now, FlapLimit limit) {
    if (penalty == 0) {
      return 0;
    }
    double halfLives = now.since(penaltyAt).toNanos() / (double) limit.halfLife().toNanos();
    // StrictMath gives the same result on every machine and in every simulation run.
    return penalty * StrictMath.pow(0.5, halfLives);
  }

  private Duration suppressionDuration(FlapLimit limit) {
    double halfLives = StrictMath.log(Math.max(penalty / REUSE_THRESHOLD, 1)) / StrictMath.log(2);
    return Duration.ofNanos((long) (limit.halfLife().toNanos() * halfLives));
  }

  public boolean isSuppressed(Moment now, FlapLimit limit) {
    return !limit.isOff() && !now.hasReached(suppressedUntil);
  }

  public Moment wakeAt(Moment now, FlapLimit limit) {
    return isSuppressed(now, limit) ? suppressedUntil : Moment.NEVER;
  }

  /** The explanation for operators; empty while the group is not held. */
  public Optional<String> describeSuppression(Moment now, FlapLimit limit) {
    if (!isSuppressed(now, limit)) {
      return Optional.empty();
    }
    long seconds = suppressedUntil.since(now).plusMillis(999).toSeconds();
    return Optional.of(
        "flap damping holds it for another %d s, after %d moves in %s"
            .formatted(seconds, moves.size(), Formats.minutesOrSeconds(limit.period())));
  }
}
