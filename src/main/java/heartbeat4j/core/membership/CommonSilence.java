package heartbeat4j.core.membership;

import heartbeat4j.core.Moment;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Detects when all peers and ping nodes fall silent at once, which points to a fault in this node's
 * network. The silence of a single one is no evidence about this node.
 */
public final class CommonSilence {
    private static final int WATCHED_MIN = 2;

    private final Membership membership;
    private final PingMonitor pings;
    private final StallDetector stalls;
    private boolean noticed;

    public CommonSilence(Membership membership, PingMonitor pings, StallDetector stalls) {
        this.membership = membership;
        this.pings = pings;
        this.stalls = stalls;
    }

    /** Called when no input is waiting. */
    public void check(Moment now) {
        boolean silent = now.reached(from());
        if (silent && !noticed) {
            stalls.health().allSilent(now);
        }
        noticed = silent;
    }

    /** When every live peer and ping node will have been silent for half of its timeout. */
    private Moment from() {
        List<Moment> missedFrom = new ArrayList<>(pings.suspectFrom());
        for (Peer peer : membership.peers()) {
            if (peer.alive()) {
                missedFrom.add(peer.suspectFrom());
            }
        }
        return missedFrom.size() < WATCHED_MIN
                ? Moment.NEVER
                : Moment.later(stalls.detectFrom(), Collections.max(missedFrom));
    }

    public Moment wakeAt() {
        return noticed ? Moment.NEVER : from();
    }
}
