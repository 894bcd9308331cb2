package heartbeat4j.core.ownership;

import heartbeat4j.core.Moment;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.Quorum;
import heartbeat4j.core.policy.VoteLease;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/**
 * How many votes it takes to own a group, and until when those suffice that there are. With {@code
 * quorum off}, and of two nodes, a group is taken when all who are heard agree, and no vote is
 * needed to keep it.
 */
final class Majority {
    private final Collection<PeerOwnershipState> members;
    private final VoteLease term;
    private Policy policy;
    private Moment lastQuorumUntil = Moment.NEVER;

    Majority(Policy policy, Collection<PeerOwnershipState> members, VoteLease term) {
        this.policy = policy;
        this.members = members;
        this.term = term;
    }

    void setPolicy(Policy changed) {
        policy = changed;
    }

    /** False with {@code quorum off}, and between two nodes. */
    boolean decides() {
        return policy.majorityDecides();
    }

    int votesNeeded() {
        return decides()
                ? Quorum.majority(policy.nodes().size())
                : 1 + (int) members.stream().filter(PeerOwnershipState::mustAgree).count();
    }

    /** So many members may vote for somebody else without preventing a majority. */
    int votesToSpare() {
        return decides() ? policy.nodes().size() - votesNeeded() : 0;
    }

    /** Until when a member's vote, or its hearing, can be relied on. */
    Moment reliedOnUntil(PeerOwnershipState voter) {
        return term.reliedOnUntil(voter.heardBeat(), voter.heardUsAt());
    }

    /** Until when the votes that were promised, and perhaps our own, suffice. */
    Moment supportedUntil(Predicate<PeerOwnershipState> promised, boolean ownVote) {
        List<Moment> votes = new ArrayList<>();
        for (PeerOwnershipState member : members) {
            if ((decides() || member.mustAgree()) && promised.test(member)) {
                votes.add(reliedOnUntil(member));
            }
        }
        if (ownVote) {
            votes.add(Moment.NEVER);
        }
        return last(votes);
    }

    /** Until when a majority of the members has heard us lately, and told us. */
    Moment quorateUntil() {
        if (!decides()) {
            return Moment.NEVER;
        }
        List<Moment> hearing = new ArrayList<>(List.of(Moment.NEVER));
        for (PeerOwnershipState member : members) {
            if (member.informed()) {
                hearing.add(reliedOnUntil(member));
            }
        }
        return last(hearing);
    }

    /** As {@link #quorateUntil}, and remembers it for {@link #expired}. */
    Moment recordQuorum(Moment now) {
        Moment until = quorateUntil();
        if (!now.reached(until)) {
            lastQuorumUntil = until;
        }
        return until;
    }

    /** This daemon had quorum, and for so long not any more that an owner would stop. */
    boolean expired(Moment now) {
        return decides() && now.reached(lastQuorumUntil);
    }

    private Moment last(List<Moment> moments) {
        int needed = votesNeeded();
        moments.sort(Collections.reverseOrder());
        return moments.size() < needed ? Moment.LONG_AGO : moments.get(needed - 1);
    }

    boolean quorate(Moment now) {
        return !decides() || 1 + hearing(now) >= votesNeeded();
    }

    private int hearing(Moment now) {
        int hearing = 0;
        for (PeerOwnershipState member : members) {
            if (member.informed() && !now.reached(reliedOnUntil(member))) {
                hearing++;
            }
        }
        return hearing;
    }

    /** How many of the members hear this node. */
    String words(Moment now) {

        return "%d of %d nodes hear each other here, %s"
                .formatted(
                        1 + hearing(now),
                        policy.nodes().size(),
                        decides() ? votesNeeded() + " are needed" : "none is needed: quorum off");
    }
}
