package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Quorum;
import heartbeat4j.protocol.model.policy.VoteLease;
import heartbeat4j.protocol.safety.memberchange.MemberChange;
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
  private final CurrentPolicy policy;
  private final Collection<PeerOwnershipState> peers;
  private final VoteLease lease;
  private final MemberChange memberChange;
  private Moment lastQuorumUntil = Moment.NEVER;

  /** Until when this generation may keep the groups that it has found without a majority. */
  private Moment startupGraceEnd = Moment.LONG_AGO;

  Majority(
      CurrentPolicy policy,
      Collection<PeerOwnershipState> peers,
      VoteLease lease,
      MemberChange memberChange) {
    this.memberChange = memberChange;
    this.policy = policy;
    this.peers = peers;
    this.lease = lease;
  }

  /**
   * Whether ownership requires a majority. It does not with {@code quorum off}, or between two
   * nodes.
   */
  public boolean isRequired() {
    return policy.get().requiresMajority();
  }

  public int votesNeeded() {
    return isRequired()
        ? Quorum.majoritySize(policy.get().nodes().size())
        : 1 + (int) peers.stream().filter(PeerOwnershipState::isVoteRequired).count();
  }

  /** How many members may vote for another node without preventing a majority. */
  int votesToSpare() {
    return isRequired() ? policy.get().nodes().size() - votesNeeded() : 0;
  }

  /** When the peer's vote and acknowledgement expire. */
  private Moment voteExpiresAt(PeerOwnershipState voter) {
    return lease.validForOwnerUntil(voter.votes().acknowledgedSequence(), voter.lastContactAt());
  }

  /** Until when the peers' votes, plus this node's if given, suffice. */
  Moment votesSufficeUntil(Predicate<PeerOwnershipState> hasVoted, boolean hasOwnVote) {
    List<Moment> votes = new ArrayList<>();
    for (PeerOwnershipState member : peers) {
      if ((isRequired() || member.isVoteRequired()) && hasVoted.test(member)) {
        votes.add(voteExpiresAt(member));
      }
    }
    if (hasOwnVote) {
      votes.add(Moment.NEVER);
    }
    return decidingVoteExpiry(votes);
  }

  /**
   * Until when a group that already runs here may continue. While the settings of the nodes differ,
   * a peer's backing counts like its vote, and every list that may be in force must be satisfied.
   *
   * @param elected until when the ordinary votes suffice
   */
  Moment mayKeepRunningUntil(Moment elected, Predicate<PeerOwnershipState> hasVoted) {
    if (!memberChange.reliesOnBacking()) {
      return elected;
    }
    Moment supported = majoritySupportedAt(hasVoted).plus(policy.get().voteHoldTime());
    return memberChange.isChanging() ? supported : Moment.later(elected, supported);
  }

  /** See {@link MemberChange#majoritySupportedAt}. */
  public Moment majoritySupportedAt(Predicate<PeerOwnershipState> hasVoted) {
    Map<NodeName, Moment> votes = new TreeMap<>();
    peers.stream().filter(hasVoted).forEach(it -> votes.put(it.name(), it.lastContactAt()));
    return memberChange.majoritySupportedAt(node -> votes.getOrDefault(node, Moment.LONG_AGO));
  }

  /** Until when a majority has acknowledged this node's heartbeats recently enough. */
  Moment quorumExpiresAt() {
    if (!isRequired()) {
      return Moment.NEVER;
    }
    List<Moment> inContact = new ArrayList<>(List.of(Moment.NEVER));
    for (PeerOwnershipState member : peers) {
      if (member.hasTwoWayContact()) {
        inContact.add(voteExpiresAt(member));
      }
    }
    return decidingVoteExpiry(inContact);
  }

  /** As {@link #quorumExpiresAt}, and remembers it for {@link #hasQuorumExpired}. */
  Moment updateQuorumExpiry(Moment now) {
    Moment until = quorumExpiresAt();
    if (!now.hasReached(until)) {
      lastQuorumUntil = until;
    }
    return until;
  }

  /** Whether this daemon had quorum and lost it long enough ago that an owner would stop. */
  public boolean hasQuorumExpired(Moment now) {
    return isRequired()
        && now.hasReached(mayKeepRunningUntil(lastQuorumUntil, _ -> false))
        && now.hasReached(lastQuorumUntil);
  }

  /** Lets this generation keep the groups that it finds running until at least that time. */
  public void extendStartupGrace(Moment end) {
    startupGraceEnd = Moment.later(startupGraceEnd, end);
  }

  boolean isStartupGraceOver(Moment now) {
    return isRequired() && now.hasReached(startupGraceEnd);
  }

  Moment startupGraceWakeAt(Moment now) {
    return isRequired() && !now.hasReached(startupGraceEnd) ? startupGraceEnd : Moment.NEVER;
  }

  /** Whether the startup grace is over, and this generation has had neither quorum nor backing. */
  boolean isFirstQuorumOverdue(Moment now) {
    return isStartupGraceOver(now)
        && lastQuorumUntil.equals(Moment.NEVER)
        && now.hasReached(mayKeepRunningUntil(Moment.LONG_AGO, _ -> false));
  }

  /** Whether the members in contact are no majority without those that vote for another node. */
  boolean isOutvoted(Moment now, long votesForOthers) {
    return votesForOthers > 0 && 1 + countPeersInContact(now) - votesForOthers < votesNeeded();
  }

  private Moment decidingVoteExpiry(List<Moment> expiries) {
    int needed = votesNeeded();
    expiries.sort(Collections.reverseOrder());
    return expiries.size() < needed ? Moment.LONG_AGO : expiries.get(needed - 1);
  }

  boolean hasQuorum(Moment now) {
    return !isRequired() || 1 + countPeersInContact(now) >= votesNeeded();
  }

  private int countPeersInContact(Moment now) {
    int inContact = 0;
    for (PeerOwnershipState member : peers) {
      if (member.hasTwoWayContact() && !now.hasReached(voteExpiresAt(member))) {
        inContact++;
      }
    }
    return inContact;
  }

  /** The number of nodes in contact and the number required, for messages. */
  public String describeQuorum(Moment now) {

    return "%d of %d nodes in contact, %s"
        .formatted(
            1 + countPeersInContact(now),
            policy.get().nodes().size(),
            isRequired() ? votesNeeded() + " required" : "none required (quorum off)");
  }
}
