package heartbeat4j.protocol.safety.fencing;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.FenceDevice;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.ProtectionLevel;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.Optional;

/** Log messages, reports and refusals about fencing, for clusters of any size. */
public final class FenceLog {
  /** The reason passed to the fence device for a dead node. Scripts may match it. */
  public static final String REASON_DEAD = "it is dead and may still run something";

  /** The reason passed to the fence device for a node that requests it. Scripts may match it. */
  public static final String REASON_REQUESTED = "it asks for it: something of it does not stop";

  /** The reason passed to the fence device for a node that can neither vote nor fence. */
  static final String REASON_ISOLATED = "it receives no heartbeats and reaches no tie-breaker";

  private FenceLog() {}

  /**
   * Logs the decision to fence a node, in Heartbeat's format.
   *
   * @param delaySuffix the delay, with a leading comma; may be empty
   */
  public static void logFencing(
      Outbox outbox, FenceDevice device, NodeName node, String delaySuffix, String reason) {
    outbox.logDecision(
        INFO,
        "Resetting node %s with [%s]%s".formatted(node, device.name(), delaySuffix),
        reason,
        "Fencing node %s with %s%s".formatted(node, device.name(), delaySuffix));
  }

  /** Logs the decision to fence a dead node after a delay. */
  public static void logDelayedFencing(
      Outbox outbox, FenceDevice device, NodeName node, Duration wait) {
    String delaySuffix = wait.isZero() ? "" : ", %s from now".formatted(Formats.seconds(wait));
    logFencing(
        outbox,
        device,
        node,
        delaySuffix,
        "it was declared dead and may still be running resources");
  }

  /** Why the first attempt is delayed; empty if it is not. */
  public static String delayReason(Duration wait) {
    return wait.isZero() ? "" : "the peer may fence first, if it is alive";
  }

  /** Why the node cannot be fenced from here, if so. */
  public static Optional<String> manualFenceRefusal(Policy policy, NodeName node) {
    if (node.equals(policy.self())) {
      return Optional.of("a node cannot fence itself; run the command on another node");
    }
    if (!policy.nodes().contains(node)) {
      return Optional.of("%s is not a node in ha.cf".formatted(node));
    }
    return policy.fenceDevice().isEmpty()
        ? Optional.of("no fence device is configured; add fence_command or stonith_host to ha.cf")
        : Optional.empty();
  }

  /** Whether the node's heartbeats would trigger automatic fencing, and why. */
  public static String explainDecision(
      Moment now, Peer peer, boolean shutDown, Moment conclusiveAt) {
    if (peer.isAlive() && !shutDown) {
      return "no: it is alive and has not requested fencing";
    }
    if (shutDown) {
      return "no: it has shut down cleanly";
    }
    if (!peer.isDead()) {
      return "not yet: no heartbeat has been received from it, and initdead has not expired";
    }
    return now.hasReached(conclusiveAt)
        ? "yes, if it may still be running resources"
        : "not yet: this node stalled and must listen for another %s"
            .formatted(Formats.roundedDuration(conclusiveAt.since(now)));
  }

  /** Warns that a dead node may still be running, because no fence device is configured. */
  public static void reportMissingFenceDevice(
      Transmitter transmitter, Outbox outbox, NodeName node) {
    outbox.log(WARN, "No STONITH device configured.");
    outbox.log(WARN, "Shared disks are not protected.");
    broadcastResult(transmitter, outbox, node, "n_stnth");
  }

  /** Sends a fencing result to all nodes and to the local handlers. */
  public static void broadcastResult(
      Transmitter transmitter, Outbox outbox, NodeName node, String result) {
    Message sent = transmitter.sendToAll(new Body.FenceReport(node.text(), result));
    outbox.add(new Action.RunHandler("stonith", sent));
  }

  /** The refusal of {@code ha fence-confirm} when no fencing is pending. */
  public static CommandResult noPendingFenceRefusal(NodeName node) {
    return CommandResult.refused("this node is not waiting for %s to be fenced".formatted(node));
  }

  static String describeMissingProtection(NodeName node, ProtectionLevel level) {
    return ("%1$s is silent and relied on %2$s, which this node lacks; load the same ha.cf"
            + " here, or power %1$s off and run \"ha fence-confirm %1$s\"")
        .formatted(node, level.description());
  }

  public static void logOperatorRequest(Outbox outbox, NodeName node) {
    outbox.logDecision(WARN, "Fencing node %s".formatted(node), "requested by an operator");
  }
}
