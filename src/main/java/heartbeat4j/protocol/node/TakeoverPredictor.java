package heartbeat4j.protocol.node;

import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.ownership.TakeoverForecast;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Predicts takeovers, so that slow preparation runs at the end of the owner's silence, or while it
 * stops its groups, instead of afterwards.
 */
final class TakeoverPredictor {
  private final Membership membership;
  private final Outbox outbox;

  /** For each peer, the last heartbeat before the silence for which a takeover was predicted. */
  private final Map<NodeName, Moment> predicted = new TreeMap<>();

  private List<GroupName> previousIncoming = List.of();

  TakeoverPredictor(Membership membership, Outbox outbox) {
    this.membership = membership;
    this.outbox = outbox;
  }

  /** Called when no input is waiting. */
  void prepareLikelyTakeovers(
      Moment now, Policy policy, StallDetector stallDetector, TakeoverForecast ownership) {
    for (Peer peer : membership.peers()) {
      if (needsPrediction(peer) && now.hasReached(becomesSuspectAt(peer, policy))) {
        predicted.put(peer.name(), peer.lastHeartbeatAt());
        Moment takeoverAt =
            ownership.takeoverAt(peer, membership.failureDeadlineOf(peer, stallDetector));
        List<GroupName> groups = ownership.groupsToTakeOverFrom(peer);
        if (!groups.isEmpty() && !takeoverAt.equals(Moment.NEVER)) {
          outbox.add(new Action.PrepareTakeover(groups, takeoverAt));
        }
      }
    }
  }

  /** Checks after each message whether a handover to this node has begun. */
  void prepareIncomingHandover(TakeoverForecast ownership) {
    List<GroupName> incoming = ownership.incomingHandoverGroups();
    if (!incoming.isEmpty() && !previousIncoming.containsAll(incoming)) {
      outbox.add(new Action.AwaitHandOver(incoming));
    }
    previousIncoming = incoming;
  }

  private boolean needsPrediction(Peer peer) {
    return !peer.isDead() && !peer.lastHeartbeatAt().equals(predicted.get(peer.name()));
  }

  /** When the peer becomes more likely dead than late. */
  private Moment becomesSuspectAt(Peer peer, Policy policy) {
    Duration half = Durations.divide(membership.failureTimeoutFor(peer), 2);
    Duration usual = Durations.divide(policy.timing().keepaliveIntervals(3), 2);
    return peer.lastHeartbeatAt().plus(Durations.longer(half, usual));
  }

  Moment wakeAt(Policy policy) {
    Moment wake = Moment.NEVER;
    for (Peer peer : membership.peers()) {
      if (needsPrediction(peer)) {
        wake = Moment.earlier(wake, becomesSuspectAt(peer, policy));
      }
    }
    return wake;
  }
}
