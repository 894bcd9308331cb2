package heartbeat4j.sim;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.Verb;

/** Something that a node does to a resource or to a peer. */
sealed interface Operation {
    /** A start or stop script has succeeded. */
    record Script(NodeName node, Verb verb, Resource resource) implements Operation {}

    /** A fencing attempt has begun. */
    record Fencing(NodeName node, NodeName victim) implements Operation {}
}
