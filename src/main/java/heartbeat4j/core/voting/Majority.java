package heartbeat4j.core.voting;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.memberchange.MemberChange;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.Quorum;
import heartbeat4j.core.policy.VoteLease;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Computes how many votes ownership requires, and until when the received votes suffice. With
 * {@code quorum off}, and in a pair, a group is taken when all reachable nodes agree, and keeping
 * it requires no votes.
 */
public final class Majority {
    private final Collection<PeerOwnershipState> members;
    private final VoteLease lease;
    private final MemberChange change;
    private Policy policy;
    private Moment lastQuorumUntil = Moment.NEVER;

    Majority(
            Policy policy,
            Collection<PeerOwnershipState> members,
            VoteLease lease,
            MemberChange change) {
        this.change = change;
        this.policy = policy;
        this.members = members;
        this.lease = lease;
    }

    void setPolicy(Policy changed) {
        policy = changed;
    }

    /** False with {@code quorum off}, and between two nodes. */
    public boolean decides() {
        return policy.majorityDecides();
    }

    public int votesNeeded() {
        return decides()
                ? Quorum.majority(policy.nodes().size())
                : 1 + (int) members.stream().filter(PeerOwnershipState::mustAgree).count();
    }

    /** How many members may vote for another node without preventing a majority. */
    int votesToSpare() {
        return decides() ? policy.nodes().size() - votesNeeded() : 0;
    }

    /** When the peer's vote and acknowledgement expire. */
    Moment reliedOnUntil(PeerOwnershipState voter) {
        return lease.reliedOnUntil(voter.acknowledged(), voter.acknowledgedAt());
    }

    /** Until when the peers' votes, plus this node's if given, suffice. */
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

    /**
     * Until when a group that already runs here may continue. While the settings of the nodes
     * differ, a peer's backing counts like its vote, and every list that may be in force must be
     * satisfied.
     *
     * @param elected until when the ordinary votes suffice
     */
    Moment retainedUntil(Moment elected, Predicate<PeerOwnershipState> promised) {
        if (!change.reliesOnBacking()) {
            return elected;
        }
        Moment supported = supportedAt(promised).plus(policy.tiebreakHold());
        return change.isChanging() ? supported : Moment.later(elected, supported);
    }

    /** See {@link MemberChange#supportedAt}. */
    public Moment supportedAt(Predicate<PeerOwnershipState> promised) {
        Map<NodeName, Moment> votes = new TreeMap<>();
        members.stream().filter(promised).forEach(it -> votes.put(it.name(), it.acknowledgedAt()));
        return change.supportedAt(node -> votes.getOrDefault(node, Moment.LONG_AGO));
    }

    /** Until when a majority has acknowledged this node's heartbeats recently enough. */
    Moment quorateUntil() {
        if (!decides()) {
            return Moment.NEVER;
        }
        List<Moment> inContact = new ArrayList<>(List.of(Moment.NEVER));
        for (PeerOwnershipState member : members) {
            if (member.informed()) {
                inContact.add(reliedOnUntil(member));
            }
        }
        return last(inContact);
    }

    /** As {@link #quorateUntil}, and remembers it for {@link #expired}. */
    Moment recordQuorum(Moment now) {
        Moment until = quorateUntil();
        if (!now.reached(until)) {
            lastQuorumUntil = until;
        }
        return until;
    }

    /** Whether this daemon had quorum and lost it long enough ago that an owner would stop. */
    public boolean expired(Moment now) {
        return decides()
                && now.reached(retainedUntil(lastQuorumUntil, _ -> false))
                && now.reached(lastQuorumUntil);
    }

    private Moment last(List<Moment> moments) {
        int needed = votesNeeded();
        moments.sort(Collections.reverseOrder());
        return moments.size() < needed ? Moment.LONG_AGO : moments.get(needed - 1);
    }

    boolean quorate(Moment now) {
        return !decides() || 1 + inContact(now) >= votesNeeded();
    }

    private int inContact(Moment now) {
        int inContact = 0;
        for (PeerOwnershipState member : members) {
            if (member.informed() && !now.reached(reliedOnUntil(member))) {
                inContact++;
            }
        }
        return inContact;
    }

    /** The number of nodes in contact and the number required, for messages. */
    public String describe(Moment now) {

        return "%d of %d nodes in contact, %s"
                .formatted(
                        1 + inContact(now),
                        policy.nodes().size(),
                        decides() ? votesNeeded() + " required" : "none required (quorum off)");
    }
}
