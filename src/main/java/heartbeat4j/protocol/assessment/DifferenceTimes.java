package heartbeat4j.protocol.assessment;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Records since when the actual state has differed from the wanted one. A reload resets nothing.
 */
final class DifferenceTimes {
  private Map<GroupName, Moment> groupsSince = new TreeMap<>();

  /**
   * Since when the reports about a group have been unreliable. An outage that follows may have
   * begun then, so the entry stays until the group is as wanted.
   */
  private Map<GroupName, Moment> unconfirmedSince = new TreeMap<>();

  /** Since when any group has differed, or any node has been absent or had other lines. */
  private Moment clusterSince = Moment.NEVER;

  /** Whether haresources has changed on any node since {@link #clusterSince}. */
  private boolean linesChanged;

  /**
   * Records the current state.
   *
   * @param wasAbsent whether a node was absent at the previous sample
   * @param allAgree every node is in contact and has this node's haresources
   */
  void recordSample(
      Moment now, List<GroupAssessment> groups, Predicate<NodeName> wasAbsent, boolean allAgree) {
    Map<GroupName, Moment> differing = new TreeMap<>();
    for (GroupAssessment group : groups) {
      if (group.hasSecondCopyOn(wasAbsent)) {
        // It may have run twice for as long as that node was absent.
        // The time must stay finite, or any report would count as newer than it.
        Moment overdue = now.minus(GroupAssessment.TRANSITION_MAX);
        differing.put(group.name(), Moment.earlier(differingSince(group.name()), overdue));
      } else if (!group.isInTargetState()
          && (groupsSince.containsKey(group.name()) || !group.isUnconfirmedInMaintenance())) {
        differing.put(group.name(), groupsSince.getOrDefault(group.name(), now));
      } else if (groupsSince.containsKey(group.name())) {
        Moment since = groupsSince.get(group.name());
        if (group.reliesOnReportBefore(since)) {
          differing.put(group.name(), since);
        }
      }
    }
    recordUnreliableReports(now, groups, differing.keySet());
    groupsSince = differing;
    if (allAgree && differing.isEmpty()) {
      clusterSince = Moment.NEVER;
      linesChanged = false;
    } else {
      clusterSince = Moment.earlier(clusterSince, now);
    }
  }

  private void recordUnreliableReports(
      Moment now, List<GroupAssessment> groups, Set<GroupName> differing) {
    for (GroupAssessment group : groups) {
      if (group.hasUnreliableReports()) {
        unconfirmedSince.putIfAbsent(
            group.name(), Moment.earlier(differingSince(group.name()), now));
      } else if (unconfirmedSince.containsKey(group.name())
          && !differing.contains(group.name())
          && group.haveAllNodesReportedSince(unconfirmedSince(group.name()))) {
        unconfirmedSince.remove(group.name());
      }
    }
  }

  /** An outage follows its resources into the lines that now contain them. */
  void migrateToNewGroups(List<Group> before, List<Group> after) {
    groupsSince = migrate(groupsSince, before, after);
    unconfirmedSince = migrate(unconfirmedSince, before, after);
    recordChangedLines();
  }

  private static Map<GroupName, Moment> migrate(
      Map<GroupName, Moment> times, List<Group> before, List<Group> after) {
    Map<ResourceKey, Moment> resourcesSince = new LinkedHashMap<>();
    for (Group line : before) {
      for (Resource resource : line.resources()) {
        resourcesSince.merge(
            resource.key(), times.getOrDefault(line.name(), Moment.NEVER), Moment::earlier);
      }
    }
    Map<GroupName, Moment> migrated = new TreeMap<>();
    for (Group line : after) {
      for (Resource resource : line.resources()) {
        Moment since = resourcesSince.getOrDefault(resource.key(), Moment.NEVER);
        if (!since.equals(Moment.NEVER)) {
          migrated.merge(line.name(), since, Moment::earlier);
        }
      }
    }
    return migrated;
  }

  void recordChangedLines() {
    linesChanged = true;
  }

  /** Never if the group was as wanted at the last sample. */
  Moment differingSince(GroupName group) {
    return groupsSince.getOrDefault(group, Moment.NEVER);
  }

  Moment unconfirmedSince(GroupName group) {
    return unconfirmedSince.getOrDefault(group, Moment.NEVER);
  }

  /**
   * Whether a change of haresources may have been pending for longer than a transition. It counts
   * from the first node that could have loaded it, not from the last.
   */
  boolean isReloadOverdue(Moment now) {
    return linesChanged && GroupAssessment.exceedsTransitionTime(now, clusterSince);
  }
}
