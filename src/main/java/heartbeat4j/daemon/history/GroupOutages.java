package heartbeat4j.daemon.history;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.GroupPlacement;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.OwnershipReason;
import heartbeat4j.protocol.model.step.StateChange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks since when each group has not been running on any node. The events of one node cannot show
 * that: they do not say whether a group that it released has run elsewhere.
 */
final class GroupOutages {
  /** A move that has lasted longer is taken to hang, as in the status. */
  private static final Duration MOVE_MAX = Duration.ofSeconds(30);

  private List<GroupPlacement> lastPlacements = List.of();

  /** Omits disabled groups, and groups that this daemon has not seen running. */
  private Map<GroupName, LastRun> runs = new HashMap<>();

  /**
   * The last period in which a group was running.
   *
   * @param end absent while it still runs
   * @param ownerDied the end is the owner's last heartbeat
   */
  private record LastRun(List<NodeName> owners, Optional<Moment> end, boolean ownerDied) {
    LastRun endedNoLaterThan(Moment moment, boolean died) {
      return end.filter(moment::hasReached).isPresent()
          ? this
          : new LastRun(owners, Optional.of(moment), died);
    }

    boolean hasStoppedShortlyBefore(Moment moment) {
      return !ownerDied && end.filter(it -> !moment.hasReached(it.plus(MOVE_MAX))).isPresent();
    }

    boolean hasRunOnlyOn(NodeName node) {
      return owners.equals(List.of(node));
    }
  }

  void recordPlacements(Moment now, List<GroupPlacement> placements) {
    Map<GroupName, LastRun> current = HashMap.newHashMap(placements.size());
    for (GroupPlacement placement : placements) {
      GroupName group = placement.group();
      if (placement.disabled()) {
        continue;
      }
      if (!placement.owners().isEmpty() && placement.states().contains(GroupState.RUNNING)) {
        current.put(group, new LastRun(placement.owners(), Optional.empty(), false));
      } else if (runs.containsKey(group)) {
        current.put(group, runs.get(group).endedNoLaterThan(now, false));
      }
    }
    runs = current;
    lastPlacements = placements;
  }

  /**
   * A node reports the end of a start only with its next heartbeat. If it dies directly after a
   * move, that move may therefore have succeeded, and does not count towards the new outage.
   */
  void onNodeDied(NodeName node, Moment lastHeartbeat) {
    for (GroupPlacement placement : lastPlacements) {
      LastRun run = runs.get(placement.group());
      if (run != null
          && placement.owners().equals(List.of(node))
          && !run.hasRunOnlyOn(node)
          && run.hasStoppedShortlyBefore(lastHeartbeat)) {
        runs.put(placement.group(), new LastRun(placement.owners(), Optional.empty(), false));
      }
    }
    runs.replaceAll(
        (_, run) -> run.hasRunOnlyOn(node) ? run.endedNoLaterThan(lastHeartbeat, true) : run);
  }

  /**
   * Returns for how many milliseconds the group had been down when this node acquired or released
   * it, or {@link HistoryEvent#NO_DURATION}.
   */
  long recordOwnerChange(Moment now, GroupName group, StateChange.OwnerChanged change) {
    if (!runs.containsKey(group) || change.reason() == OwnershipReason.ALREADY_RUNNING) {
      return HistoryEvent.NO_DURATION;
    }
    LastRun run = runs.get(group).endedNoLaterThan(now, false);
    runs.put(group, run);
    boolean datedByLastHeartbeat =
        run.ownerDied()
            && change.reason() == OwnershipReason.NODE_FAILURE
            && change.peer().filter(run::hasRunOnlyOn).isPresent();
    return datedByLastHeartbeat
        ? HistoryEvent.NO_DURATION
        : now.since(run.end().orElseThrow()).toMillis();
  }
}
