package heartbeat4j.core.admin;

import heartbeat4j.core.GroupName;
import heartbeat4j.core.NodeName;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What the administrative settings mean for the ownership rules at one moment.
 *
 * @param unmanaged groups that are not monitored, started, stopped or moved
 * @param unprobed those of them of which this node does not know whether they still run here
 * @param wholeCluster maintenance is on for all groups, so nothing is gained by fencing
 */
public record Restrictions(
        SortedSet<NodeName> standby,
        SortedSet<GroupName> disabled,
        SortedSet<GroupName> unmanaged,
        SortedSet<GroupName> unprobed,
        boolean wholeCluster) {
    public static final Restrictions NONE =
            new Restrictions(
                    new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), false);

    public Restrictions {
        standby = Collections.unmodifiableSortedSet(standby);
        disabled = Collections.unmodifiableSortedSet(disabled);
        unmanaged = Collections.unmodifiableSortedSet(unmanaged);
        unprobed = Collections.unmodifiableSortedSet(unprobed);
    }
}
