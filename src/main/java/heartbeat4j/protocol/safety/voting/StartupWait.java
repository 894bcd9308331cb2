package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.VoteLease;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * Decides how long a starting node waits for a peer from which it has received no report.
 *
 * <p>While the cluster forms, that is initdead: the peer may be booting, or in a planned restart.
 * If a member that has already joined does not receive the peer either, the cluster is running
 * without that peer and may need this node's vote. The vote timeout then suffices, or the longer
 * wait that this node had promised and stored before it restarted. Without quorum, this node would
 * fence the peer by itself, so a fence device keeps initdead.
 */
final class StartupWait {
  private StartupWait() {}

  /** The vote timeout to assume until the peer advertises its own. */
  static Duration initialVoteTimeout(Peer peer, Policy policy, WatchdogGuard watchdog) {
    // If a previous generation of this node knew the peer, its deadtime covers its restart.
    Duration silence = peer.wasSeenByAnyGeneration() ? peer.deadtime() : policy.timing().initdead();
    return Durations.longer(silence, minimumWait(peer, policy, watchdog));
  }

  /** Shortens the wait for the peers that are known to be missing rather than booting. */
  static void shortenForMissingPeers(Policy policy, Electorate electorate, WatchdogGuard watchdog) {
    for (PeerOwnershipState member : electorate.peers()) {
      Peer peer = member.peer();
      if ((policy.requiresMajority() || policy.fenceDevice().isEmpty())
          && hasAssumedVoteTimeout(member, policy)
          && !peer.isStartupWaitLimited()
          && isKnownToBeMissing(peer, electorate)) {
        Duration wait = minimumWait(peer, policy, watchdog);
        member.assumeVoteTimeout(wait);
        peer.limitStartupWait(wait);
      }
    }
  }

  /**
   * A peer that died while it probed its resources has sent heartbeats, but no report. The timeout
   * of a peer that has missed initdead still matters, because a reload waits for the longest one.
   */
  private static boolean hasAssumedVoteTimeout(PeerOwnershipState member, Policy policy) {
    Peer peer = member.peer();
    boolean assumesInitdead =
        !peer.wasSeenByAnyGeneration() && member.voteTimeout().equals(policy.timing().initdead());
    return peer.hasBeenSeen()
        ? peer.isDead() && !member.hasEverReported()
        : !peer.isDead() || assumesInitdead;
  }

  /** A pair has no other member to ask, but an earlier heartbeat shows that the link was up. */
  private static boolean isKnownToBeMissing(Peer peer, Electorate electorate) {
    return electorate.onlyPeer().isPresent()
        ? peer.hasBeenSeen()
        : electorate.anyPeerMatches(
            other -> hasJoined(other) && other.missesHeartbeatsOf(peer.name()));
  }

  private static boolean hasJoined(PeerOwnershipState member) {
    return member.peer().state().equals(Peer.ACTIVE);
  }

  private static Duration minimumWait(Peer peer, Policy policy, WatchdogGuard watchdog) {
    Duration wait = Durations.longer(VoteLease.timeoutOf(policy), peer.deadtime());
    OptionalInt lease = policy.lease().effectiveSeconds(policy.timing());
    if (!peer.wasSeenByAnyGeneration() && !policy.probesAddresses() && lease.isPresent()) {
      wait = Durations.longer(wait, AddressLease.worstCaseExpiryDelay(lease.getAsInt()));
    }
    return Durations.longer(wait, watchdog.initialTakeoverWait(peer.name()));
  }
}
