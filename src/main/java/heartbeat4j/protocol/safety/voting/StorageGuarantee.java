package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps the exclusive storage of one bundle from being active twice where nothing can switch a node
 * off. A silent node may be cut off or hung, and still write to the disk, so neither its silence
 * nor the votes of a majority prove anything.
 *
 * <p>One node at a time has the right to start the storage. It gains that right when the former
 * owner hands the bundle over, or when every node that may run the bundle votes for it or is known
 * to be off. It keeps the right until it votes for another node or names a successor, so an owner
 * can restart its groups while its standby is down. The right also ends when the storage may have
 * become active elsewhere without a vote: by hand, or in another line.
 */
final class StorageGuarantee {
  private final ClaimState claim;
  private final Electorate electorate;
  private final ConfigConsistency consistency;
  private final AdminRules admin;
  private final ResourceTable resources;

  /** Whether a peer has voted for this node since this node's present request. */
  private final Predicate<PeerOwnershipState> hasVoted;

  /** Saves a search of all resources in each step. */
  private record Examined(Policy policy, Bundle bundle, List<Resource> storage) {}

  private Optional<Examined> examined = Optional.empty();
  private boolean hasRight;

  /**
   * The owner that had this node's last vote, unless this node has had the right since. Only its
   * handover counts: a former owner keeps reporting one for a while, also after this node has used
   * it and passed it on, or has helped a third node to gain the right.
   */
  private Optional<PeerOwnershipState> lastOwner = Optional.empty();

  /** Whether {@link #lastOwner} had named this node when it last had this node's vote. */
  private boolean wasHandoverAnnounced;

  StorageGuarantee(
      ClaimState claim,
      Voting voting,
      ResourceTable resources,
      Predicate<PeerOwnershipState> hasVoted) {
    this.claim = claim;
    this.electorate = voting.electorate();
    this.consistency = voting.consistency();
    this.admin = voting.adminRules();
    this.resources = resources;
    this.hasVoted = hasVoted;
  }

  /** Whether a takeover from that peer would need an operator, were it silent. */
  static boolean isAtStakeWith(Policy policy, PeerOwnershipState member) {
    return !policy.quorum().isWitness(member.name()) && policy.hasUnfencedStorage();
  }

  /**
   * A node that may run the storage, and may not know that the target's daemon has started. It may
   * still regard the target as off, and would then take the storage without the target's vote.
   */
  static Optional<NodeName> findUnawarePeer(
      Electorate electorate, ClaimState claim, NodeName target) {
    Generation generation =
        electorate.findPeer(target).map(it -> it.peer().generation()).orElse(Generation.UNKNOWN);
    return electorate.peers().stream()
        .filter(it -> !it.name().equals(target) && mayHold(claim, it))
        .filter(it -> !it.hasEchoed(target, generation))
        .map(PeerOwnershipState::name)
        .findFirst()
        .filter(_ -> !storageOf(electorate.policy(), claim.bundle()).isEmpty());
  }

  private static List<Resource> storageOf(Policy policy, Bundle bundle) {
    return bundle.groups().stream()
        .flatMap(it -> it.resources().stream())
        .filter(it -> policy.lacksFencing() && policy.fencing().exclusivity().includes(it))
        .toList();
  }

  /** Also ends the right if a reload has added storage, since no vote has covered that. */
  @SuppressWarnings("ReferenceEquality") // A comparison of the contents would cost as much.
  boolean applies() {
    if (examined.isEmpty()
        || examined.get().policy() != electorate.policy()
        || examined.get().bundle() != claim.bundle()) {
      List<Resource> before = examined.map(Examined::storage).orElse(List.of());
      List<Resource> storage = storageOf(electorate.policy(), claim.bundle());
      hasRight &= storage.stream().allMatch(it -> before.stream().anyMatch(it::isSameAs));
      examined = Optional.of(new Examined(electorate.policy(), claim.bundle(), storage));
    }
    return !examined.get().storage().isEmpty();
  }

  /**
   * Called in each evaluation, before the stance changes.
   *
   * @param claimed a peer reports that it may run the bundle
   */
  void update(Moment now, boolean hasOwnVote, boolean claimed) {
    if (!applies() || admin.isPinnedByMaintenance(claim)) {
      hasRight = false;
      lastOwner = Optional.empty();
      return;
    }
    boolean contested = claimed || electorate.anyPeerMatches(this::listsStorage);
    hasRight &= !contested;
    if (!hasRight && hasOwnVote && claim.stance().holdsVotes() && claim.handover().isEmpty()) {
      hasRight = (!contested && (isHandedOver() || hasAllVotes(now))) || runsAllStorage();
    }
    if (hasRight) {
      lastOwner = Optional.empty();
    }
  }

  /** After a reload, a peer may still be stopping the storage as a part of its former line. */
  private boolean listsStorage(PeerOwnershipState member) {
    return !member.state().hasEnded()
        && consistency.listsAsRunning(member.peer(), examined.orElseThrow().storage());
  }

  private boolean hasAllVotes(Moment now) {
    return !electorate.anyPeerMatches(it -> mayHold(claim, it) && !hasFreshVote(now, it));
  }

  /** A voter that has timed this node out may since have been handed the bundle. */
  private boolean hasFreshVote(Moment now, PeerOwnershipState member) {
    return hasVoted.test(member)
        && !now.hasReached(member.lastContactAt().plus(electorate.policy().timing().deadtime()));
  }

  /** A shutdown discards the owner's report, but not the handover that it has announced. */
  private boolean isHandedOver() {
    return isHandoverReported()
        || (wasHandoverAnnounced && lastOwner.filter(it -> it.state().hasEnded()).isPresent());
  }

  private boolean isHandoverReported() {
    return lastOwner
        .flatMap(it -> it.reportedHandover(claim.name()))
        .filter(it -> it.to().equals(electorate.self()))
        .isPresent();
  }

  /** This daemon or the previous one on this host had the right when it started that storage. */
  private boolean runsAllStorage() {
    return claim.stance() == Stance.OWNING && claim.bundle().allGroupsMatch(this::runsStorageOf);
  }

  private boolean runsStorageOf(GroupName group) {
    return resources.runsAll(group, electorate.policy().fencing().exclusivity()::includes);
  }

  /** A node cannot pass on a right that it lacks; the next owner then needs all votes. */
  boolean mayNameSuccessor(NodeName node) {
    return !isPending() && findUnawarePeer(electorate, claim, node).isEmpty();
  }

  /** Called in each evaluation while this node's vote is with that peer. */
  void onVotedFor(Moment now, NodeName node) {
    hasRight = false;
    lastOwner =
        electorate
            .findPeer(node)
            .filter(it ->
                List.of(Stance.OWNING, Stance.RELEASING).contains(it.stance(now, claim.name())));
    wasHandoverAnnounced = isHandoverReported();
  }

  void onSuccessorNamed() {
    hasRight = false;
  }

  /** Whether a vote that arrives may still change {@link #findAwaitedPeer}. */
  boolean isPending() {
    return applies() && !hasRight;
  }

  /**
   * Whether the group needs exclusive storage that must not start now. Storage that has run here
   * since the group was acquired is this node's, so its services may still be repaired or changed.
   */
  boolean holdsBack(GroupName group) {
    return applies() && (!hasRight || findAwaitedPeer().isPresent()) && !runsStorageOf(group);
  }

  boolean permitsAcquisition() {
    return !applies() || (hasRight && findAwaitedPeer().isEmpty());
  }

  /** A peer that may have the storage active, as far as this node knows; a dead one comes first. */
  Optional<PeerOwnershipState> findAwaitedPeer() {
    if (!applies()) {
      return Optional.empty();
    }
    List<PeerOwnershipState> awaited =
        electorate.peers().stream()
            .filter(it ->
                mayRunItUnderAnotherName(it)
                    || (!hasRight
                        && mayHold(claim, it)
                        && (it.peer().isDead() || !hasVoted.test(it))))
            .toList();
    return awaited.stream()
        .filter(it -> it.peer().isDead())
        .findFirst()
        .or(() -> awaited.stream().findFirst());
  }

  /** A reload may have removed a node from the line while that node still runs it. */
  private static boolean mayHold(ClaimState claim, PeerOwnershipState member) {
    return !member.state().hasEnded()
        && !member.isOffSinceBeforeRejoin()
        && (claim.mayBeOwnedBy(member.name())
            || member.report().stance(claim.name()).mayBeRunning());
  }

  /**
   * The votes concern the names of groups, so they say nothing about a disk that the peer's file
   * has in another line. While the peer answers, the nodes compare their resources instead.
   */
  private boolean mayRunItUnderAnotherName(PeerOwnershipState member) {
    return member.peer().isDead()
        && !member.state().hasEnded()
        && !electorate.policy().quorum().isWitness(member.name())
        && (consistency.hasDifferentHaresources(member.peer()) || listsStorage(member));
  }
}
