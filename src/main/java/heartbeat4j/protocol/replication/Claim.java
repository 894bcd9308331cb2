package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.register.RecordChange;

/**
 * This node's change of the record from "synchronous replica" to "primary", until its promotion.
 *
 * <p>A node that has not been promoted has acknowledged nothing, so the former primary still has
 * every commit. The claim may then be withdrawn, unless the version shows that a node has begun to
 * replace its data. It is kept only in memory: a new daemon can merely repeat the promotion.
 *
 * @param base the record that the claim has replaced
 * @param timeline on which the local log ended; a promotion begins a later one
 */
record Claim(ReplicationRecord base, long timeline) {
  boolean isInForce(NodeName self, ReplicationRecord record) {
    return record.primary().equals(self)
        && record.version() == base.version() + 1
        && record.lineage().equals(base.lineage());
  }

  /** Only a stopped server shows this, because a running one may still be promoted. */
  boolean isUnused(DatabaseState state) {
    return !state.isRunning()
        && state.data() == DatabaseState.Data.REPLICA
        && state.logEnd().timeline() == timeline;
  }

  /** Restores the former roles. */
  RecordChange withdrawal(NodeName self, long wallSeconds) {
    return record ->
        isInForce(self, record)
            ? record
                .withPrimary(base.primary(), base.address(), wallSeconds)
                .withReplica(base.replica(), wallSeconds)
            : record;
  }
}
