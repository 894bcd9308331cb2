package heartbeat4j.protocol.replication.model;

/**
 * Identifies a cause for which a database does not work on a node, so that nodes can tell whether
 * they have the same fault.
 *
 * @param objectHash of the database and the object that is missing or fails in it
 * @param sentenceHash of the description, which varies with the server's version and language.
 *     Release 4.5.0 sends and compares only this one.
 */
public record CatalogFault(int objectHash, int sentenceHash) {
  public boolean isSameAs(CatalogFault other) {
    return objectHash == other.objectHash || sentenceHash == other.sentenceHash;
  }
}
