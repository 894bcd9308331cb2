package heartbeat4j.protocol.node;

import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.step.Event;
import java.time.Duration;

/**
 * Lets frequent events share one evaluation of the rules. In a large cluster they arrive in bursts.
 * A node that evaluated all groups after each one would fall behind, lose its votes, and so cause
 * still more work for its peers. A pair has no batching delay, and defers nothing.
 */
final class EvaluationBatch {
  /** How often deferred events are evaluated within one batching delay. */
  private static final int EVALUATIONS_PER_DELAY = 3;

  /**
   * A backlog may hold up a timer for one batching delay per this many peers. An overloaded node
   * must be able to read a heartbeat of every peer in that time, or its backlog would keep growing.
   */
  private static final int PEERS_PER_DELAY = 5;

  /** The owner and its voters may each hold up a renewal, and a vote lasts half a deadtime. */
  private static final int DEADTIME_DIVISOR = 8;

  private Moment lastEvaluationAt = Moment.LONG_AGO;

  /**
   * Whether the evaluation of this event may be deferred.
   *
   * <p>Timers fire only after the queued events, so an evaluation interrupts a backlog that has
   * held up a timer for too long. That time counts from the last evaluation at the earliest: a
   * timer such as a retransmission request stays overdue until it fires.
   *
   * @param wake when the node's next timer is due
   */
  boolean mayDefer(Moment now, Event event, Moment wake, Duration batchDelay, Policy policy) {
    return batchDelay.isPositive()
        && isDeferrable(event)
        && !now.hasReached(
            Moment.later(wake, lastEvaluationAt).plus(backlogLimit(batchDelay, policy)));
  }

  private static boolean isDeferrable(Event event) {
    if (event instanceof Event.MessageArrived(Message message, _, _)) {
      return message.body() instanceof Body.Status || message.body() instanceof Body.Ack;
    }
    // A node that has fallen behind takes all its peers for silent, and probes their hosts.
    return event instanceof Event.HostSeen seen && seen.isOnlyDiagnostic();
  }

  /** More than one batching delay only as far as votes and address leases leave time for it. */
  private static Duration backlogLimit(Duration batchDelay, Policy policy) {
    Duration deadtime = policy.timing().deadtime();
    Duration harmless =
        Durations.shorter(
            Durations.divide(deadtime, DEADTIME_DIVISOR),
            StallDetector.toleratedDelay(policy, deadtime));
    Duration wanted = Durations.multiply(batchDelay, (policy.nodes().size() - 1) / PEERS_PER_DELAY);
    return Durations.longer(batchDelay, Durations.shorter(wanted, harmless));
  }

  /** When an event that is deferred now is to be evaluated. */
  static Moment evaluationDueAt(Moment now, Duration batchDelay) {
    return now.plus(Durations.divide(batchDelay, EVALUATIONS_PER_DELAY));
  }

  void onEvaluated(Moment now) {
    lastEvaluationAt = now;
  }
}
