package heartbeat4j.protocol.replication.register;

import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.Voters;
import java.util.Optional;

/**
 * Computes the next record. An attempt without an answer may still have taken effect, so a change
 * is applied again to whatever the next attempt finds.
 */
@FunctionalInterface
public interface RecordChange {
  /** Reads the record, and thereby overrules every attempt that is still unfinished. */
  RecordChange READ = base -> base;

  /** Returns the base itself if the change does not apply to it. */
  ReplicationRecord applyTo(ReplicationRecord base);

  /**
   * The record to store if all members have answered, and their copies are still no majority of the
   * voters. Nobody can then know the latest record, so only an operator may decide this.
   *
   * @param newest the newest record that a member still has
   * @param voters the copies of all members
   */
  default Optional<ReplicationRecord> replaceLost(
      Optional<ReplicationRecord> newest, Voters voters) {
    return Optional.empty();
  }
}
