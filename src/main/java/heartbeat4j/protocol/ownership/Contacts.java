package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Derives which members exchange heartbeats at one moment, from the receptions that each reports.
 * It caches its results, so it must not be kept beyond one query.
 */
final class Contacts {
  private final Moment now;
  private final Policy policy;
  private final Electorate electorate;
  private final Map<NodeName, List<NodeName>> missingVoters = new TreeMap<>();

  Contacts(Moment now, Policy policy, Electorate electorate) {
    this.now = now;
    this.policy = policy;
    this.electorate = electorate;
  }

  List<NodeName> missingVotersOtherThan(NodeName node, NodeName excluded) {
    return missingVoters(node).stream().filter(it -> !it.equals(excluded)).toList();
  }

  /** The members that are absent, not in contact with the node, or too slow to vote. */
  List<NodeName> missingVoters(NodeName node) {
    return missingVoters.computeIfAbsent(node, this::findMissingVoters);
  }

  private List<NodeName> findMissingVoters(NodeName node) {
    List<NodeName> missing = new ArrayList<>(policy.nodes());
    missing.removeIf(it ->
        it.equals(node) || (isPresent(it) && areInContact(node, it) && !areVotesLate(node, it)));
    return missing;
  }

  /** A node counts as alive until its deadtime, although it may already have left. */
  boolean isPresent(NodeName node) {
    if (node.equals(policy.self())) {
      return true;
    }
    PeerOwnershipState member = electorate.peer(node);
    Peer peer = member.peer();
    return member.isLiveMember()
        && member.report().received().isPresent()
        && peer.wasRecentlySeen(now)
        && !AddressLease.isPlannedRestartDeadtime(peer.deadtime(), policy.timing());
  }

  boolean areInContact(NodeName one, NodeName other) {
    return receives(one, other) && receives(other, one);
  }

  /**
   * A node acknowledges the same heartbeat until its deadtime, but the vote expires earlier. So the
   * acknowledgement must have advanced while both nodes were sending.
   */
  boolean receives(NodeName receiver, NodeName sender) {
    if (receiver.equals(policy.self())) {
      return electorate.peer(sender).peer().isAlive();
    }
    Moment bothSending = Moment.earlier(lastHeartbeatOf(receiver), lastHeartbeatOf(sender));
    return electorate
        .peer(receiver)
        .report()
        .lastReceptionOf(sender)
        .filter(it -> !bothSending.hasReached(it.plus(policy.voteHoldTime())))
        .isPresent();
  }

  /**
   * Whether a round trip takes so long that a vote expires before the next one arrives. Only the
   * two nodes themselves can measure that.
   */
  private boolean areVotesLate(NodeName one, NodeName other) {
    if (!one.equals(policy.self()) && !other.equals(policy.self())) {
      return false;
    }
    NodeName peer = one.equals(policy.self()) ? other : one;
    Moment expiry = electorate.peer(peer).lastContactAt().plus(policy.voteHoldTime());
    return lastHeartbeatOf(peer).plus(policy.timing().keepalive()).hasReached(expiry);
  }

  private Moment lastHeartbeatOf(NodeName node) {
    return node.equals(policy.self()) ? now : electorate.peer(node).peer().lastHeartbeatAt();
  }
}
