package heartbeat4j.linux.log;

/** The daemon's statistics counters, each with its label. */
public enum Counter {
  PACKETS_MALFORMED("malformed"),
  PACKETS_BAD_SIGNATURE("wrong signature"),
  PACKETS_UNUSABLE("signed, but unusable"),
  PACKETS_FLOODED("flooded");

  private final String label;

  Counter(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }
}
