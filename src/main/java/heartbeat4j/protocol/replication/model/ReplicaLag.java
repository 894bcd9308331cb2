package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.NodeName;
import java.util.OptionalLong;

/**
 * How far a connected replica is behind its primary.
 *
 * @param bytes the log that it has not yet replayed
 * @param millis see {@link DatabaseState.Session}; release 4.5.0 does not report it
 */
public record ReplicaLag(NodeName node, boolean streaming, long bytes, OptionalLong millis) {}
