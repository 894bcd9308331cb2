package heartbeat4j.protocol.model.policy;

import heartbeat4j.protocol.model.NodeName;
import java.util.List;

/**
 * The {@code tiebreaker ping} directive: hosts outside the cluster that decide between two nodes
 * that have lost contact.
 */
public record Tiebreaker(List<NodeName> addresses) {
  public static final Tiebreaker NONE = new Tiebreaker(List.of());

  public Tiebreaker {
    addresses = List.copyOf(addresses);
  }

  public boolean isConfigured() {
    return !addresses.isEmpty();
  }

  /** The number of addresses that must reply: at least half, and at least one. */
  public int repliesNeeded() {
    return Math.max(1, (addresses.size() + 1) / 2);
  }
}
