package heartbeat4j.protocol.placement;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.resources.OutdatedNodes;
import heartbeat4j.protocol.safety.voting.Bundle;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.Eligibility;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Orders the nodes that may take a bundle, by haresources, health and any pending handover. */
public record Ranking(Electorate electorate, Eligibility eligibility) {
  public Placement buildPlacement(Moment now, ClaimState claim) {
    List<Placement.Candidate> candidates = new ArrayList<>();
    for (NodeName node : claim.bundle().order()) {
      boolean owns = electorate.stanceOf(now, node, claim) == Stance.OWNING;
      candidates.add(
          new Placement.Candidate(
              node,
              owns,
              reasonNotToMoveTo(now, node, claim),
              electorate.healthPenaltyOf(node, claim)));
    }
    return new Placement(candidates);
  }

  /**
   * A peer that lacks the group cannot accept a handover. It still gets its turn at an unowned
   * group, because it may be about to load the same haresources.
   */
  private Optional<String> reasonNotToMoveTo(Moment now, NodeName node, ClaimState claim) {
    Optional<String> reason = eligibility.ineligibilityReason(now, node, claim);
    return reason.isEmpty() && electorate.lacksBundle(node, claim)
        ? Optional.of("does not have the group in its haresources")
        : reason;
  }

  /** See {@link Placement#chooseOwner}. */
  Optional<Placement.Verdict> chooseOwner(
      Moment now, ClaimState claim, Function<NodeName, Optional<String>> reasonToStay) {
    return buildPlacement(now, claim).chooseOwner(takeoverOrder(claim), reasonToStay);
  }

  /**
   * The takeover order. Groups are spread only while all nodes would compute the same spread, and
   * outdated nodes come last.
   */
  private List<NodeName> takeoverOrder(ClaimState claim) {
    List<NodeName> order =
        electorate.isConfigIdenticalOnAllPeers()
            ? claim.bundle().loadSpreadOwnerOrder()
            : claim.bundle().order();
    OutdatedNodes outdated = electorate.outdatedNodes();
    return outdated.nodes().isEmpty()
        ? order
        : order.stream().sorted(Comparator.comparing(outdated::contains)).toList();
  }

  int ownRank(ClaimState claim) {
    return claim.bundle().order().indexOf(electorate.self());
  }

  /** The nodes by priority; the target of a handover comes first. */
  List<NodeName> priorityOrder(ClaimState claim) {
    List<NodeName> order =
        electorate.hasAnyHealthPenalty()
            ? Placement.sortByHealth(
                takeoverOrder(claim), node -> electorate.healthPenaltyOf(node, claim))
            : new ArrayList<>(takeoverOrder(claim));
    pendingHandover(claim).map(Handover::to).filter(order::remove).ifPresent(order::addFirst);
    return order;
  }

  /** The pending handover of the bundle, by this node or by a peer. */
  public Optional<Handover> pendingHandover(ClaimState claim) {
    Optional<Handover> handover = claim.handover();
    for (PeerOwnershipState member : electorate.peers()) {
      if (handover.isEmpty() && !member.report().handovers().isEmpty()) {
        handover = member.reportedHandover(claim.name());
      }
    }
    return handover;
  }

  private List<NodeName> higherPriorityNodes(List<NodeName> order) {
    int rank = order.indexOf(electorate.self());
    return rank < 0 ? order : order.subList(0, rank);
  }

  /** The number of eligible nodes with a higher priority than this node. */
  public int countBetterEligibleNodes(Moment now, ClaimState claim) {
    int count = 0;
    for (NodeName node : higherPriorityNodes(priorityOrder(claim))) {
      if (eligibility.ineligibilityReason(now, node, claim).isEmpty()) {
        count++;
      }
    }
    return count;
  }

  /**
   * Like {@link #countBetterEligibleNodes}, for a cold start, when the group has never had an
   * owner. Nodes often start together, as when a switch comes up, so joining nodes count too:
   * otherwise a node whose link is not yet stable would lose its groups.
   */
  int countBetterNodesAtColdStart(Moment now, ClaimState claim) {
    List<NodeName> aheadByConfig = higherPriorityNodes(takeoverOrder(claim));
    // Two nodes would wait for each other: the preferred node takes the group, and hands it
    // over if the peer is healthier.
    List<NodeName> aheadByPriority =
        electorate.peers().size() == 1 ? aheadByConfig : higherPriorityNodes(priorityOrder(claim));
    return (int)
        claim.bundle().order().stream()
            .filter(node -> aheadByConfig.contains(node) || aheadByPriority.contains(node))
            .filter(node -> isEligibleOrJoiningPeer(now, node, claim))
            .count();
  }

  /** Whether the node is a peer that is eligible for the group or is about to join. */
  boolean isEligibleOrJoiningPeer(Moment now, NodeName node, ClaimState claim) {
    return !node.equals(electorate.self())
        && eligibility.exclusionReason(now, node, claim).isEmpty()
        && (eligibility.isEligible(now, node, claim) || isJoining(electorate.peer(node)));
  }

  private static boolean isJoining(PeerOwnershipState member) {
    return member.isLiveMember() && !member.isReadyToOwnGroups();
  }

  /** Whether this node is next in line for a group that the given node owns. */
  public boolean isNextInLineAfter(Moment now, ClaimState claim, NodeName owner) {
    if (electorate.onlyPeer().isPresent()) {
      return !claim.stance().mayBeRunning();
    }
    return electorate.ownersOf(now, claim).equals(List.of(owner))
        && eligibility.isEligible(now, electorate.self(), claim)
        && higherPriorityNodes(priorityOrder(claim)).stream()
            .noneMatch(node -> !node.equals(owner) && eligibility.isEligible(now, node, claim));
  }

  boolean isBetterNodeRequesting(Moment now, ClaimState claim) {
    List<NodeName> order = priorityOrder(claim);
    return higherPriorityNodes(order).stream()
        .anyMatch(node ->
            eligibility.isEligible(now, node, claim)
                && electorate.peer(node).stance(now, claim.name()) == Stance.ASKING);
  }

  Optional<NodeName> bestEligiblePeer(Moment now, ClaimState claim) {
    return eligiblePeers(now, claim).findFirst();
  }

  /** The peers that could take the bundle now, best first. */
  Stream<NodeName> eligiblePeers(Moment now, ClaimState claim) {
    return buildPlacement(now, claim)
        .eligibleNodes(takeoverOrder(claim))
        .filter(node -> !node.equals(electorate.self()));
  }

  /** The failback target. A spread bundle fails back only to its preferred node. */
  Optional<NodeName> failbackTarget(Moment now, ClaimState claim) {
    Bundle bundle = claim.bundle();
    return bundle.preferredNode().equals(electorate.self())
        ? Optional.empty()
        : buildPlacement(now, claim)
            .failbackTarget(electorate.self())
            .filter(node -> bundle.spreadIndex().isEmpty() || node.equals(bundle.preferredNode()));
  }
}
