package heartbeat4j.protocol.replication.model;

/**
 * Identifies and orders the attempts to change the record.
 *
 * @param proposer a random number of the proposing daemon, so that no ballot is used twice
 */
public record Ballot(long round, long proposer) implements Comparable<Ballot> {
  /** Lower than every ballot in use. */
  public static final Ballot NONE = new Ballot(0, 0);

  public boolean isHigherThan(Ballot other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(Ballot other) {
    return round == other.round
        ? Long.compare(proposer, other.proposer)
        : Long.compare(round, other.round);
  }
}
