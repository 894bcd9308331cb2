package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.VoteLease;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.resources.OutdatedNodes;
import heartbeat4j.protocol.safety.memberchange.MemberChange;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The members of the cluster as this node knows them: their reports, votes and reachability. */
public final class Electorate {
  private final Map<NodeName, PeerOwnershipState> peersByName = new LinkedHashMap<>();

  /** The same peers; an evaluation scans them several times for each group. */
  private final CurrentPolicy policy;

  private final PeerOwnershipState[] peerArray;

  private final Transmitter transmitter;
  private final ConfigConsistency consistency;
  private final MemberChange memberChange;
  private final VoteLease voteLease;
  private final Majority majority;
  private OutdatedNodes outdated = OutdatedNodes.NONE;

  /** The penalty of each outdated node, with the groups that it may not take. */
  private final Map<NodeName, HealthPenalty> outdatedPenalties = new LinkedHashMap<>();

  private LocalView local =
      new LocalView(
          /* willing= */ false,
          HealthPenalty.NONE,
          /* identicalFiles= */ false,
          /* sameHaresources= */ false);

  /** What {@link #updateLocalView} computes once in each step, because every group needs it. */
  private record LocalView(
      boolean willing, HealthPenalty penalty, boolean identicalFiles, boolean sameHaresources) {}

  Electorate(
      CurrentPolicy policy,
      List<PeerOwnershipState> peers,
      ConfigConsistency consistency,
      Transmitter transmitter,
      MemberChange memberChange) {
    this.policy = policy;
    this.consistency = consistency;
    this.transmitter = transmitter;
    this.memberChange = memberChange;
    this.voteLease = new VoteLease(policy.get());
    this.majority = new Majority(policy, peersByName.values(), voteLease, memberChange);
    peers.forEach(peer -> peersByName.put(peer.name(), peer));
    this.peerArray = peers.toArray(PeerOwnershipState[]::new);
  }

  public void onPolicyChanged() {
    voteLease.reconfigure(policy.get(), nextMessageSequence());
  }

  /** Records whether this node takes groups (quorum aside), and its health penalties. */
  public void updateLocalView(boolean willing, HealthPenalty penalty) {
    local =
        new LocalView(
            willing,
            penalty,
            consistency.isIdenticalOnAllPeers(),
            consistency.isHaresourcesAgreed());
  }

  /** Call in each step, after {@link #updateLocalView}. */
  public void setOutdatedNodes(OutdatedNodes nodes) {
    outdated = nodes;
    outdatedPenalties.clear();
    for (NodeName node : nodes.nodes().keySet()) {
      outdatedPenalties.put(node, nodes.restrict(node, penaltyOf(node)));
    }
  }

  public OutdatedNodes outdatedNodes() {
    return outdated;
  }

  /** Whether the node has missed a change of one of the bundle's groups. */
  public boolean isOutdatedFor(NodeName node, ClaimState claim) {
    return outdated.contains(node) && claim.bundle().anyGroupMatches(it -> outdated.bars(node, it));
  }

  public Policy policy() {
    return policy.get();
  }

  public HealthPenalty ownPenalty() {
    return local.penalty();
  }

  /** See {@link ConfigConsistency#isIdenticalOnAllPeers}. */
  public boolean isConfigIdenticalOnAllPeers() {
    return local.identicalFiles();
  }

  /** Whether the only peer uses Heartbeat 3's protocol. */
  public boolean hasLegacyPeer() {
    return peersByName.size() == 1 && anyPeerMatches(PeerOwnershipState::usesLegacyProtocol);
  }

  /** The state of a node that is known to be a peer. */
  public PeerOwnershipState peer(NodeName name) {
    return peersByName.get(name);
  }

  /** The peer, if there is exactly one. */
  public Optional<PeerOwnershipState> onlyPeer() {
    return peersByName.size() == 1
        ? Optional.of(peersByName.values().iterator().next())
        : Optional.empty();
  }

  /** Whether all live nodes have the same haresources. */
  public boolean hasSameHaresources() {
    return local.sameHaresources();
  }

  /** Whether the node has another haresources, and would start what runs here now. */
  public boolean wouldRestartUnderOtherHaresources(NodeName node, ClaimState claim) {
    PeerOwnershipState target = peer(node);
    return consistency.hasDifferentHaresources(target.peer())
        && !claim.activeResources().isEmpty()
        && consistency.resourcesAlsoActiveOn(target.peer(), claim.activeResources()).isEmpty();
  }

  /**
   * Whether the node is a peer that has none of the bundle's groups in its haresources, and does
   * not run their active resources under other names either.
   */
  public boolean lacksBundle(NodeName node, ClaimState claim) {
    if (policy.get().movesWholeResourceSets() || claim.bundle().isEmpty() || node.equals(self())) {
      return false;
    }
    Peer target = peer(node).peer();
    return claim.bundle().allGroupsMatch(group -> consistency.lacksGroup(target, group))
        && consistency.resourcesAlsoActiveOn(target, claim.activeResources()).isEmpty();
  }

  /** Whether the peer's haresources may have a line of the bundle in another form. */
  public boolean mayHaveOtherLine(NodeName node, ClaimState claim) {
    return claim.bundle().anyGroupMatches(it -> consistency.mayLackLine(peer(node).peer(), it));
  }

  /** The checksums of the group names from which {@link #lacksBundle} follows. */
  public List<SortedSet<String>> groupsOfPeersWithOtherHaresources() {
    return hasSameHaresources()
        ? List.of()
        : consistency.livePeers().stream()
            .flatMap(it -> consistency.filesOf(it).held().stream())
            .map(ConfigDigest.Held::groups)
            .toList();
  }

  public boolean isWillingToOwnGroups() {
    return local.willing();
  }

  public NodeName self() {
    return policy.get().self();
  }

  public Optional<PeerOwnershipState> findPeer(NodeName name) {
    return Optional.ofNullable(peersByName.get(name));
  }

  public Collection<PeerOwnershipState> peers() {
    return peersByName.values();
  }

  /** The sequence number of the first heartbeat that can carry a decision made now. */
  public long nextMessageSequence() {
    return transmitter.lastSentSequence() + 1;
  }

  public Duration voteTimeout() {
    return voteLease.timeout();
  }

  /** The longest vote timeout of any member. */
  public Duration longestVoteTimeout() {
    Duration longest = voteTimeout();
    for (PeerOwnershipState member : peerArray) {
      longest = Durations.longer(longest, member.voteTimeout());
    }
    return longest;
  }

  // ---- votes ----

  /** The vote and quorum arithmetic. */
  public Majority majority() {
    return majority;
  }

  public boolean hasQuorum(Moment now) {
    return majority.hasQuorum(now);
  }

  Moment wakeAt(Moment now) {
    Moment wake = hasQuorum(now) ? majority.quorumExpiresAt() : Moment.NEVER;
    wake = Moment.earlier(wake, majority.startupGraceWakeAt(now));
    for (PeerOwnershipState member : peerArray) {
      if (member.peer().isDead() && !member.isGone(now)) {
        wake = Moment.earlier(wake, member.goneAt());
      }
    }
    return wake;
  }

  /** Whether a peer votes for a node that is unreachable from here and may own the group. */
  boolean hasVoteForUnreachableNode(GroupName group) {
    return anyPeerMatches(voter ->
        voter
            .reportedVote(group)
            .flatMap(this::findPeer)
            .filter(it -> !it.peer().isAlive())
            .isPresent());
  }

  /**
   * A peer whose vote the candidate requires but cannot get, because heartbeats pass only from that
   * peer to the candidate. With quorum, the candidate itself reports a lack of votes.
   */
  public Optional<NodeName> findVoterOutOfReach(NodeName candidate) {
    Optional<OwnershipReport> report = peer(candidate).ownershipReport();
    if (majority.isRequired() || report.isEmpty()) {
      return Optional.empty();
    }
    return peersByName.values().stream()
        .filter(it -> it.isVoteRequired() && report.get().findEcho(it.name()).isPresent())
        .filter(
            it -> it.ownershipReport().filter(own -> own.findEcho(candidate).isEmpty()).isPresent())
        .map(PeerOwnershipState::name)
        .findFirst();
  }

  /**
   * A live peer that may not yet regard the absent nodes as gone. A new generation counts their
   * silence from its own start, and neither elects an owner nor starts a group before its timeout.
   */
  public Optional<NodeName> findPeerWaitingForAbsentNodes(Moment now) {
    if (!anyPeerMatches(it -> it.isGone(now))) {
      return Optional.empty();
    }
    return peersByName.values().stream()
        .filter(it -> it.hasTwoWayContact() && !it.hasReportedFor(now, it.voteTimeout()))
        .map(PeerOwnershipState::name)
        .findFirst();
  }

  /** The peers that vote for a node other than this one. */
  public Stream<PeerOwnershipState> peersVotingForOthers(GroupName group) {
    return peersByName.values().stream()
        .filter(each -> each.reportedVote(group).filter(to -> !to.equals(self())).isPresent());
  }

  // ---- fencing ----

  /** Whether a peer has received newer heartbeats from the node: it is only unreachable here. */
  public boolean isReachableElsewhere(PeerOwnershipState silent) {
    return echoesOf(silent)
        .anyMatch(echo -> silent.peer().isNewerHeartbeat(echo.generation(), echo.beat()));
  }

  /**
   * Whether the node is dead from here, but a peer still receives it. Such a node is not fenced, so
   * only the votes of the peers that reach it protect its groups.
   */
  boolean isReachableOnlyElsewhere(PeerOwnershipState member) {
    return member.peer().isDead() && isReachableElsewhere(member);
  }

  /** Whether only fencing prevents dual ownership, so that all nodes must know who is off. */
  public boolean reliesOnFencing() {
    return !majority.isRequired() && policy.get().fenceDevice().isPresent();
  }

  /** Whether a peer receives a newer generation of the node than any known here to have ended. */
  public boolean hasRestartedElsewhere(PeerOwnershipState silent) {
    Generation endedGeneration = silent.generationOffOr(silent.peer().generation());
    return reliesOnFencing()
        && silent.peer().isDead()
        && echoesOf(silent).anyMatch(echo -> echo.generation().compareTo(endedGeneration) > 0);
  }

  private Stream<OwnershipReport.Echo> echoesOf(PeerOwnershipState silent) {
    return peersByName.values().stream()
        .filter(each -> each != silent)
        .flatMap(each -> each.ownershipReport().stream())
        .flatMap(report -> report.findEcho(silent.name()).stream());
  }

  /** Whether a peer still considers the node off, and would take over without fencing it. */
  boolean isReportedOff(Moment now, NodeName node) {
    return reliesOnFencing() && anyPeerMatches(each -> !each.isGone(now) && reportsOff(each, node));
  }

  private static boolean reportsOff(PeerOwnershipState reporter, NodeName node) {
    return reporter.peer().fencingState().silent().stream()
        .anyMatch(it -> it.off() && it.node().equals(node));
  }

  // ---- claims ----

  /** Whether another node owns the group or may still be running it. */
  public boolean mayBeRunningOnPeer(Moment now, GroupName group) {
    return anyPeerMatches(member -> member.mayBeRunning(now, group));
  }

  /** Whether a current report says that a peer runs or is stopping the group. */
  public boolean isHeldByPeer(Moment now, GroupName group) {
    return anyPeerMatches(
        it -> it.state().isReportCurrent() && it.stance(now, group).mayBeRunning());
  }

  /** Whether another node requests or holds the group. */
  boolean isClaimedByPeer(Moment now, GroupName group) {
    return anyPeerMatches(member -> member.stance(now, group).holdsVotes());
  }

  /** A loop, because this runs for each group in each step, which is too often for a stream. */
  public boolean anyPeerMatches(Predicate<PeerOwnershipState> filter) {
    for (PeerOwnershipState member : peerArray) {
      if (filter.test(member)) {
        return true;
      }
    }
    return false;
  }

  /** The known owners of the group; there can be two only without quorum. */
  public List<NodeName> ownersOf(Moment now, ClaimState claim) {
    return policy.get().nodes().stream()
        .filter(node -> stanceOf(now, node, claim) == Stance.OWNING)
        .toList();
  }

  /** As {@link #ownersOf} for all owned bundles, without asking each peer about each of them. */
  public Map<GroupName, List<NodeName>> ownersByBundle(Moment now, List<ClaimState> claims) {
    List<GroupName> own =
        claims.stream().filter(it -> it.stance() == Stance.OWNING).map(ClaimState::name).toList();
    Map<GroupName, List<NodeName>> owners = new LinkedHashMap<>();
    for (NodeName node : policy.get().nodes()) {
      for (GroupName bundle : node.equals(self()) ? own : ownedBundles(now, peer(node))) {
        owners.computeIfAbsent(bundle, _ -> new ArrayList<>()).add(node);
      }
    }
    return owners;
  }

  private static List<GroupName> ownedBundles(Moment now, PeerOwnershipState member) {
    return member.isGone(now) ? List.of() : member.report().ownedBundles();
  }

  public Stance stanceOf(Moment now, NodeName node, ClaimState claim) {
    return node.equals(self()) ? claim.stance() : peersByName.get(node).stance(now, claim.name());
  }

  /** Whether the only peer has a different haresources, and so may not know a group. */
  public boolean mayPeerHaveOtherGroups() {
    return peersByName.size() == 1
        && !policy.get().movesWholeResourceSets()
        && !hasSameHaresources();
  }

  /** The node's health penalty for the bundle: the highest of its groups. */
  public int healthPenaltyOf(NodeName node, ClaimState claim) {
    HealthPenalty penalty = penaltyOf(node);
    return penalty.isNone()
        ? 0
        : claim.bundle().groupNames().stream().mapToInt(penalty::penaltyFor).max().orElse(0);
  }

  public boolean hasAnyHealthPenalty() {
    return !local.penalty().isNone()
        || !outdatedPenalties.isEmpty()
        || anyPeerMatches(it -> !it.peer().healthReport().penalty().isNone());
  }

  HealthPenalty penaltyOf(NodeName node) {
    if (outdatedPenalties.containsKey(node)) {
      return outdatedPenalties.get(node);
    }
    return node.equals(self())
        ? local.penalty()
        : peersByName.get(node).peer().healthReport().penalty();
  }

  /** Whether a required check of the bundle fails on the node, or {@link #isOutdatedFor} holds. */
  public boolean failsRequiredCheck(NodeName node, ClaimState claim) {
    HealthPenalty penalty = penaltyOf(node);
    return !penalty.isNone() && claim.bundle().anyGroupMatches(penalty::isBarredFrom);
  }

  public MemberChange memberChange() {
    return memberChange;
  }

  /** The groups that peers report handing over to this node. */
  public List<GroupName> incomingHandoverBundles() {
    return peersByName.values().stream()
        .filter(PeerOwnershipState::hasTwoWayContact)
        .flatMap(member -> member.report().handovers().stream())
        .filter(entry -> entry.handover().orElseThrow().to().equals(self()))
        .map(OwnershipReport.Entry::group)
        .toList();
  }

  /** A peer's handover of the group to this node. */
  public Optional<Handover> incomingHandover(GroupName group) {
    return peersByName.values().stream()
        .flatMap(member -> member.reportedHandover(group).stream())
        .filter(handover -> handover.to().equals(self()))
        .findFirst();
  }
}
