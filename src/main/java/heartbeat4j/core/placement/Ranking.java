package heartbeat4j.core.placement;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.OwnershipReport.Handover;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.voting.Bundle;
import heartbeat4j.core.voting.ClaimState;
import heartbeat4j.core.voting.Electorate;
import heartbeat4j.core.voting.Eligibility;
import heartbeat4j.core.voting.PeerOwnershipState;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Orders the nodes that may take a bundle, by haresources, health and any pending handover. */
public record Ranking(Electorate electorate, Eligibility eligibility) {
    public Placement placement(Moment now, ClaimState claim) {
        List<Placement.Candidate> places = new ArrayList<>();
        for (NodeName node : claim.bundle().order()) {
            boolean owns = electorate.stance(now, node, claim) == Stance.OWNING;
            places.add(
                    new Placement.Candidate(
                            node,
                            owns,
                            eligibility.unable(now, node, claim),
                            electorate.penalty(node, claim)));
        }
        return new Placement(places);
    }

    /** See {@link Placement#verdict}. */
    Optional<Placement.Verdict> verdict(
            Moment now, ClaimState claim, Function<NodeName, Optional<String>> stays) {
        return placement(now, claim).verdict(takeoverOrder(claim), stays);
    }

    /** The takeover order. Groups are spread only while all nodes would compute the same spread. */
    private List<NodeName> takeoverOrder(ClaimState claim) {
        return electorate.hasIdenticalFiles() ? claim.bundle().spread() : claim.bundle().order();
    }

    int place(ClaimState claim) {
        return claim.bundle().order().indexOf(electorate.self());
    }

    /** The nodes by priority; the target of a handover comes first. */
    List<NodeName> order(ClaimState claim) {
        List<NodeName> order =
                Placement.byHealth(takeoverOrder(claim), node -> electorate.penalty(node, claim));
        handover(claim).map(Handover::to).filter(order::remove).ifPresent(order::addFirst);
        return order;
    }

    /** The pending handover of the bundle, by this node or by a peer. */
    public Optional<Handover> handover(ClaimState claim) {
        if (!electorate.any(PeerOwnershipState::handsOver)) {
            return claim.handover();
        }
        return claim.handover()
                .or(
                        () ->
                                electorate.members().stream()
                                        .flatMap(member -> member.handover(claim.name()).stream())
                                        .findFirst());
    }

    private List<NodeName> before(List<NodeName> order) {
        int place = order.indexOf(electorate.self());
        return place < 0 ? order : order.subList(0, place);
    }

    /** The number of eligible nodes with a higher priority than this node. */
    public int eligibleBefore(Moment now, ClaimState claim) {
        List<NodeName> order = order(claim);
        return (int)
                before(order).stream()
                        .filter(node -> eligibility.eligible(now, node, claim))
                        .count();
    }

    /**
     * Like {@link #eligibleBefore}, for a cold start, when the group has never had an owner. Nodes
     * often start together, as when a switch comes up, so joining nodes count too: otherwise a node
     * whose link is not yet stable would lose its groups.
     */
    int expectedBefore(Moment now, ClaimState claim) {
        List<NodeName> home = before(takeoverOrder(claim));
        // Two nodes would wait for each other: the preferred node takes the group, and hands it
        // over if the peer is healthier.
        List<NodeName> order = electorate.members().size() == 1 ? home : before(order(claim));
        return (int)
                claim.bundle().order().stream()
                        .filter(node -> home.contains(node) || order.contains(node))
                        .filter(node -> expected(now, node, claim))
                        .count();
    }

    /** Whether the node is a peer that is eligible for the group or is about to join. */
    boolean expected(Moment now, NodeName node, ClaimState claim) {
        return !node.equals(electorate.self())
                && eligibility.excludes(node, claim).isEmpty()
                && (eligibility.eligible(now, node, claim) || electorate.peer(node).joins());
    }

    /** Whether this node is next in line for a group that the given node owns. */
    public boolean isSuccessor(Moment now, ClaimState claim, NodeName owner) {
        if (electorate.onlyPeer().isPresent()) {
            return !claim.stance().occupies();
        }
        return electorate.owners(now, claim).equals(List.of(owner))
                && eligibility.eligible(now, electorate.self(), claim)
                && before(order(claim)).stream()
                        .noneMatch(
                                node ->
                                        !node.equals(owner)
                                                && eligibility.eligible(now, node, claim));
    }

    boolean betterNodeRequests(Moment now, ClaimState claim) {
        List<NodeName> order = order(claim);
        return before(order).stream()
                .anyMatch(
                        node ->
                                eligibility.eligible(now, node, claim)
                                        && electorate.peer(node).stance(now, claim.name())
                                                == Stance.ASKING);
    }

    Optional<NodeName> bestOther(Moment now, ClaimState claim) {
        return placement(now, claim)
                .eligible(takeoverOrder(claim))
                .filter(node -> !node.equals(electorate.self()))
                .findFirst();
    }

    /** The failback target. A spread bundle fails back only to its preferred node. */
    Optional<NodeName> failbackTarget(Moment now, ClaimState claim) {
        Bundle bundle = claim.bundle();
        return bundle.preferred().equals(electorate.self())
                ? Optional.empty()
                : placement(now, claim)
                        .failbackTarget(electorate.self())
                        .filter(
                                node ->
                                        bundle.spreadIndex().isEmpty()
                                                || node.equals(bundle.preferred()));
    }
}
