package heartbeat4j.protocol.node;

import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ClientEvent;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.ownership.LocalCondition;
import heartbeat4j.protocol.ownership.OwnershipProtocol;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides when a step may skip the evaluation of the rules, because it would repeat the previous
 * result. That holds while all nodes repeat their heartbeats, acknowledge each other promptly, and
 * no timer is due. Timeouts are checked in every step regardless.
 *
 * <pre>
 * changing --no change for one vote timeout, then a full evaluation--&gt; steady
 * steady --a script result, another action, or a timer--&gt; evaluated up to the next heartbeat
 * any state --a heartbeat with other content, a late acknowledgement, or other news--&gt; changing
 * </pre>
 */
final class SteadyState {
  /** A rule that depends on the time, but sets no timer, takes effect at most this much later. */
  private static final Duration EVALUATION_INTERVAL = Duration.ofSeconds(1);

  /** Without packet loss, an acknowledgement refers to one of the last two heartbeats. */
  private static final int ACKNOWLEDGEMENT_AGE_MAX = 3;

  private final Membership membership;
  private final OwnershipProtocol ownership;
  private final LocalCondition condition;
  private final Map<NodeName, Message> lastHeartbeats = new TreeMap<>();
  private Moment changedAt;
  private Moment evaluatedAt = Moment.LONG_AGO;

  /**
   * The next timer of the ownership protocol as of the last evaluation, which alone can postpone
   * it; long ago unless the state is steady.
   */
  private Moment steadyUntil = Moment.LONG_AGO;

  SteadyState(
      Moment now, Membership membership, OwnershipProtocol ownership, LocalCondition condition) {
    this.condition = condition;
    this.changedAt = now;
    this.membership = membership;
    this.ownership = ownership;
  }

  boolean isSteady() {
    return !steadyUntil.equals(Moment.LONG_AGO);
  }

  /** Called first in each step. */
  void onEvent(Moment now, Policy policy, Event event) {
    if (event instanceof Event.MessageArrived(Message message, _, _)) {
      if (!(message.body() instanceof Body.Ack)) {
        onMessage(now, policy, message);
      }
    } else if (event instanceof Event.ScriptEnds) {
      // A monitor usually finds nothing; otherwise the next heartbeat changes.
      evaluateUntilNextHeartbeat();
    } else if (!(event instanceof Event.TimePassed
        || event instanceof Event.PingReplied
        || condition.isAlreadyKnown(event))) {
      recordChange(now);
    }
  }

  private void onMessage(Moment now, Policy policy, Message message) {
    NodeName source = message.header().source();
    Message previous = policy.nodes().contains(source) ? lastHeartbeats.put(source, message) : null;
    if (previous == null || !message.repeats(previous)) {
      recordChange(now);
    }
  }

  /** The next heartbeat may have other content, so it must not be a repetition. */
  void evaluateUntilNextHeartbeat() {
    steadyUntil = Moment.LONG_AGO;
  }

  void recordChange(Moment now) {
    changedAt = now;
    steadyUntil = Moment.LONG_AGO;
  }

  /**
   * Whether this step need not evaluate the rules.
   *
   * @param actions what the event itself has caused
   */
  boolean maySkipEvaluation(Moment now, Policy policy, List<Action> actions, boolean heartbeatDue) {
    if (!isSteady()) {
      return false;
    }
    if (!areAcknowledgementsRecent(now, policy)) {
      recordChange(now);
    }
    return !now.plus(policy.timing().keepalive()).hasReached(steadyUntil)
        && !(heartbeatDue && now.hasReached(evaluatedAt.plus(EVALUATION_INTERVAL)))
        && areRoutine(actions);
  }

  private boolean areAcknowledgementsRecent(Moment now, Policy policy) {
    Moment oldest = now.minus(policy.timing().keepaliveIntervals(ACKNOWLEDGEMENT_AGE_MAX));
    for (Peer peer : membership.peers()) {
      if (!ownership.hasAcknowledgedSince(peer.name(), oldest)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Called after each full evaluation that has sent a heartbeat.
   *
   * @param repeated the heartbeat differs from the previous one only in its acknowledgements
   */
  void onHeartbeatBuilt(Moment now, Policy policy, boolean repeated) {
    evaluatedAt = now;
    if (!repeated || !areAcknowledgementsRecent(now, policy)) {
      recordChange(now);
    }
    steadyUntil =
        now.hasReached(changedAt.plus(policy.enforcedVoteTimeout())) && ownership.isAtRest()
            ? Moment.earlier(ownership.wakeAt(), ownership.extraHeartbeatAt(now))
            : Moment.LONG_AGO;
  }

  /** Called last in each step. */
  void onActions(List<Action> actions) {
    if (isSteady() && !areRoutine(actions)) {
      evaluateUntilNextHeartbeat();
    }
  }

  private static boolean areRoutine(List<Action> actions) {
    for (Action action : actions) {
      if (!isRoutine(action)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isRoutine(Action action) {
    if (action instanceof Action.Send(Message message)) {
      return message.body() instanceof Body.Status || message.body() instanceof Body.Ack;
    }
    return action instanceof Action.Ping
        || action instanceof Action.FeedWatchdog
        || (action instanceof Action.NotifyClients(ClientEvent.Received(_, boolean changed))
            && !changed);
  }
}
