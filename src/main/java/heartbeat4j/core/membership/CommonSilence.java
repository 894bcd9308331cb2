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
    private final PingWatch pings;
    private final StallDetector pulse;
    private boolean noticed;

    public CommonSilence(Membership membership, PingWatch pings, StallDetector pulse) {
        this.membership = membership;
        this.pings = pings;
        this.pulse = pulse;
    }

    /** Called when no input is waiting. */
    public void judge(Moment now) {
        boolean silent = now.reached(from());
        if (silent && !noticed) {
            pulse.health().allSilent(now);
        }
        noticed = silent;
    }

    /** When every live peer and ping node will have been silent for half of its timeout. */
    private Moment from() {
        List<Moment> missedFrom = new ArrayList<>(pings.missedFrom());
        for (Peer peer : membership.peers()) {
            if (peer.alive()) {
                missedFrom.add(peer.missedFrom());
            }
        }
        return missedFrom.size() < WATCHED_MIN
                ? Moment.NEVER
                : Moment.later(pulse.judgeFrom(), Collections.max(missedFrom));
    }

    public Moment wakeAt() {
        return noticed ? Moment.NEVER : from();
    }
}
