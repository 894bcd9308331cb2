package heartbeat4j.protocol.model.resource;

/** Identifies one script run within a daemon generation. */
public record JobId(long number) implements Comparable<JobId> {
  @Override
  public int compareTo(JobId other) {
    return Long.compare(number, other.number);
  }
}
