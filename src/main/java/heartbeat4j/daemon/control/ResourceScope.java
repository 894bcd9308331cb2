package heartbeat4j.daemon.control;

import heartbeat4j.protocol.model.Holdings;
import java.util.Locale;
import java.util.Optional;

/** The groups that {@code hb_standby} or {@code hb_takeover} applies to. */
public enum ResourceScope {
  ALL,
  LOCAL,
  FOREIGN,
  /** The groups that prefer the receiving node; for a standby the same as {@link #FOREIGN}. */
  FAILBACK;

  public static Optional<ResourceScope> parse(String word) {
    for (ResourceScope scope : values()) {
      if (scope.keyword().equals(word)) {
        return Optional.of(scope);
      }
    }
    return Optional.empty();
  }

  public String keyword() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The groups, from the viewpoint of the node that gives them up. */
  public Holdings toHoldings() {
    return switch (this) {
      case ALL -> Holdings.ALL;
      case LOCAL -> Holdings.LOCAL;
      case FOREIGN, FAILBACK -> Holdings.FOREIGN;
    };
  }
}
