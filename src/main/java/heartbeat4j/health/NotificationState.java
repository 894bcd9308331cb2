package heartbeat4j.health;

import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Role;

import java.util.Optional;

/**
 * The role last reported to one group's notify commands, and the role to report next. Only the
 * newest change is queued: if BACKUP and then MASTER arrive while the commands for MASTER run,
 * nothing more is reported.
 *
 * @param before the role reported before {@code told}
 * @param told the role last reported, or being reported
 * @param busy commands run, or are about to
 * @param catchUp a reload has changed the commands, so some may not know {@code told}
 */
record NotificationState(
        Optional<Role> before,
        Optional<Action.NotifyRole> told,
        Optional<Action.NotifyRole> waiting,
        boolean busy,
        boolean catchUp) {
    static final NotificationState NONE =
            new NotificationState(
                    Optional.empty(), Optional.empty(), Optional.empty(), false, false);

    NotificationState changed(Action.NotifyRole change) {
        boolean known = told.map(it -> it.role() == change.role()).orElse(false);
        return new NotificationState(
                before, told, known ? Optional.empty() : Optional.of(change), true, catchUp);
    }

    NotificationState reloaded() {
        return new NotificationState(before, told, waiting, true, true);
    }

    /** The state after the commands for {@code told}: the next change, a catch-up, or idle. */
    NotificationState next() {
        return waiting.isPresent()
                ? new NotificationState(
                        told.map(Action.NotifyRole::role), waiting, Optional.empty(), true, false)
                : new NotificationState(before, told, Optional.empty(), catchUp, false);
    }

    /** The newest role, unless that is STOP, which is not a state to catch up with. */
    Optional<Role> current() {
        return waiting.or(() -> told).map(Action.NotifyRole::role).filter(it -> it != Role.STOP);
    }

    /** Whether the final STOP notification is queued or running. */
    boolean stopping() {
        return busy && waiting.or(() -> told).map(it -> it.role() == Role.STOP).orElse(false);
    }
}
