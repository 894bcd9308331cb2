package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Policy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Decides for which peers the startup wait continues beyond initdead (rule M8). A node that was
 * removed while it was off cannot know that, and would otherwise take the groups of a peer that
 * ignores it. The wait ends with a heartbeat of the peer, or when the peer is confirmed off.
 *
 * <p>Anyone can send packets that fail authentication, so they count only without quorum, and only
 * for a peer that has sent no heartbeat. They never delay the failover from a peer that has.
 */
public final class AwaitedPeers {
  /** Fewer rejected packets may merely have been damaged in transit. */
  private static final int REJECTED_PACKETS_MIN = 3;

  private final List<Peer> peers;

  /** No timeout resets it: a peer that has removed this node also ignores it after a reboot. */
  private final Map<NodeName, Integer> rejectedPackets = new TreeMap<>();

  /** Set once a peer has joined or the startup wait is over; it ends {@code wait_for_all}. */
  private boolean clusterFormed;

  private boolean linksUnresolved;

  public AwaitedPeers(List<Peer> peers) {
    this.peers = List.copyOf(peers);
  }

  /** Continues the waits of this daemon's previous generation. */
  public void continueFrom(AwaitedPeers previous) {
    clusterFormed = previous.clusterFormed;
    linksUnresolved = previous.linksUnresolved;
    rejectedPackets.putAll(previous.rejectedPackets);
    for (Peer peer : previous.peers) {
      if (peer.hasAwaitEnded()) {
        rejectedPackets.remove(peer.name());
      }
    }
    // Until then, the removal of a peer may be taken back without ending the wait for it.
    if (clusterFormed) {
      rejectedPackets.keySet().retainAll(peers.stream().map(Peer::name).toList());
    }
  }

  public boolean hasClusterFormed() {
    return clusterFormed;
  }

  /** The startup wait has ended for all members, in this daemon or before a planned restart. */
  public void onClusterFormed() {
    clusterFormed = true;
  }

  /** Whether {@code wait_for_all} waits for a peer. */
  public boolean isWaitingForAll() {
    return peers.stream()
        .anyMatch(it -> it.awaitReason().equals(Optional.of(AwaitReason.WAIT_FOR_ALL)));
  }

  /** The peer against which a packet from this address would count if it were rejected. */
  public Optional<NodeName> findUnseenPeerAt(
      Policy policy, String address, Function<NodeName, List<String>> addressesOf) {
    return peers.stream()
        .filter(it -> countsRejectedPackets(policy, it) && !hasOtherKey(it))
        .map(Peer::name)
        .filter(it -> addressesOf.apply(it).contains(address))
        .findFirst();
  }

  /** Counts a packet from the peer's address that has failed authentication. */
  public void onPacketRejected(NodeName peer) {
    rejectedPackets.merge(peer, 1, (count, _) -> Math.min(count + 1, REJECTED_PACKETS_MIN));
  }

  public void setLinksUnresolved(boolean unresolved) {
    linksUnresolved = unresolved;
  }

  /** The peer is then treated as without {@code wait_for_all}, so it is still fenced. */
  public void onReportedOff(NodeName node) {
    peers.stream()
        .filter(it -> it.name().equals(node))
        .filter(it -> it.awaitReason().equals(Optional.of(AwaitReason.WAIT_FOR_ALL)))
        .forEach(Peer::stopAwaiting);
  }

  /** Derives the {@link Peer#awaitReason} of every peer again. */
  public void update(Policy policy) {
    for (Peer peer : peers) {
      clusterFormed |= peer.state().equals(Peer.ACTIVE);
    }
    for (Peer peer : peers) {
      peer.setAwaitReason(reasonFor(policy, peer));
    }
  }

  private Optional<AwaitReason> reasonFor(Policy policy, Peer peer) {
    if (countsRejectedPackets(policy, peer) && hasOtherKey(peer)) {
      return Optional.of(AwaitReason.OTHER_KEY);
    }
    if (linksUnresolved && !policy.requiresMajority() && !peer.isDead()) {
      return Optional.of(AwaitReason.LINKS_UNRESOLVED);
    }
    // After a planned restart, an absent peer is dead from the start or has a limited wait.
    boolean waitsForAll =
        policy.fencing().waitForAll()
            && !clusterFormed
            && !peer.wasSeenByAnyGeneration()
            && !peer.isDead()
            && !peer.isStartupWaitLimited();
    return waitsForAll ? Optional.of(AwaitReason.WAIT_FOR_ALL) : Optional.empty();
  }

  /** With quorum, a removed node finds no majority. */
  private static boolean countsRejectedPackets(Policy policy, Peer peer) {
    return !peer.hasBeenSeen() && !policy.requiresMajority();
  }

  private boolean hasOtherKey(Peer peer) {
    return rejectedPackets.getOrDefault(peer.name(), 0) >= REJECTED_PACKETS_MIN;
  }
}
