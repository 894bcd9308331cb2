package heartbeat4j.health;

import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Role;

import java.util.Optional;

/**
 * The role last reported to one group's notify commands, and the role to report next. Only one
 * change waits, the newest: of MASTER, BACKUP, MASTER, said while the commands for MASTER run,
 * nothing is left to tell.
 *
 * @param before what they knew before
 * @param told what they know, or are learning now
 * @param busy commands run, or are about to
 * @param catchUp a reload has changed the commands, so some may not know {@code told}
 */
record NotificationState(
        Optional<Role> before,
        Optional<Action.TellRole> told,
        Optional<Action.TellRole> waiting,
        boolean busy,
        boolean catchUp) {
    static final NotificationState NONE =
            new NotificationState(
                    Optional.empty(), Optional.empty(), Optional.empty(), false, false);

    NotificationState changed(Action.TellRole change) {
        boolean known = told.map(it -> it.role() == change.role()).orElse(false);
        return new NotificationState(
                before, told, known ? Optional.empty() : Optional.of(change), true, catchUp);
    }

    NotificationState reloaded() {
        return new NotificationState(before, told, waiting, true, true);
    }

    /** The commands for {@code told} are over: those for the next change, added ones, or none. */
    NotificationState next() {
        return waiting.isPresent()
                ? new NotificationState(
                        told.map(Action.TellRole::role), waiting, Optional.empty(), true, false)
                : new NotificationState(before, told, Optional.empty(), catchUp, false);
    }

    /** The newest role, unless that is STOP, which is not a state to catch up with. */
    Optional<Role> current() {
        return waiting.or(() -> told).map(Action.TellRole::role).filter(it -> it != Role.STOP);
    }

    /** The last word of a daemon that ends is still to be told, or being told. */
    boolean stopping() {
        return busy && waiting.or(() -> told).map(it -> it.role() == Role.STOP).orElse(false);
    }
}
