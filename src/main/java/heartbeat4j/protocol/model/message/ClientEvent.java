package heartbeat4j.protocol.model.message;

import heartbeat4j.protocol.model.NodeName;

/** A cluster event for local client API programs, as Heartbeat delivers it. */
public sealed interface ClientEvent {
  /**
   * A new numbered message from any node, including this one, or the recovery of a ping node.
   *
   * @param changed false for a heartbeat that repeats the previous one
   */
  record Received(Message message, boolean changed) implements ClientEvent {}

  /**
   * A node was declared dead.
   *
   * @param kind the type of a ping node; empty for a member
   */
  record NodeDied(NodeName node, String kind) implements ClientEvent {}
}
