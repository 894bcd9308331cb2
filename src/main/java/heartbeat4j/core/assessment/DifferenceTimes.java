package heartbeat4j.core.assessment;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ResourceKey;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Records since when the actual state has differed from the wanted one. A reload resets nothing.
 */
final class DifferenceTimes {
    private Map<GroupName, Moment> groupsSince = new TreeMap<>();

    /** Since when any group has differed, or any node has been absent or had other lines. */
    private Moment clusterSince = Moment.NEVER;

    /** Whether haresources has changed on any node since {@link #clusterSince}. */
    private boolean linesChanged;

    /**
     * Records the current state.
     *
     * @param wasAbsent whether a node was absent at the previous sample
     * @param hasReportedSince whether a node's report is known to have been made after a moment
     * @param allAgree every node is in contact and has this node's haresources
     */
    void recordSample(
            Moment now,
            List<GroupAssessment> groups,
            Predicate<NodeName> wasAbsent,
            BiPredicate<NodeName, Moment> hasReportedSince,
            boolean allAgree) {
        Map<GroupName, Moment> differing = new TreeMap<>();
        for (GroupAssessment group : groups) {
            if (group.hasSecondCopyOn(wasAbsent)) {
                // It may have run twice for as long as that node was absent.
                differing.put(group.name(), Moment.LONG_AGO);
            } else if (!group.isInTargetState()) {
                differing.put(group.name(), groupsSince.getOrDefault(group.name(), now));
            } else if (groupsSince.containsKey(group.name())) {
                // A delayed or replayed heartbeat says nothing about an outage that began after it
                // was sent.
                Moment since = groupsSince.get(group.name());
                if (group.isActiveOn(node -> !hasReportedSince.test(node, since))) {
                    differing.put(group.name(), since);
                }
            }
        }
        groupsSince = differing;
        if (allAgree && differing.isEmpty()) {
            clusterSince = Moment.NEVER;
            linesChanged = false;
        } else {
            clusterSince = Moment.earlier(clusterSince, now);
        }
    }

    /** An outage follows its resources into the lines that now contain them. */
    void migrateToNewGroups(List<Group> before, List<Group> after) {
        Map<ResourceKey, Moment> resourcesSince = new LinkedHashMap<>();
        for (Group line : before) {
            for (Resource resource : line.resources()) {
                resourcesSince.merge(resource.key(), differingSince(line.name()), Moment::earlier);
            }
        }
        groupsSince = new TreeMap<>();
        for (Group line : after) {
            for (Resource resource : line.resources()) {
                Moment since = resourcesSince.getOrDefault(resource.key(), Moment.NEVER);
                if (!since.equals(Moment.NEVER)) {
                    groupsSince.merge(line.name(), since, Moment::earlier);
                }
            }
        }
        recordChangedLines();
    }

    void recordChangedLines() {
        linesChanged = true;
    }

    /** Never if the group was as wanted at the last sample. */
    Moment differingSince(GroupName group) {
        return groupsSince.getOrDefault(group, Moment.NEVER);
    }

    /**
     * Whether a change of haresources may have been pending for longer than a transition. It counts
     * from the first node that could have loaded it, not from the last.
     */
    boolean isReloadOverdue(Moment now) {
        return linesChanged && GroupAssessment.exceedsTransitionTime(now, clusterSince);
    }
}
