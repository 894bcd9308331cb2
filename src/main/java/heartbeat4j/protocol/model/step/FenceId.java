package heartbeat4j.protocol.model.step;

import heartbeat4j.protocol.model.Generation;

/**
 * Identifies one attempt to fence a node. It includes this node's generation, so that the late
 * result of an attempt confirms nothing to the next generation.
 */
public record FenceId(Generation generation, long attempt) {}
