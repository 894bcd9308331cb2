package heartbeat4j.protocol.placement;

import heartbeat4j.protocol.model.Moment;
import java.util.Optional;

/** Tracks how long a manually moved group stays on this node, and whether it then fails back. */
final class ManualPlacement {
  private enum State {
    NONE,
    /** A manual move keeps the group here. */
    HOLDING,
    /** The group fails back regardless of auto_failback. */
    EXPIRED
  }

  private State state = State.NONE;
  private Moment until = Moment.NEVER;

  /** Begins or continues a manual move; {@link Moment#NEVER} means no time limit. */
  void holdUntil(Moment end) {
    state = State.HOLDING;
    until = end;
  }

  /** The group has left this node. */
  void clear() {
    state = State.NONE;
    until = Moment.NEVER;
  }

  /** Makes the group fail back now, however it came here. */
  void expire() {
    state = State.EXPIRED;
    until = Moment.NEVER;
  }

  void expireIfDue(Moment now) {
    if (isInEffect() && now.hasReached(until)) {
      expire();
    }
  }

  boolean isInEffect() {
    return state == State.HOLDING;
  }

  boolean isExpired() {
    return state == State.EXPIRED;
  }

  /** When the manual move ends, if there is one. */
  Optional<Moment> expiresAt() {
    return isInEffect() ? Optional.of(until) : Optional.empty();
  }

  /** An expired placement needs no timer: it waits until the group runs or is released. */
  Moment wakeAt(Moment now) {
    return now.hasReached(until) ? Moment.NEVER : until;
  }
}
