package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.heartbeat3.LegacyPeerAdapter;
import heartbeat4j.protocol.membership.Membership.PeerChange;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.ownership.ForwardingOwnership;
import heartbeat4j.protocol.ownership.OwnershipProtocol;
import heartbeat4j.protocol.ownership.OwnershipState;
import heartbeat4j.protocol.ownership.RuleContext;
import heartbeat4j.protocol.ownership.VotingOwnership;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import java.util.List;
import java.util.Optional;

/**
 * Selects the ownership protocol of a two-node cluster: {@link LegacyPeerAdapter} is put in front
 * while the peer runs Heartbeat 3 or an earlier release. The peer's heartbeats reveal its software
 * and configured mode. On a switch, local resources keep running and are adopted as after a
 * restart.
 */
final class TwoNodes extends ForwardingOwnership {
  private final CurrentPolicy policy;
  private final RuleContext context;
  private final Peer peer;
  private final ConfigConsistency consistency;
  private OwnershipProtocol protocol;
  private Moment now;
  private Optional<StallDetector> stallDetector = Optional.empty();
  private Event event = new Event.TimePassed();

  TwoNodes(CurrentPolicy policy, Peer peer, RuleContext context, Moment now) {
    this.policy = policy;
    this.peer = peer;
    this.context = context;
    this.consistency = context.consistency();
    this.now = now;
    this.protocol = newProtocol();
  }

  private GroupMoves moves() {
    return policy.get().moves();
  }

  private OwnershipProtocol newProtocol() {
    return moves() == GroupMoves.AS_HEARTBEAT
        ? new LegacyPeerAdapter(policy, peer, context, now)
        : new VotingOwnership(policy, List.of(peer), context, now);
  }

  @Override
  protected OwnershipProtocol delegate() {
    return protocol;
  }

  @Override
  public Optional<OwnershipState> ownershipState() {
    return protocol.ownershipState();
  }

  // ---- protocol selection ----

  /**
   * Switches the protocol if needed. A node that is shutting down keeps its protocol, since any
   * peer understands its shutdown messages.
   *
   * @param peerMoves the peer's mode, as far as it is known
   */
  private void switchProtocolIfNeeded(GroupMoves peerMoves) {
    GroupMoves next = policy.configured().moves().stricterOf(peerMoves);
    // A new protocol would not know that an absent peer shut down or was fenced, and fence it.
    if (next == moves() || isLeaving() || peer.isDead() || peer.isShuttingDown()) {
      return;
    }
    context
        .outbox()
        .logDecision(
            INFO,
            switch (next) {
              case AS_HEARTBEAT -> "Groups move as with Heartbeat 3.";
              case TOGETHER -> "The groups of a node move together.";
              case LINKED -> "The groups of a node fail over together.";
              case ALONE -> "Groups move independently.";
            },
            switchReason(next, peerMoves));
    boolean ordered = protocol.stopForProtocolSwitch();
    policy.setEffectiveMoves(next);
    context.resources().onPolicyChanged();
    context.phaseTracker().resetToInitPhase(ordered);
    protocol = newProtocol();
    stallDetector.ifPresent(it -> protocol.beginStep(now, it, event));
    if (peer.hasBeenSeen()) {
      protocol.onPeerGenerationChanged(peer, PeerChange.FIRST_SEEN);
    }
  }

  private String switchReason(GroupMoves next, GroupMoves peerMoves) {
    if (next == GroupMoves.AS_HEARTBEAT) {
      return peer.name() + " runs Heartbeat 3 or an earlier heartbeat4j release";
    }
    return next.advertisedMode() == peerMoves
        ? "%s advertises the same mode".formatted(peer.name())
        : "this node's configuration requires it";
  }

  /** Whether only the Heartbeat 3 resource protocol uses this message type. */
  private static boolean isHeartbeat3Message(Body body) {
    return switch (body) {
      case Body.Starting _,
          Body.ResourceReport _,
          Body.AskResources _,
          Body.TakeoverRequest _,
          Body.GroupRequest _,
          Body.GroupRequestAnswer _ ->
          true;
      case Body.Status _,
          Body.Ack _,
          Body.Retransmit _,
          Body.CannotRetransmit _,
          Body.PingStatus _,
          Body.RequestNodes _,
          Body.ReplyNodes _,
          Body.MoveRequest _,
          Body.FenceReport _,
          Body.ShutdownDone _,
          Body.ClientQuery _,
          Body.ClientAnswer _,
          Body.ClearRequest _,
          Body.CommandAnswer _,
          Body.Custom _,
          Body.Unreadable _ ->
          false;
    };
  }

  @Override
  public void onPeerGenerationChanged(Peer changed, PeerChange change) {
    protocol.onPeerGenerationChanged(changed, change);
    switchProtocolIfNeeded(consistency.groupMovesOf(peer).orElse(moves()));
  }

  @Override
  public void onMessage(Message message, Acknowledgement acknowledgement) {
    if (consistency.groupMovesOf(peer).isEmpty() && isHeartbeat3Message(message.body())) {
      switchProtocolIfNeeded(GroupMoves.AS_HEARTBEAT);
    }
    protocol.onMessage(message, acknowledgement);
  }

  @Override
  public GroupMoves movesAfterReload(GroupMoves configured) {
    return configured.advertisedMode() == moves().advertisedMode() ? configured : moves();
  }

  @Override
  public void onPolicyChanged() {
    protocol.onPolicyChanged();
  }

  @Override
  public void beginStep(Moment moment, StallDetector detector, Event stepEvent) {
    now = moment;
    stallDetector = Optional.of(detector);
    event = stepEvent;
    protocol.beginStep(moment, detector, stepEvent);
  }

  @Override
  public void evaluate(boolean communicationUp) {
    switchProtocolIfNeeded(consistency.groupMovesOf(peer).orElse(moves()));
    protocol.evaluate(communicationUp);
  }
}
