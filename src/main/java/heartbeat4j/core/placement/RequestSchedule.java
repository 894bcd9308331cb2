package heartbeat4j.core.placement;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;
import heartbeat4j.core.voting.ClaimState;
import heartbeat4j.core.voting.Electorate;

/** Decides when this node may request votes for one bundle, so that better nodes go first. */
public final class RequestSchedule {
    private final ClaimState claim;
    private final Ranking ranking;
    private final Electorate electorate;

    private Moment retryFrom = Moment.LONG_AGO;
    private Moment unownedSince = Moment.NEVER;

    /** Set for good once any node has held the bundle; until then, absent nodes are expected. */
    private boolean taken;

    RequestSchedule(ClaimState claim, Ranking ranking) {
        this.claim = claim;
        this.ranking = ranking;
        this.electorate = ranking.electorate();
    }

    /**
     * Records whether the bundle has an owner.
     *
     * @param occupied a peer may run the bundle
     */
    void observe(Moment now, boolean occupied) {
        // The wait for better nodes starts only once this node is willing to take over.
        boolean takes =
                electorate.willing()
                        && ranking.eligibility().excludes(electorate.self(), claim).isEmpty();
        boolean held = claim.stance().occupies();
        boolean unowned = takes && !occupied && !held;
        unownedSince = unowned ? Moment.earlier(unownedSince, now) : Moment.NEVER;
        taken = taken || held || electorate.takenByOther(now, claim.name());
    }

    /** Delays the next request. The vote may be split, so a higher-priority node retries sooner. */
    void timedOut(Moment now) {
        int place = 1 + ranking.place(claim);
        retryFrom = now.plus(Durations.part(Durations.times(electorate.voteTimeout(), place), 4));
    }

    /** The end of the pause after a request that has timed out. */
    Moment retryFrom() {
        return retryFrom;
    }

    /** Since when this node could take the bundle; {@link Moment#NEVER} while it cannot. */
    public Moment unownedSince() {
        return unownedSince;
    }

    /** When it is this node's turn: each better node gets one vote timeout first. */
    Moment turnAt(Moment now) {
        Moment second = unownedSince.plus(electorate.voteTimeout());
        if (!taken
                && !now.reached(second)
                && ranking.expected(now, claim.bundle().preferred(), claim)) {
            // Returning early spares each node from ranking all groups at a cold start.
            return second;
        }
        int better =
                taken ? ranking.eligibleBefore(now, claim) : ranking.expectedBefore(now, claim);
        if (better > 0 && electorate.peerMayLackLines()) {
            return Moment.NEVER;
        }
        return unownedSince.plus(Durations.times(electorate.voteTimeout(), better));
    }
}
