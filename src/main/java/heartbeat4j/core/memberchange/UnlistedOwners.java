package heartbeat4j.core.memberchange;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tracks the nodes that report running groups after their removal is complete. Without fencing, a
 * hung owner is removed after a timeout, and may resume later. Such a node gets no backing and is
 * not stored: it only delays starts while its heartbeats arrive.
 */
final class UnlistedOwners {
    /** More than a cluster has nodes; further senders are ignored. */
    private static final int SENDERS_MAX = 128;

    /** Outlasts {@link #expiries}, so that a replayed heartbeat counts at most once. */
    private final Map<NodeName, MemberHeartbeat> newest = new TreeMap<>();

    /** For each node that runs groups, when its report expires. */
    private final Map<NodeName, Moment> expiries = new TreeMap<>();

    void received(MemberHeartbeat beat, Moment expiry) {
        MemberHeartbeat last = newest.get(beat.sender());
        boolean accepted =
                last == null
                        ? newest.size() < SENDERS_MAX
                        : last.precedes(beat.generation(), beat.sequence());
        if (!accepted) {
            return;
        }
        newest.put(beat.sender(), beat);
        if (beat.reportsRunningGroups()) {
            expiries.put(beat.sender(), expiry);
        } else if (beat.status().ownership().isPresent()) {
            expiries.remove(beat.sender());
        }
    }

    void expire(Moment now) {
        expiries.values().removeIf(now::reached);
    }

    Set<NodeName> nodes() {
        return Collections.unmodifiableSet(expiries.keySet());
    }

    Moment wakeAt() {
        return expiries.values().stream().reduce(Moment.NEVER, Moment::earlier);
    }
}
