package heartbeat4j.core.step;

import heartbeat4j.core.Generation;

/**
 * Identifies one attempt to fence a node. It holds the asker's life, so that the late end of an
 * attempt confirms nothing to the next life.
 */
public record FenceId(Generation life, long attempt) {}
