package heartbeat4j.daemon.history;

/** The position of a cluster message among those of its sender. */
record MessageId(long generation, long sequence) implements Comparable<MessageId> {
  static final MessageId NONE = new MessageId(0, 0);

  @Override
  public int compareTo(MessageId other) {
    int order = Long.compare(generation, other.generation);
    return order != 0 ? order : Long.compare(sequence, other.sequence);
  }
}
