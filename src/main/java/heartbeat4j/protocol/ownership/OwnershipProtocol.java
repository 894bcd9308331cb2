package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.placement.PingLimits;

/**
 * Decides which groups this node owns. The desired ownership is recomputed from the current state
 * after every event, so that nothing depends on one message having arrived.
 *
 * <p>Only the node drives the protocol; all other classes take one of the roles that it extends.
 */
public interface OwnershipProtocol
    extends OwnershipStatus,
        MoveCommands,
        LeaveCommands,
        TakeoverForecast,
        HeartbeatSource,
        RestartView {
  /**
   * Ends all exchanges with peers, because another protocol implementation takes over.
   *
   * @return whether an operator had moved foreign groups to this node
   */
  boolean stopForProtocolSwitch();

  /** The mode in which groups move after a reload that configures the given one. */
  default GroupMoves movesAfterReload(GroupMoves configured) {
    return configured;
  }

  /**
   * Called first in every step.
   *
   * @param stalls whether this node has stalled, in which case peer reports may be stale
   * @param event the event that this step handles
   */
  void beginStep(Moment moment, StallDetector stalls, Event event);

  void onPolicyChanged();

  // ---- events ----

  void onPeerDied(Peer peer);

  void onPeerGenerationChanged(Peer peer, Membership.PeerChange change);

  void onMessage(Message message, Acknowledgement acknowledgement);

  /** Sets which moves the ping nodes allow. */
  void setPingLimits(PingLimits limits);

  // ---- evaluation ----

  /** Computes which groups this node should hold, and starts the scripts to get there. */
  void evaluate(boolean communicationUp);

  Moment wakeAt();

  /** Whether, after the last evaluation, no decision waits for anything but a timer or a change. */
  boolean isAtRest();
}
