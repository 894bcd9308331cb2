package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import java.util.List;
import java.util.Optional;

/**
 * Which of this node's heartbeats the live peers have acknowledged.
 *
 * @param acknowledged the newest sequence number that all of them have acknowledged; 0 for none
 * @param heartbeat3Peer a Heartbeat 3 peer, which takes over after its own deadtime whatever this
 *     node requests
 */
public record PeerAcknowledgements(long acknowledged, Optional<NodeName> heartbeat3Peer) {
  /** The sequence number that stands for "no live peer". */
  public static final long NO_LIVE_PEER = Long.MAX_VALUE;

  public static final PeerAcknowledgements NONE =
      new PeerAcknowledgements(NO_LIVE_PEER, Optional.empty());

  /** The acknowledgements of the peers that are alive and have not shut down. */
  static PeerAcknowledgements of(Electorate electorate) {
    List<PeerOwnershipState> presentPeers =
        electorate.peers().stream().filter(PeerOwnershipState::isLiveMember).toList();
    return new PeerAcknowledgements(
        presentPeers.stream()
            .mapToLong(
                member -> member.hasTwoWayContact() ? member.votes().acknowledgedSequence() : 0)
            .min()
            .orElse(NO_LIVE_PEER),
        presentPeers.stream()
            .filter(PeerOwnershipState::isHeartbeat3)
            .map(PeerOwnershipState::name)
            .findFirst());
  }
}
