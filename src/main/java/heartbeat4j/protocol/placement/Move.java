package heartbeat4j.protocol.placement;

import heartbeat4j.protocol.model.NodeName;

/** A decision to move a bundle from this node to another one, with its explanation for the log. */
public record Move(NodeName to, MoveReason reason, String detail) {}
