package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.GroupName;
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
 * that it neither runs nor requests the group, or is {@link PeerOwnershipState#isGone}. So no two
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

  Optional<NodeName> currentVote(GroupName group) {
    return Optional.ofNullable(votes.get(group));
  }

  /**
   * Updates the votes for these groups; returns true if one has changed.
   *
   * @param mayElect whether this node may vote for a candidate that is not yet an owner
   */
  boolean updateVotes(
      Moment now,
      Collection<GroupName> groups,
      boolean mayElect,
      Map<GroupName, Candidacy> candidacies) {
    boolean changed = false;
    for (GroupName group : groups) {
      NodeName before = votes.get(group);
      if (before != null && mayWithdrawVote(now, group, before, candidacies)) {
        votes.remove(group);
      }
      if (!votes.containsKey(group) && votes.size() < OwnershipReport.ENTRIES_MAX) {
        chooseNodeToVoteFor(now, group, Optional.ofNullable(candidacies.get(group)), mayElect)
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
    return currentVote(group)
        .filter(
            node -> !isRequestingVotes(now, node, group) || mayElectCandidate(now, node, group));
  }

  private boolean isRequestingVotes(Moment now, NodeName node, GroupName group) {
    return electorate
        .findPeer(node)
        .filter(it -> it.stance(now, group) == Stance.ASKING)
        .isPresent();
  }

  private boolean mayElectCandidate(Moment now, NodeName node, GroupName group) {
    return !electorate.memberChange().blocksStarts()
        && isFreeOfEarlierVotes(now)
        && !electorate.anyPeerMatches(it ->
            !it.name().equals(node)
                && (it.stance(now, group).mayBeRunning() || it.isUnreportedSinceRestart(now)));
  }

  /** The groups in haresources, plus any that a peer reports: its file may be newer. */
  Set<GroupName> namesToVoteOn(Map<GroupName, Candidacy> candidacies) {
    Set<GroupName> names = new LinkedHashSet<>(candidacies.keySet());
    names.addAll(votes.keySet());
    for (PeerOwnershipState member : electorate.peers()) {
      member
          .ownershipReport()
          .ifPresent(reported -> reported.entries().forEach(entry -> names.add(entry.group())));
    }
    return names;
  }

  private boolean mayWithdrawVote(
      Moment now, GroupName group, NodeName node, Map<GroupName, Candidacy> candidacies) {
    if (node.equals(electorate.self())) {
      return !candidacies.containsKey(group) || !candidacies.get(group).stance().holdsVotes();
    }
    Optional<PeerOwnershipState> member = electorate.findPeer(node);
    return member.isEmpty()
        || member.get().isGone(now)
        || (member.get().state().isReportCurrent()
            && !member.get().stance(now, group).holdsVotes());
  }

  /**
   * Whether the votes of this node's previous generation have expired, or every peer has reported
   * to this generation or is gone.
   */
  boolean isFreeOfEarlierVotes(Moment now) {
    boolean allAccountedFor =
        !electorate.anyPeerMatches(each -> !each.hasTwoWayContact() && !each.isGone(now));
    // An earlier vote for a node that may still run the group binds until that node is off.
    boolean earlierVotesExpired = now.hasReached(startedAt.plus(electorate.longestVoteTimeout()));
    return allAccountedFor
        || (earlierVotesExpired
            && !electorate.anyPeerMatches(each -> mayRelyOnEarlierVote(now, each)));
  }

  private boolean mayRelyOnEarlierVote(Moment now, PeerOwnershipState member) {
    // A node that changes its members joins before the startup wait for its peers has ended.
    boolean awaited = !member.peer().hasBeenSeen() && !member.peer().isDead();
    return member.awaitsFence()
        || (awaited && member.peer().awaitReason().isPresent())
        || (awaited && electorate.reliesOnFencing())
        || (member.isFenceable() && !member.state().isReportCurrent() && !member.isGone(now));
  }

  /** When the votes of the previous generation expire. */
  Moment wakeAt(Moment now) {
    Moment at = startedAt.plus(electorate.longestVoteTimeout());
    return now.hasReached(at) ? Moment.NEVER : at;
  }

  /**
   * An owner gets the vote even from a node that may not choose: while the owner has a majority, no
   * other node can have one.
   */
  private Optional<NodeName> chooseNodeToVoteFor(
      Moment now, GroupName group, Optional<Candidacy> candidacy, boolean mayElect) {
    if (candidacy.filter(it -> it.stance().holdsVotes()).isEmpty()
        && !electorate.isClaimedByPeer(now, group)) {
      return Optional.empty();
    }
    // The highest-priority node for each stance.
    Map<Stance, NodeName> firstByStance = new TreeMap<>();
    for (NodeName node :
        candidacy.map(Candidacy::ownersByPriority).orElseGet(electorate.policy()::nodes)) {
      firstByStance.putIfAbsent(effectiveStance(now, node, group, candidacy), node);
    }
    if (firstByStance.containsKey(Stance.OWNING) || !mayElect) {
      return Optional.ofNullable(firstByStance.get(Stance.OWNING));
    }
    boolean runsSomewhere =
        firstByStance.containsKey(Stance.FOUND) || firstByStance.containsKey(Stance.RELEASING);
    return Optional.ofNullable(firstByStance.get(runsSomewhere ? Stance.FOUND : Stance.ASKING))
        .filter(node ->
            !firstByStance.containsKey(Stance.RELEASING)
                || receivesHeartbeatsOf(node, firstByStance.get(Stance.RELEASING)));
  }

  /** A candidate waits for another node's stop only if it receives that node's heartbeats. */
  private boolean receivesHeartbeatsOf(NodeName candidate, NodeName other) {
    return electorate.findPeer(candidate).filter(it -> it.missesHeartbeatsOf(other)).isEmpty();
  }

  /**
   * The node's stance for the purpose of voting. A candidate counts as idle if it cannot receive
   * the vote, or if a peer still reports it as off. An owner always counts, because it may receive
   * the vote later.
   */
  private Stance effectiveStance(
      Moment now, NodeName node, GroupName group, Optional<Candidacy> candidacy) {
    if (node.equals(electorate.self())) {
      return candidacy.map(Candidacy::stance).orElse(Stance.IDLE);
    }
    PeerOwnershipState member = electorate.findPeer(node).orElseThrow();
    Stance reported = member.stance(now, group);
    boolean requesting = reported == Stance.ASKING || reported == Stance.FOUND;
    boolean stillReportedOff = reported == Stance.ASKING && electorate.isReportedOff(now, node);
    return stillReportedOff || (requesting && !member.hasTwoWayContact()) ? Stance.IDLE : reported;
  }
}
