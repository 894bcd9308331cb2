package heartbeat4j.core.ownership;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;

/** Decides when this node may request votes for one bundle, so that better nodes go first. */
final class RequestSchedule {
    private final Candidacy candidacy;
    private final Electorate electorate;

    private Moment retryFrom = Moment.LONG_AGO;
    private Moment unownedSince = Moment.NEVER;

    /** Set for good once any node has held the bundle; until then, absent nodes are expected. */
    private boolean taken;

    RequestSchedule(Candidacy candidacy, Electorate electorate) {
        this.candidacy = candidacy;
        this.electorate = electorate;
    }

    /**
     * Records whether the bundle has an owner.
     *
     * @param occupied a peer may run the bundle
     */
    void observe(Moment now, boolean occupied) {
        // The wait for better nodes starts only once this node is willing to take over.
        boolean takes =
                electorate.willing() && electorate.excludes(electorate.self(), candidacy).isEmpty();
        boolean held = candidacy.stance().occupies();
        boolean unowned = takes && !occupied && !held;
        unownedSince = unowned ? Moment.earlier(unownedSince, now) : Moment.NEVER;
        taken = taken || held || candidacy.takenByOther(now);
    }

    /** Delays the next request. The vote may be split, so a higher-priority node retries sooner. */
    void timedOut(Moment now) {
        int place = 1 + electorate.place(candidacy);
        retryFrom = now.plus(Durations.part(Durations.times(electorate.voteTimeout(), place), 4));
    }

    boolean due(Moment now) {
        return now.reached(retryFrom)
                && electorate.eligible(now, electorate.self(), candidacy)
                && now.reached(requestFrom(now));
    }

    Moment wakeAt(Moment now) {
        if (unownedSince.equals(Moment.NEVER)
                || !electorate.eligible(now, electorate.self(), candidacy)) {
            return Moment.NEVER;
        }
        Moment due = Moment.later(retryFrom, requestFrom(now));
        // A candidacy that is already due waits for a peer's report, not for a timer.
        return now.reached(due) ? Moment.NEVER : due;
    }

    /** Each better node gets one vote timeout first. */
    private Moment requestFrom(Moment now) {
        if (electorate.translated()) {
            return unownedSince;
        }
        Moment second = unownedSince.plus(electorate.voteTimeout());
        if (!taken
                && !now.reached(second)
                && electorate.expected(now, candidacy.bundle().preferred(), candidacy)) {
            // Returning early spares each node from ranking all groups at a cold start.
            return second;
        }
        int better =
                taken
                        ? electorate.eligibleBefore(now, candidacy)
                        : electorate.expectedBefore(now, candidacy);
        if (better > 0 && electorate.peerMayLackLines()) {
            return Moment.NEVER;
        }
        return unownedSince.plus(Durations.times(electorate.voteTimeout(), better));
    }
}
