package heartbeat4j.protocol.model;

import java.util.Optional;

/**
 * Which resource sets a node holds, from its own viewpoint: its local groups (whose haresources
 * line names it), the foreign ones, both or none. The wire field is {@code rsc_hold}.
 */
public enum Holdings {
  NONE("none"),
  LOCAL("local"),
  FOREIGN("foreign"),
  ALL("all");

  private final String word;

  Holdings(String word) {
    this.word = word;
  }

  public static Holdings of(boolean local, boolean foreign) {
    if (local) {
      return foreign ? ALL : LOCAL;
    }
    return foreign ? FOREIGN : NONE;
  }

  public static Optional<Holdings> parse(String word) {
    for (Holdings holdings : values()) {
      if (holdings.word().equals(word)) {
        return Optional.of(holdings);
      }
    }
    return Optional.empty();
  }

  public boolean includesLocal() {
    return this == LOCAL || this == ALL;
  }

  public boolean includesForeign() {
    return this == FOREIGN || this == ALL;
  }

  public Holdings plus(Holdings other) {
    return of(
        includesLocal() || other.includesLocal(), includesForeign() || other.includesForeign());
  }

  public Holdings minus(Holdings other) {
    return of(
        includesLocal() && !other.includesLocal(), includesForeign() && !other.includesForeign());
  }

  public Holdings intersect(Holdings other) {
    return minus(minus(other));
  }

  /** True when there is nothing in common. */
  public boolean isDisjointFrom(Holdings other) {
    return !(includesLocal() && other.includesLocal())
        && !(includesForeign() && other.includesForeign());
  }

  /** The same groups from the peer's viewpoint: local and foreign are exchanged. */
  public Holdings fromOtherViewpoint() {
    return of(includesForeign(), includesLocal());
  }

  public String word() {
    return word;
  }

  /** These sets as the object of a sentence, from the viewpoint of that node. */
  public String describeFor(NodeName node) {
    return switch (this) {
      case NONE -> "no groups";
      case LOCAL -> "the groups that prefer " + node;
      case FOREIGN -> "the groups that do not prefer " + node;
      case ALL -> "all groups";
    };
  }

  /** Parses the argument of hb_takeover, from the taker's viewpoint; failback means local. */
  public static Optional<Holdings> parseTakeoverScope(String word) {
    return word.equals("failback")
        ? Optional.of(LOCAL)
        : parse(word).filter(scope -> scope != NONE);
  }
}
