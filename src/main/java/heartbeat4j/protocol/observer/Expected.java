package heartbeat4j.protocol.observer;

import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.Optional;

/**
 * The node that heartbeat4j would choose for one node's groups, given the observed messages.
 *
 * @param owner absent while heartbeat4j would wait, or too little is known
 * @param reason a sentence
 * @param event the triggering event, as in "after ..."
 * @param from the time of that event
 * @param due when heartbeat4j would begin to act
 */
record Expected(Optional<NodeName> owner, String reason, String event, Moment from, Moment due) {

  static Expected noOwner(String reason) {
    return new Expected(Optional.empty(), reason, "", Moment.NEVER, Moment.NEVER);
  }

  /** An expectation that is due as soon as the event occurs. */
  static Expected of(NodeName owner, String reason, String event, Moment from) {
    return new Expected(Optional.of(owner), reason, event, from, from);
  }

  /** How long after the event heartbeat4j would begin to act, as text. */
  String delayText() {
    Duration wait = due.since(from);
    return wait.isZero() ? "at once" : "after " + Formats.roundedDuration(wait);
  }

  boolean hasSameOwner(Expected other) {
    return owner.equals(other.owner);
  }
}
