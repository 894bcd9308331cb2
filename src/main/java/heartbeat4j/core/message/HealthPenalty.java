package heartbeat4j.core.message;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.core.resource.GroupName;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's penalty for each group, from its failed weighted health checks.
 *
 * @param others for all groups that are not named
 * @param named for these it is worse still
 */
public record HealthPenalty(int others, SortedMap<GroupName, Integer> named) {
    /** The node is unfit, which is worse than every sum of weights. */
    public static final int UNFIT = 1_000_000;

    /** On reaching it the last groups, by name, count as the others do. */
    public static final int NAMED_MAX = OwnershipReport.WORDS_MAX;

    /** Nothing speaks against it. */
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
        return 0 <= points && points <= UNFIT;
    }

    public boolean none() {
        return others == 0 && named.isEmpty();
    }

    public int of(GroupName group) {
        return named.getOrDefault(group, others);
    }

    /** Weights add up, but never to what makes a node unfit. */
    public static int sum(int points, int weight) {
        return points == UNFIT ? UNFIT : Math.min(points + weight, UNFIT - 1);
    }

    /** By how much the other node is the better place; all that are unfit are alike. */
    public static int lead(int here, int there) {
        return here == UNFIT && there < UNFIT ? UNFIT : here - there;
    }

    /** For operators: how a node with so many points is. */
    public static String words(int points) {
        return points == 0 ? "fit" : points == UNFIT ? "unfit" : points + " points worse than fit";
    }
}
