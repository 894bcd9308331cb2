package heartbeat4j.core.policy;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.core.CheckName;
import heartbeat4j.core.resource.GroupName;

import java.util.List;
import java.util.OptionalInt;

/**
 * A periodic local health check, with its thresholds and the consequence of failure.
 *
 * @param fall so many bad answers in a row make it bad
 * @param rise so many good ones in a row make it good again
 * @param weight so many points worse is this node for the groups while it is bad, 1 to {@link
 *     #WEIGHT_MAX}; absent: it is unfit for them
 * @param groups that need it; empty: all
 */
public record Check(
        CheckName name, int fall, int rise, OptionalInt weight, List<GroupName> groups) {
    /** As in keepalived. */
    public static final int WEIGHT_MAX = 253;

    /** A longer row of answers is no use; a larger figure is refused. */
    public static final int ROW_MAX = 1000;

    public Check {
        groups = List.copyOf(groups);
        check(1 <= fall && fall <= ROW_MAX, "%s: fall %d", name, fall);
        check(1 <= rise && rise <= ROW_MAX, "%s: rise %d", name, rise);
        check(
                weight.isEmpty() || (1 <= weight.getAsInt() && weight.getAsInt() <= WEIGHT_MAX),
                "%s: weight %s",
                name,
                weight);
    }

    public boolean concerns(GroupName group) {
        return groups.isEmpty() || groups.contains(group);
    }
}
