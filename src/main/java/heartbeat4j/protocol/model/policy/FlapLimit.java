package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Durations;
import java.time.Duration;

/**
 * The {@code flap_damping} directive: how often a group may move before optional moves are
 * suppressed.
 *
 * @param moves the number of moves within {@code period} that triggers damping; 0 disables it
 */
public record FlapLimit(int moves, Duration period) {
  public static final FlapLimit OFF = new FlapLimit(0, Duration.ofMinutes(5));

  /** The limit if ha.cf has no {@code flap_damping} directive. */
  public static final FlapLimit DEFAULT = new FlapLimit(4, Duration.ofMinutes(5));

  /** The maximum number of moves that is remembered. */
  public static final int MOVES_MAX = 16;

  public FlapLimit {
    check(moves == 0 || (2 <= moves && moves <= MOVES_MAX), "%d moves", moves);
    check(period.isPositive(), "period %s", period);
  }

  public boolean isOff() {
    return moves == 0;
  }

  /** A penalty halves in this time. */
  public Duration halfLife() {
    return Durations.divide(period, 2);
  }
}
