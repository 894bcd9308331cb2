package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.NodeName;

/**
 * How far a connected replica is behind its primary.
 *
 * @param bytes the log that it has not yet replayed
 */
public record ReplicaLag(NodeName node, boolean streaming, long bytes) {}
