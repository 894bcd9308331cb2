package heartbeat4j.protocol.safety.memberchange;

import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.StateChange;

/** Records {@code ha fence-confirm}, which applies to members and to removed nodes alike. */
public final class ManualConfirmation {
  private ManualConfirmation() {}

  /** Logs an operator's confirmation that the node is off. */
  public static void log(Outbox outbox, NodeName node) {
    outbox.logDecision(WARN, "Node %s is off".formatted(node), "an operator has confirmed it");
    outbox.recordStateChange(new StateChange.FenceConfirmed(node, /* byOperator= */ true));
  }
}
