package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.NodeName;

/**
 * Decides whether a peer's abstention still holds, however long the network has delayed it. A node
 * abstains in a heartbeat that reports that it can take nothing, because it must fence its peer
 * first or does not reach the tie-breaker. No clock is involved, only the order of heartbeats.
 */
final class Abstentions {
  private final boolean sortsBeforePeer;

  /** Set for good once the peer's heartbeats are known to postdate the start of this generation. */
  private boolean peerPostdatesStart;

  /** The newest local heartbeat that may abstain; 0 once the peer can no longer rely on any. */
  private long outstandingUpTo;

  /** Names decide, because the nodes may list each other in different orders. */
  Abstentions(NodeName self, NodeName peer) {
    this.sortsBeforePeer = self.compareTo(peer) < 0;
  }

  /** Records that the local heartbeats up to this one may abstain. */
  void onOwnAbstention(long sequence) {
    outstandingUpTo = Math.max(outstandingUpTo, sequence);
  }

  /** The peer relies only on the newest heartbeat that it has received. */
  void onAcknowledged(long sequence) {
    peerPostdatesStart = true;
    if (sequence > outstandingUpTo) {
      outstandingUpTo = 0;
    }
  }

  /** The peer reports that it waits for this very generation to be fenced. */
  void onGenerationNamed() {
    peerPostdatesStart = true;
  }

  /** The peer's next daemon starts after this one, and trusts no heartbeat sent before that. */
  void onPeerPoweredOff() {
    peerPostdatesStart = true;
    outstandingUpTo = 0;
  }

  /**
   * Whether the peer's daemon has run since this generation started. Otherwise it may have fenced
   * an earlier generation after its last heartbeat, and have taken over.
   */
  boolean peerPostdatesStart() {
    return peerPostdatesStart;
  }

  /**
   * Whether the peer cannot take a group without this node's vote, although it may yet receive an
   * abstention of this node. If two abstentions cross, only one node may rely on the other's.
   *
   * @param peerYields the peer reports that it follows this rule too, which needs a fence device
   *     there
   */
  boolean mayRelyOnPeer(boolean peerYields) {
    return peerPostdatesStart && (outstandingUpTo == 0 || (sortsBeforePeer && peerYields));
  }
}
