package heartbeat4j.protocol.safety.memberchange;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tracks the nodes that report running groups after their removal is complete. Without fencing, a
 * hung owner is removed after a timeout, and may resume later. Such a node gets no backing: it only
 * delays starts while its heartbeats arrive.
 */
final class UnlistedOwners {
  /** More than a cluster has nodes; further senders are ignored. */
  private static final int SENDERS_MAX = 128;

  /** Outlasts {@link #expiries}, so that a replayed heartbeat counts at most once. */
  private final Map<NodeName, MemberHeartbeat> newest = new TreeMap<>();

  /** For each node that runs groups, when its report expires. */
  private final Map<NodeName, Moment> expiries = new TreeMap<>();

  /** Returns false for a heartbeat that must be ignored. */
  boolean acceptIfNewest(MemberHeartbeat heartbeat) {
    MemberHeartbeat last = newest.get(heartbeat.sender());
    boolean accepted =
        last == null
            ? newest.size() < SENDERS_MAX
            : last.precedes(heartbeat.generation(), heartbeat.sequence());
    if (accepted) {
      newest.put(heartbeat.sender(), heartbeat);
    }
    return accepted;
  }

  void add(NodeName node, Moment expiry) {
    expiries.put(node, expiry);
  }

  void remove(NodeName node) {
    expiries.remove(node);
  }

  void expire(Moment now) {
    expiries.values().removeIf(now::hasReached);
  }

  Set<NodeName> nodes() {
    return Collections.unmodifiableSet(expiries.keySet());
  }

  Moment wakeAt() {
    return expiries.values().stream().reduce(Moment.NEVER, Moment::earlier);
  }
}
