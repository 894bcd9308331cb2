package heartbeat4j.protocol.replication.model;

/**
 * Identifies and orders the attempts to change the record. The rounds are divided into epochs, and
 * only a record that an operator has forced without a majority begins a new one.
 *
 * @param proposer a random number of the proposing daemon, so that no ballot is used twice
 */
public record Ballot(long round, long proposer) implements Comparable<Ballot> {
  /** Lower than every ballot in use. */
  public static final Ballot NONE = new Ballot(0, 0);

  /** Epoch 0 has the rounds below this one. They begin at the Unix milliseconds of the setup. */
  private static final long FIRST_FORCED_ROUND = 1L << 48;

  /** At ten attempts a second, an epoch lasts for three years; a primary makes two a minute. */
  private static final long ROUNDS_PER_EPOCH = 1L << 30;

  /** The year 2106. A later clock counts as this one, so that no round overflows. */
  private static final long WALL_SECONDS_MAX = 1L << 32;

  public long epoch() {
    return round < FIRST_FORCED_ROUND ? 0 : (round - FIRST_FORCED_ROUND) / ROUNDS_PER_EPOCH + 1;
  }

  /**
   * The first ballot of a later epoch, with the same proposer.
   *
   * @param wallSeconds orders the epochs of two members that know nothing of each other
   */
  public Ballot inLaterEpoch(long wallSeconds) {
    long later = Math.max(epoch() + 1, Math.min(wallSeconds, WALL_SECONDS_MAX));
    return new Ballot(FIRST_FORCED_ROUND + (later - 1) * ROUNDS_PER_EPOCH, proposer);
  }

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
