package heartbeat4j.protocol.ownership;

import static java.util.stream.Collectors.joining;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.safety.voting.Candidacies;
import heartbeat4j.protocol.safety.voting.Candidacy;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.Voting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Derives whether the groups would survive the clean stop of a member, from the heartbeats that
 * each node reports receiving. A vote needs heartbeats in both directions, so a node can be the
 * deciding voter although all members are alive.
 */
public final class CleanStops {
  private final Policy policy;
  private final Voting voting;
  private final Electorate electorate;
  private final Candidacies candidacies;

  /**
   * Why a stop would cause an outage.
   *
   * @param text the consequence and its cause
   * @param linkFailed false if the only cause is that members are absent
   */
  public record Obstacle(String text, boolean linkFailed) {
    /** The text with its remedy, for a refused operation such as "restart". */
    public String describeRefusalOf(String operation) {
      return linkFailed
          ? text + "; repair that link first"
          : "%s; repeat the %s when that node is back".formatted(text, operation);
    }
  }

  CleanStops(Policy policy, BundleTable table) {
    this.policy = policy;
    this.voting = table.voting();
    this.electorate = voting.electorate();
    this.candidacies = table.candidacies();
  }

  /** Why a shutdown of the node would stop another owner's groups, or leave its own stopped. */
  public Optional<Obstacle> findObstacle(Moment now, NodeName stopping) {
    return findObstacle(now, new Contacts(now, policy, electorate), stopping);
  }

  private Optional<Obstacle> findObstacle(Moment now, Contacts contacts, NodeName stopping) {
    return findDependentOwner(now, contacts, stopping)
        .or(() -> findStrandedGroups(now, contacts, stopping));
  }

  /**
   * The members whose stop a link failure makes unsafe. Empty while a member is absent or the
   * members change, because the reports of the nodes then differ without any fault.
   */
  public Map<NodeName, Obstacle> findObstaclesFromFailedLinks(Moment now) {
    Map<NodeName, Obstacle> obstacles = new TreeMap<>();
    Contacts contacts = new Contacts(now, policy, electorate);
    if (policy.nodes().size() > 2
        && !electorate.memberChange().blocksStarts()
        && policy.nodes().stream().allMatch(contacts::isPresent)
        && policy.nodes().stream().anyMatch(it -> !contacts.missingVoters(it).isEmpty())) {
      for (NodeName node : policy.nodes()) {
        findObstacle(now, contacts, node)
            .or(() -> findUnreleasedStorage(now, contacts, node))
            .ifPresent(it -> obstacles.put(node, it));
      }
    }
    return obstacles;
  }

  /** Without fencing, a successor may need the vote of every node that can own the storage. */
  private Optional<Obstacle> findUnreleasedStorage(Moment now, Contacts contacts, NodeName owner) {
    return candidacies.all().stream()
        .filter(it -> it.hasUnfencedStorage() && holds(now, owner, it))
        .map(it -> it.bundle().order())
        .flatMap(nodes ->
            nodes.stream()
                .flatMap(one ->
                    contacts.missingVoters(one).stream()
                        .filter(nodes::contains)
                        .flatMap(other -> describeLinkFaults(contacts, one, other))))
        .findFirst()
        .map(it ->
            new Obstacle(
                "its storage might wait for an operator, because " + it, /* linkFailed= */ true));
  }

  /** Why another owner needs the node's vote; this also forbids a planned restart. */
  Optional<Obstacle> findDependentOwner(Moment now, NodeName stopping) {
    return findDependentOwner(now, new Contacts(now, policy, electorate), stopping);
  }

  private Optional<Obstacle> findDependentOwner(Moment now, Contacts contacts, NodeName stopping) {
    return policy.nodes().stream()
        .filter(it -> !it.equals(stopping) && !hasMajorityWithout(contacts, it, stopping))
        .filter(it -> runsGroups(now, it) && contacts.areInContact(it, stopping))
        .findFirst()
        .map(owner ->
            describe(contacts, "%s would lose its majority and stop its groups", owner, stopping));
  }

  /** If no node is eligible for a group, only a lack of quorum is a matter of contact. */
  private Optional<Obstacle> findStrandedGroups(Moment now, Contacts contacts, NodeName stopping) {
    for (Candidacy candidacy : candidacies.all()) {
      ClaimState claim = candidacy.claim();
      if (!holds(now, stopping, candidacy) || voting.adminRules().isPinnedByMaintenance(claim)) {
        continue;
      }
      List<NodeName> eligible = eligibleSuccessors(now, claim, stopping);
      List<NodeName> successors =
          eligible.isEmpty() ? successorsWithoutQuorum(contacts, claim, stopping) : eligible;
      if (!successors.isEmpty()
          && successors.stream().noneMatch(it -> hasMajorityWithout(contacts, it, stopping))) {
        return Optional.of(
            describe(
                contacts,
                "%s would have no majority to take the groups over",
                successors.getFirst(),
                stopping));
      }
    }
    return Optional.empty();
  }

  /** Whether another node could take the bundle after the shutdown of this one. */
  boolean hasSuccessor(Moment now, ClaimState claim) {
    Contacts contacts = new Contacts(now, policy, electorate);
    return eligibleSuccessors(now, claim, policy.self()).stream()
        .anyMatch(it -> hasMajorityWithout(contacts, it, policy.self()));
  }

  private List<NodeName> eligibleSuccessors(Moment now, ClaimState claim, NodeName stopping) {
    return claim.bundle().order().stream()
        .filter(it -> !it.equals(stopping))
        .filter(it -> voting.eligibility().ineligibilityReason(now, it, claim).isEmpty())
        .toList();
  }

  private List<NodeName> successorsWithoutQuorum(
      Contacts contacts, ClaimState claim, NodeName stopping) {
    int votesToSpare = policy.nodes().size() - electorate.majority().votesNeeded();
    return claim.bundle().order().stream()
        .filter(it -> !it.equals(stopping) && contacts.isPresent(it))
        .filter(it -> contacts.missingVoters(it).size() > votesToSpare)
        .toList();
  }

  private boolean holds(Moment now, NodeName node, Candidacy candidacy) {
    return !candidacy.bundle().isEmpty()
        && electorate.stanceOf(now, node, candidacy.claim()).mayBeRunning();
  }

  private boolean runsGroups(Moment now, NodeName node) {
    if (node.equals(policy.self())) {
      return candidacies.all().stream().anyMatch(it -> holds(now, node, it));
    }
    PeerOwnershipState member = electorate.peer(node);
    return !candidacies.bundles().groupsOf(member.report().heldBundles()).isEmpty()
        || (!electorate.hasSameHaresources() && !member.report().heldBundles().isEmpty());
  }

  private boolean hasMajorityWithout(Contacts contacts, NodeName node, NodeName stopping) {
    if (!electorate.majority().isRequired()) {
      return true;
    }
    int lost = 1 + contacts.missingVotersOtherThan(node, stopping).size();
    return policy.nodes().size() - lost >= electorate.majority().votesNeeded();
  }

  private static Obstacle describe(
      Contacts contacts, String consequence, NodeName node, NodeName stopping) {
    List<NodeName> missing = contacts.missingVotersOtherThan(node, stopping);
    String links =
        missing.stream()
            .filter(contacts::isPresent)
            .flatMap(it -> describeLinkFaults(contacts, node, it))
            .collect(joining(" and "));
    return new Obstacle(
        consequence.formatted(node)
            + ", because it also lacks the vote of "
            + missing.stream().map(NodeName::text).collect(joining(", "))
            + (links.isEmpty() ? "" : ": " + links),
        !links.isEmpty());
  }

  private static Stream<String> describeLinkFaults(
      Contacts contacts, NodeName node, NodeName voter) {
    if (contacts.areInContact(node, voter)) {
      return Stream.of("heartbeats between %s and %s arrive too late".formatted(node, voter));
    }
    return Stream.concat(
        describeLoss(contacts, voter, node).stream(), describeLoss(contacts, node, voter).stream());
  }

  private static Optional<String> describeLoss(
      Contacts contacts, NodeName receiver, NodeName sender) {
    return contacts.receives(receiver, sender)
        ? Optional.empty()
        : Optional.of("%s receives no heartbeats from %s".formatted(receiver, sender));
  }
}
