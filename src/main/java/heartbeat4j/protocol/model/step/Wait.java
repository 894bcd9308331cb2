package heartbeat4j.protocol.model.step;

import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;

/**
 * A pending decision and what it is waiting for.
 *
 * @param what the deferred action, a sentence that "yet" can follow; constant during the wait
 * @param reason what has to happen first, a clause that "in 5 s" can follow
 * @param cause identifies the reason, whose text may count something during the wait
 * @param until the latest end; {@link Moment#NEVER} if only an event can end the wait
 * @param certain the wait lasts until then; otherwise an event may end it earlier
 */
public record Wait(String what, String reason, String cause, Moment until, boolean certain) {
  public static Wait until(Moment end, String what, String reason) {
    return new Wait(what, reason, reason, end, /* certain= */ true);
  }

  public static Wait atMostUntil(Moment end, String what, String reason) {
    return new Wait(what, reason, reason, end, /* certain= */ false);
  }

  /** The reason, with the remaining time. */
  public String describe(Moment now) {
    return until.equals(Moment.NEVER) || now.hasReached(until)
        ? reason
        : reason + " in " + Formats.roundedDuration(until.since(now));
  }
}
