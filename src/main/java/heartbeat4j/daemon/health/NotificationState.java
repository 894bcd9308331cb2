package heartbeat4j.daemon.health;

import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Role;
import java.util.Optional;

/**
 * The role last reported to one group's notify commands, and the role to report next. Only the
 * newest change is queued: if BACKUP and then MASTER arrive while the commands for MASTER run,
 * nothing more is reported. A repeat is not dropped in that way.
 *
 * @param previousRole the role reported before {@code reported}
 * @param reported the role last reported, or being reported
 * @param serial grows with each new {@code reported}
 * @param busy commands run, or are about to
 * @param catchUp a reload has changed the commands, so some may not have run for {@code reported}
 */
record NotificationState(
    Optional<Role> previousRole,
    Optional<Action.NotifyRole> reported,
    long serial,
    Optional<Action.NotifyRole> queued,
    boolean busy,
    boolean catchUp) {
  static final NotificationState NONE =
      new NotificationState(Optional.empty(), Optional.empty(), 0, Optional.empty(), false, false);

  NotificationState withRoleChange(Action.NotifyRole change) {
    boolean alreadyReported =
        !change.isRepeat() && reported.map(it -> it.role() == change.role()).orElse(false);
    return new NotificationState(
        previousRole,
        reported,
        serial,
        alreadyReported ? Optional.empty() : Optional.of(change),
        true,
        catchUp);
  }

  NotificationState afterReload() {
    return new NotificationState(previousRole, reported, serial, queued, true, true);
  }

  /**
   * The state after the commands for {@code reported} have run: the next change, a catch-up, or
   * idle.
   */
  NotificationState afterDelivery() {
    return queued.isPresent()
        ? new NotificationState(
            reported.map(Action.NotifyRole::role),
            queued,
            serial + 1,
            Optional.empty(),
            true,
            false)
        : new NotificationState(previousRole, reported, serial, Optional.empty(), catchUp, false);
  }

  /** The newest role, unless that is STOP, which is not a state to catch up with. */
  Optional<Role> currentRole() {
    return queued.or(() -> reported).map(Action.NotifyRole::role).filter(it -> it != Role.STOP);
  }

  /** Whether the final STOP notification is queued or running. */
  boolean isStopPending() {
    return busy && queued.or(() -> reported).map(it -> it.role() == Role.STOP).orElse(false);
  }
}
