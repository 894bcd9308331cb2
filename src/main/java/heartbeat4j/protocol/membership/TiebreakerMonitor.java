package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.PingNodes;
import heartbeat4j.protocol.model.policy.Tiebreaker;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Pings the tie-breakers with every heartbeat, and tracks the latest reply of each. */
public final class TiebreakerMonitor {
  private final CurrentPolicy policy;
  private final Outbox outbox;
  private final Map<NodeName, Moment> replied = new LinkedHashMap<>();

  /** Whether this generation has ended because it reached neither its peer nor a tie-breaker. */
  private boolean endedIsolated;

  private boolean beganIsolated;

  public TiebreakerMonitor(CurrentPolicy policy, Outbox outbox) {
    this.outbox = outbox;
    this.policy = policy;
  }

  public void onPolicyChanged() {
    replied.keySet().retainAll(policy.get().tiebreaker().addresses());
  }

  public Tiebreaker policy() {
    return policy.get().tiebreaker();
  }

  /** Pings the tie-breakers, except those that {@link PingMonitor} pings anyway. */
  public void pingAll(Moment now) {
    for (NodeName address : policy().addresses()) {
      if (policy.get().pings().find(address).isEmpty()) {
        outbox.add(new Action.Ping(PingMonitor.buildPingRequest(now, address, PingNodes.HOST)));
      }
    }
  }

  /** Records a reply by the send time of its request, since it may have been delayed. */
  public void onReply(NodeName address, Moment sentAt) {
    if (policy().addresses().contains(address)) {
      replied.merge(address, sentAt, Moment::later);
    }
  }

  /** The number of tie-breakers that have replied to a request sent after that moment. */
  public int countReachedSince(Moment since) {
    return (int) replied.values().stream().filter(at -> at.compareTo(since) > 0).count();
  }

  /**
   * The tie-breakers without a recent reply, if the others are too few for this node to run groups
   * without its peer; otherwise none.
   */
  public List<NodeName> findMissing(Moment now) {
    Moment since = now.minus(policy.get().voteHoldTime());
    if (!policy().isConfigured()
        || policy.get().nodes().size() != 2
        || countReachedSince(since) >= policy().repliesNeeded()) {
      return List.of();
    }
    return policy().addresses().stream()
        .filter(it -> since.hasReached(replied.getOrDefault(it, Moment.LONG_AGO)))
        .toList();
  }

  /** The send time of the newest request that was answered. */
  public Moment lastReachedAt() {
    return replied.values().stream().reduce(Moment.LONG_AGO, Moment::later);
  }

  public void recordIsolation() {
    endedIsolated = true;
  }

  public void continueFrom(TiebreakerMonitor previous) {
    beganIsolated = previous.endedIsolated;
  }

  /** Whether the previous generation ended in isolation, and no tie-breaker has replied since. */
  public boolean isUnansweredSinceIsolation() {
    return beganIsolated && replied.isEmpty();
  }
}
