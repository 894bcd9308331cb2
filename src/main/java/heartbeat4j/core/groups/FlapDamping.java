package heartbeat4j.core.groups;

import heartbeat4j.core.Formats;
import heartbeat4j.core.Moment;
import heartbeat4j.core.policy.FlapLimit;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Suppresses the optional moves of a group that has moved too often. Each move adds one to its
 * penalty, which halves in half the period. Once the limit of moves per period is reached, the
 * group is held until the penalty has decayed to one.
 */
public final class FlapDamping {
    private static final double REUSE = 1;

    private final Deque<Moment> moves = new ArrayDeque<>();
    private double penalty;
    private Moment penaltyAt = Moment.LONG_AGO;
    private Moment heldUntil = Moment.LONG_AGO;
    private int counted;

    /** Records a move of the group to or from this node, whatever its cause. */
    public void moved(Moment now, FlapLimit limit) {
        if (limit.off()) {
            return;
        }
        moves.addLast(now);
        moves.removeIf(move -> now.reached(move.plus(limit.period())));
        if (moves.size() > FlapLimit.MOVES_MAX) {
            moves.removeFirst();
        }
        penalty = Math.min(decayed(now, limit) + 1, FlapLimit.MOVES_MAX);
        penaltyAt = now;
        if (moves.size() >= limit.moves() || held(now, limit)) {
            counted = moves.size();
            heldUntil = now.plus(untilReuse(limit));
        }
    }

    private double decayed(Moment now, FlapLimit limit) {
        if (penalty == 0) {
            return 0;
        }
        double halfLives = now.since(penaltyAt).toNanos() / (double) limit.halfLife().toNanos();
        // StrictMath gives the same result on every machine and in every simulation run.
        return penalty * StrictMath.pow(0.5, halfLives);
    }

    private Duration untilReuse(FlapLimit limit) {
        double halfLives = StrictMath.log(Math.max(penalty / REUSE, 1)) / StrictMath.log(2);
        return Duration.ofNanos((long) (limit.halfLife().toNanos() * halfLives));
    }

    public boolean held(Moment now, FlapLimit limit) {
        return !limit.off() && !now.reached(heldUntil);
    }

    public Moment wakeAt(Moment now, FlapLimit limit) {
        return held(now, limit) ? heldUntil : Moment.NEVER;
    }

    /** The explanation for operators; empty while the group is not held. */
    public String describe(Moment now, FlapLimit limit) {
        if (!held(now, limit)) {
            return "";
        }
        long seconds = heldUntil.since(now).plusMillis(999).toSeconds();
        return "flap damping holds it for another %d s, after %d moves in %s"
                .formatted(seconds, counted, Formats.minutesOrSeconds(limit.period()));
    }
}
