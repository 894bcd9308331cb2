package heartbeat4j.core.ownership;

import heartbeat4j.core.Moment;

import java.time.Duration;
import java.util.Optional;

/** Tracks how long a manually moved group stays on this node, and whether it then fails back. */
final class ManualPlacement {
    private boolean stays;
    private boolean failsBack;
    private Moment until = Moment.NEVER;

    /** The group has left this node. */
    void end() {
        stays = false;
        failsBack = false;
        until = Moment.NEVER;
    }

    /** The group has arrived, possibly by a manual move with a time limit. */
    void begin(Moment now, boolean moved, Duration left) {
        stays = moved;
        until = left.isPositive() ? now.plus(left) : Moment.NEVER;
    }

    /** Continues a manual move, which may have expired meanwhile. */
    void resume(Moment end) {
        stays = true;
        until = end;
    }

    /** Whether a manual move still keeps the group here. */
    boolean holds(Moment now) {
        if (stays && now.reached(until)) {
            stays = false;
            until = Moment.NEVER;
            failsBack = true;
        }
        return stays;
    }

    boolean manual() {
        return stays;
    }

    /** When the manual move ends, if there is one; {@link Moment#NEVER} without a time limit. */
    Optional<Moment> until() {
        return stays ? Optional.of(until) : Optional.empty();
    }

    /** Makes the group fail back now, however it came here. */
    void expire() {
        end();
        failsBack = true;
    }

    /** Whether the placement has expired: the group fails back regardless of auto_failback. */
    boolean expired() {
        return failsBack;
    }

    /** An expired placement needs no timer: it waits until the group runs or is released. */
    Moment wakeAt(Moment now) {
        return now.reached(until) ? Moment.NEVER : until;
    }
}
