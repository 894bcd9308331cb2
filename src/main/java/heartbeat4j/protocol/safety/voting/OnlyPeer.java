package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;

/** The peer in a two-node cluster, independent of the ownership protocol that it uses. */
public interface OnlyPeer {
  Peer peer();

  default NodeName name() {
    return peer().name();
  }

  /** Whether the peer has shut down cleanly; it takes nothing more in this generation. */
  boolean hasShutDown();

  /** Whether the peer's last report acknowledged this generation of this node. */
  boolean hasReportedToThisGeneration();

  /** Whether the peer may be running or acquiring a resource, or has not reported otherwise. */
  boolean mayHoldResources();

  /** Whether the peer has acknowledged a heartbeat sent at or after this time. */
  boolean hasAcknowledgedSince(Moment moment);

  /** The time of the last two-way contact, according to the peer's acknowledgements. */
  Moment lastContactAt();

  /** Whether the peer is active and sends no heartbeat4j fields, so runs Heartbeat 3. */
  boolean isHeartbeat3();

  /** Whether the peer is known to run heartbeat4j. */
  boolean isHeartbeat4j();
}
