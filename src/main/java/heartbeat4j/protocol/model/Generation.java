package heartbeat4j.protocol.model;

import static heartbeat4j.protocol.model.Invariants.check;

/** A number that increases each time a node's daemon starts or rejoins; 0 means unknown. */
public record Generation(long number) implements Comparable<Generation> {
  public static final Generation UNKNOWN = new Generation(0);

  public Generation {
    check(number >= 0, "negative generation %d", number);
  }

  @Override
  public int compareTo(Generation other) {
    return Long.compare(number, other.number);
  }

  @Override
  public String toString() {
    return Long.toString(number);
  }
}
