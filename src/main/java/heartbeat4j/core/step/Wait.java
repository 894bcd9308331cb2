package heartbeat4j.core.step;

import heartbeat4j.core.Formats;
import heartbeat4j.core.Moment;

/**
 * A pending decision and what it is waiting for.
 *
 * @param what is not done, a sentence; the same as long as the wait lasts
 * @param because what has to happen first, a clause that "in 5 s" can follow
 * @param until when that is at the latest; never when only an event can tell
 * @param certain it lasts until then; otherwise something may end it at any moment
 */
public record Wait(String what, String because, Moment until, boolean certain) {
    public static Wait until(Moment end, String what, String because) {
        return new Wait(what, because, end, true);
    }

    public static Wait atMostUntil(Moment end, String what, String because) {
        return new Wait(what, because, end, false);
    }

    /** With the time that is left. */
    public String words(Moment now) {
        return until.equals(Moment.NEVER) || now.reached(until)
                ? because
                : because + " in " + Formats.tenths(until.since(now));
    }
}
