package heartbeat4j.protocol.replication.model;

import java.util.List;

/**
 * What the driver knows about where the local data comes from.
 *
 * @param replaced the data directory is not the one that the cluster has last used on this node
 * @param forks where the log has left each earlier timeline; empty if that is unknown
 */
public record DataOrigin(boolean replaced, List<LogPosition> forks) {
  public static final DataOrigin UNKNOWN = new DataOrigin(false, List.of());

  public DataOrigin {
    forks = List.copyOf(forks);
  }

  /** Whether a log that ends there has the position, as far as the forks are known. */
  public boolean leadsThrough(LogPosition position, LogPosition end) {
    if (end.timeline() <= position.timeline()
        || forks.isEmpty()
        || position.equals(LogPosition.NONE)) {
      return end.hasReached(position);
    }
    return forks.stream()
        .anyMatch(it -> it.timeline() == position.timeline() && it.hasReached(position));
  }
}
