package heartbeat4j.protocol.model.message;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.resource.GroupName;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's penalty for each group, from its failed weighted health checks.
 *
 * @param others the penalty for all groups that are not named
 * @param named the groups with a higher penalty
 */
public record HealthPenalty(int others, SortedMap<GroupName, Integer> named) {
  /** The node is unhealthy, which is worse than any sum of weights. */
  public static final int UNHEALTHY = 1_000_000;

  /** A required check fails, so the node is unhealthy and may not run the group at all. */
  public static final int BARRED = UNHEALTHY + 1;

  /** Beyond this limit, the last groups by name get the general penalty. */
  public static final int NAMED_MAX = OwnershipReport.ENTRIES_MAX;

  /** No penalty for any group. */
  public static final HealthPenalty NONE = new HealthPenalty(0, Collections.emptySortedMap());

  public HealthPenalty {
    named = Collections.unmodifiableSortedMap(new TreeMap<>(named));
    check(isValid(others), "%d points", others);
    check(named.size() <= NAMED_MAX, "points for %d groups", named.size());
    for (int points : named.values()) {
      check(isValid(points), "%d points", points);
    }
  }

  public static boolean isValid(int points) {
    return 0 <= points && points <= BARRED;
  }

  public boolean isNone() {
    return others == 0 && named.isEmpty();
  }

  /** The points by which nodes are ranked. They end at {@link #UNHEALTHY} in every release. */
  public int penaltyFor(GroupName group) {
    return Math.min(named.getOrDefault(group, others), UNHEALTHY);
  }

  /** Whether a required check of the group fails on the node. */
  public boolean isBarredFrom(GroupName group) {
    return named.getOrDefault(group, others) == BARRED;
  }

  /** Adds a weight; the sum never reaches {@link #UNHEALTHY}. */
  public static int addWeight(int points, int weight) {
    return points >= UNHEALTHY ? points : Math.min(points + weight, UNHEALTHY - 1);
  }

  /** How much lower the other node's penalty is; all unhealthy nodes are equal. */
  public static int penaltyReduction(int ownPenalty, int otherPenalty) {
    return ownPenalty == UNHEALTHY && otherPenalty < UNHEALTHY
        ? UNHEALTHY
        : ownPenalty - otherPenalty;
  }

  /** Describes a node with this penalty, as in "bob is healthy". */
  public static String describe(int points) {
    return points == 0
        ? "healthy"
        : points == UNHEALTHY ? "unhealthy" : "degraded (penalty " + points + ")";
  }
}
