package heartbeat4j.core.voting;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.resource.GroupName;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Casts this node's single vote for each group. A vote stays with a node until that node reports
 * that it neither runs nor requests the group, or is {@link PeerOwnershipState#gone}. So no two
 * nodes have a majority at the same time.
 */
final class Voter {
    private final Electorate electorate;
    private final Moment startedAt;
    private final Map<GroupName, NodeName> votes = new LinkedHashMap<>();

    Voter(Electorate electorate, Moment startedAt) {
        this.electorate = electorate;
        this.startedAt = startedAt;
    }

    Optional<NodeName> vote(GroupName group) {
        return Optional.ofNullable(votes.get(group));
    }

    /**
     * Updates the votes for these groups; returns true if one has changed.
     *
     * @param free this node may vote for a candidate that is not yet an owner
     */
    boolean settle(
            Moment now, Collection<GroupName> groups, boolean free, Map<GroupName, Candidacy> own) {
        boolean changed = false;
        for (GroupName group : groups) {
            NodeName before = votes.get(group);
            if (before != null && free(now, group, before, own)) {
                votes.remove(group);
            }
            if (!votes.containsKey(group) && votes.size() < OwnershipReport.ENTRIES_MAX) {
                choose(now, group, Optional.ofNullable(own.get(group)), free)
                        .ifPresent(node -> votes.put(group, node));
            }
            changed |= !Objects.equals(before, votes.get(group));
        }
        return changed;
    }

    /**
     * The vote as heartbeats report it. A vote stays with its node through a release and the next
     * request, so it must not elect that node while another one may run the group.
     */
    Optional<NodeName> reportedVote(Moment now, GroupName group) {
        return vote(group)
                .filter(node -> !requests(now, node, group) || mayElect(now, node, group));
    }

    private boolean requests(Moment now, NodeName node, GroupName group) {
        return electorate
                .member(node)
                .filter(it -> it.stance(now, group) == Stance.ASKING)
                .isPresent();
    }

    private boolean mayElect(Moment now, NodeName node, GroupName group) {
        return !electorate.memberChange().holdsStarts()
                && mayChoose(now)
                && !electorate.any(
                        it -> !it.name().equals(node) && it.stance(now, group).occupies());
    }

    /** The groups in haresources, plus any that a peer reports: its file may be newer. */
    Set<GroupName> named(Map<GroupName, Candidacy> own) {
        Set<GroupName> names = new LinkedHashSet<>(own.keySet());
        names.addAll(votes.keySet());
        for (PeerOwnershipState member : electorate.members()) {
            member.ownershipReport()
                    .ifPresent(
                            reported ->
                                    reported.entries().forEach(word -> names.add(word.group())));
        }
        return names;
    }

    private boolean free(
            Moment now, GroupName group, NodeName node, Map<GroupName, Candidacy> own) {
        if (node.equals(electorate.self())) {
            return !own.containsKey(group) || !own.get(group).stance().holdsVotes();
        }
        Optional<PeerOwnershipState> member = electorate.member(node);
        return member.isEmpty()
                || member.get().gone(now)
                || (member.get().believed() && !member.get().stance(now, group).holdsVotes());
    }

    /**
     * Whether the votes of this node's previous generation have expired, or every peer has reported
     * to this generation or is gone.
     */
    boolean mayChoose(Moment now) {
        boolean told = !electorate.any(each -> !each.informed() && !each.gone(now));
        // An earlier vote for a node that may still run the group binds until that node is off.
        boolean over = now.reached(startedAt.plus(electorate.longestVoteTimeout()));
        return told || (over && !electorate.any(each -> unaccounted(now, each)));
    }

    private boolean unaccounted(Moment now, PeerOwnershipState member) {
        // A node that changes its members joins before the startup wait for its peers has ended.
        boolean awaited = !member.peer().heard() && !member.peer().dead();
        return member.awaitsFence()
                || (awaited && electorate.reliesOnFences())
                || (member.fenceable() && !member.believed() && !member.gone(now));
    }

    /** When the votes of the previous generation expire. */
    Moment wakeAt(Moment now) {
        Moment at = startedAt.plus(electorate.longestVoteTimeout());
        return now.reached(at) ? Moment.NEVER : at;
    }

    /**
     * An owner gets the vote even from a node that may not choose: while the owner has a majority,
     * no other node can have one.
     */
    private Optional<NodeName> choose(
            Moment now, GroupName group, Optional<Candidacy> own, boolean free) {
        if (own.filter(it -> it.stance().holdsVotes()).isEmpty()
                && !electorate.wantedByOther(now, group)) {
            return Optional.empty();
        }
        // The highest-priority node for each stance.
        Map<Stance, NodeName> first = new TreeMap<>();
        for (NodeName node : own.map(Candidacy::priority).orElseGet(electorate.policy()::nodes)) {
            first.putIfAbsent(stance(now, node, group, own), node);
        }
        if (first.containsKey(Stance.OWNING) || !free) {
            return Optional.ofNullable(first.get(Stance.OWNING));
        }
        boolean runs = first.containsKey(Stance.FOUND) || first.containsKey(Stance.RELEASING);
        return Optional.ofNullable(first.get(runs ? Stance.FOUND : Stance.ASKING))
                .filter(
                        node ->
                                !first.containsKey(Stance.RELEASING)
                                        || receives(node, first.get(Stance.RELEASING)));
    }

    /** A candidate waits for another node's stop only if it receives that node's heartbeats. */
    private boolean receives(NodeName candidate, NodeName other) {
        return electorate.member(candidate).filter(it -> it.misses(other)).isEmpty();
    }

    /** A vote is useless to a candidate that cannot receive it; an owner may receive it later. */
    private Stance stance(Moment now, NodeName node, GroupName group, Optional<Candidacy> own) {
        if (node.equals(electorate.self())) {
            return own.map(Candidacy::stance).orElse(Stance.IDLE);
        }
        PeerOwnershipState member = electorate.member(node).orElseThrow();
        Stance reported = member.stance(now, group);
        boolean asks = reported == Stance.ASKING || reported == Stance.FOUND;
        boolean early = reported == Stance.ASKING && electorate.believedOff(now, node);
        return early || (asks && !member.informed()) ? Stance.IDLE : reported;
    }
}
