package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;

/** Something that a node does to a resource or to a peer. */
public sealed interface Operation {
  /** A start or stop script has succeeded. */
  record Script(NodeName node, Verb verb, Resource resource) implements Operation {}

  /** A fencing attempt has begun. */
  record Fencing(NodeName node, NodeName victim) implements Operation {}
}
