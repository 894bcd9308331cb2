package heartbeat4j.core.placement;

import heartbeat4j.core.NodeName;

/** A decision to move a bundle from this node to another one, with its explanation for the log. */
public record Move(NodeName to, MoveReason reason, String detail) {}
