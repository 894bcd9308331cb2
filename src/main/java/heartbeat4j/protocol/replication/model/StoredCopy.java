package heartbeat4j.protocol.replication.model;

import java.util.Optional;

/**
 * What one member keeps on disk for one database.
 *
 * @param id a random number that is chosen when the copy is created; see {@link Voters}
 * @param promised the member refuses all lower ballots
 * @param accepted the ballot with which it has received the record
 */
public record StoredCopy(
    long id, Ballot promised, Ballot accepted, Optional<ReplicationRecord> record) {
  /** The copy of a member that is new, or has lost its file. */
  public static StoredCopy blank(long id) {
    return new StoredCopy(id, Ballot.NONE, Ballot.NONE, Optional.empty());
  }

  /**
   * The copy that every member gets before the database is added to haresources.
   *
   * @param wallMillis the same for all members; it outranks the ballots of an earlier setup
   */
  public static StoredCopy initial(long id, ReplicationRecord record, long wallMillis) {
    Ballot first = new Ballot(wallMillis, 0);
    return new StoredCopy(id, first, first, Optional.of(record));
  }
}
