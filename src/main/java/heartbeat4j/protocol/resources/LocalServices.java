package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.FailureCause;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.Status.GroupState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Determines what really runs on this node, for each line of haresources. */
public final class LocalServices {
  private final Map<GroupName, GroupRunner> runners;
  private final Regrouping regrouping;
  private final StrayChecks strayChecks;
  private final ServiceWatch watch;
  private final ResourceRecords records;

  LocalServices(
      Map<GroupName, GroupRunner> runners,
      Regrouping regrouping,
      StrayChecks strayChecks,
      ServiceWatch watch,
      ResourceRecords records) {
    this.runners = runners;
    this.regrouping = regrouping;
    this.strayChecks = strayChecks;
    this.watch = watch;
    this.records = records;
  }

  /**
   * A stopped group is {@code READY} unless one of its resources is stray or has failed to start
   * here.
   */
  public GroupCondition groupCondition(Moment now, Group line) {
    List<Resource> wanted = regrouping.enabledResources(line);
    GroupCondition condition = runnerOf(line.name()).inspect().condition(now, wanted);
    if (!condition.isActive() && strayChecks.hasFoundAny(line.resources())) {
      return GroupCondition.STRAY;
    }
    if (condition == GroupCondition.READY && records.hasAnyStartFailed(wanted)) {
      return GroupCondition.FAILED;
    }
    if (condition == GroupCondition.PARTIAL && records.hasAnyStartFailed(wanted)) {
      return GroupCondition.PARTLY_FAILED;
    }
    if (condition == GroupCondition.RUNNING && watch.hasFoundAnyDown(wanted)) {
      return GroupCondition.PARTLY_FAILED;
    }
    return condition;
  }

  /** What is wrong with a resource of a line that has this condition. */
  public Optional<FailureCause> failureOf(Group line, Resource resource, GroupCondition condition) {
    if (condition == GroupCondition.STRAY) {
      return strayChecks.hasFoundAny(List.of(resource))
          ? Optional.of(new FailureCause(FailureCause.Kind.STRAY))
          : Optional.empty();
    }
    GroupRunner runner = runnerOf(line.name());
    return runner
        .stops()
        .blockingResource()
        .filter(resource::isSameAs)
        .flatMap(it -> records.of(it).stopFailure())
        .or(() -> records.startFailureOf(resource))
        .or(() -> runner.monitors().serviceOf(resource).flatMap(MonitoredService::unresolvedCause))
        .or(() -> watch.failureOf(resource));
  }

  /**
   * Whether the group has started, but a service has passed no check since its start or failure.
   */
  public boolean hasUnansweredService(GroupName group) {
    GroupRunner runner = runnerOf(group);
    return runner.state() == GroupState.RUNNING && runner.monitors().hasUnansweredService();
  }

  /** The script for which a start or a stop of the group is waiting. */
  public Optional<RunningScript> runningTransitionScript(GroupName group) {
    return runnerOf(group).inspect().runningTransitionScript();
  }

  /** A line is not stopped while one of its resources is active in its former group. */
  private GroupRunner runnerOf(GroupName group) {
    GroupRunner own = runners.get(group);
    return own.mayBeRunning() ? own : regrouping.formerRunnerOf(group).orElse(own);
  }

  /** The condition of a released group that has yet to stop a resource of this line. */
  public Optional<GroupCondition> findUnfinishedSharedStop(Group line) {
    for (Resource resource : regrouping.enabledResources(line)) {
      for (GroupName name : records.of(resource).users()) {
        GroupRunner user = runners.get(name);
        boolean blocked = user.state() == GroupState.BLOCKED;
        if ((blocked || user.state() == GroupState.STOPPING)
            && !user.isWanted()
            && mustRunOnce(resource, line, user.group())) {
          return Optional.of(blocked ? GroupCondition.BLOCKED : GroupCondition.STOPPING);
        }
      }
    }
    return Optional.empty();
  }

  /** A service or disk in lines of different nodes may run on each of them. */
  private static boolean mustRunOnce(Resource shared, Group one, Group other) {
    boolean samePreferredNode = one.preferredNode().equals(other.preferredNode());
    return ResourceIdentity.of(shared).kind().isExclusive(samePreferredNode);
  }

  /** The restarts by the group's monitors that have neither expired nor been cleared. */
  public Map<Resource, Integer> failureCounts(GroupName group) {
    return runners.get(group).monitors().failureCounts();
  }

  /** Whether the status of a resource in a running group could not be determined. */
  public boolean hasUnknownResourceStatus() {
    for (GroupRunner runner : runners.values()) {
      if (runner.state() == GroupState.RUNNING && runner.inspect().hasUnknownStatus()) {
        return true;
      }
    }
    return false;
  }

  /** Whether running resources have yet to be regrouped or stopped to match haresources. */
  public boolean isReloadIncomplete() {
    return regrouping.isInProgress() || regrouping.holdsDisabledResource();
  }

  /** Launches at most one call each for {@link StrayChecks} and {@link ServiceWatch}. */
  public void launchDueChecks(Moment now, Set<GroupName> unmanaged) {
    strayChecks.launchDue(
        now,
        (group, resource) ->
            !unmanaged.contains(group) && isEligibleForStrayCheck(group, resource));
    watch.launchDue(
        now,
        (group, resource) -> !unmanaged.contains(group) && isStartedHere(group, resource),
        group -> !runners.get(group).isScriptRunning());
  }

  private boolean isStartedHere(GroupName group, Resource resource) {
    GroupRunner runner = runners.get(group);
    return runner.state() == GroupState.RUNNING
        && runner.isWanted()
        && runner.isFullyStarted()
        && runner.group().resources().contains(resource)
        && !runner.line().isUnstarted(resource);
  }

  public boolean hasStrayCopyToStop() {
    return strayChecks.hasCopyToStop();
  }

  /** Begins to stop the group's stray copies; returns false if it has none that may stop now. */
  public boolean stopStrayCopies(Group line) {
    GroupRunner runner = runners.get(line.name());
    List<Resource> enabled = new ArrayList<>(runner.group().resources());
    enabled.retainAll(regrouping.enabledResources(line));
    List<Resource> copies = strayChecks.findCopiesToStop(enabled, this::isEligibleForStrayCheck);
    if (!copies.isEmpty()) {
      runner.stopStrayCopies(copies, it -> strayChecks.hasFoundAny(List.of(it)));
      strayChecks.onStopBegun(copies);
    }
    return !copies.isEmpty();
  }

  /** After a reload, a resource of the line may still be running in its former group. */
  private boolean isEligibleForStrayCheck(GroupName group, Resource resource) {
    GroupRunner runner = runners.get(group);
    return runner.state() == GroupState.STOPPED
        && !runner.isWanted()
        && !runner.isScriptRunning()
        && !regrouping.mayRunUnderFormerLine(resource);
  }
}
