package heartbeat4j.core.membership;

import heartbeat4j.core.Moment;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Notices when all whom this node watches fall silent at once: then its own network is the more
 * likely cause. The silence of a single one is no evidence about us.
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

    /** When half of the limit is over for each one that was heard and is not dead. */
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
