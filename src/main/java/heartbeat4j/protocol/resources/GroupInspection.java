package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.status.StatusDocument;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A read-only view of a {@link GroupRunner}, from which the status is derived. */
record GroupInspection(
    GroupLine line,
    GroupRunState runState,
    GroupScripts scripts,
    ResourceMonitors monitors,
    GroupReclaims reclaims,
    ResourceRecords records) {
  Status.GroupView view() {
    Group group = line.current();
    return new Status.GroupView(
        group.name(),
        group.preferredNode(),
        runState.target() == TargetState.WANTED
            || (runState.target() == TargetState.UNMANAGED && runState.mayBeRunning()),
        runState.state(),
        runState.target() == TargetState.ISOLATED
            ? GroupRunner.ISOLATED_REASON
            : monitors
                .unhealthyReason()
                .filter(_ -> runState.mayBeRunning())
                .orElse(runState.reason()),
        Optional.empty(),
        Optional.empty(),
        group.resources().stream().map(this::resourceView).toList());
  }

  private StatusDocument.ResourceView resourceView(Resource resource) {
    Optional<MonitoredService> service = monitors.serviceOf(resource);
    return StatusDocument.ResourceView.of(
        resource.text(),
        service
            .flatMap(MonitoredService::applicationProblem)
            .orElseGet(() -> records.of(resource).lastRun()),
        service.map(MonitoredService::method),
        service
            .filter(it -> it.applicationProblem().isPresent())
            .map(MonitoredService::isApplicationStatusUnknown)
            .orElseGet(() -> records.of(resource).wasLastRunInconclusive()));
  }

  /** The script for which a start or a stop is waiting. */
  Optional<RunningScript> runningTransitionScript() {
    return runState.is(GroupState.STARTING) || runState.is(GroupState.STOPPING)
        ? scripts.runningScript()
        : Optional.empty();
  }

  /** Whether the status call or the application check of a resource was inconclusive. */
  boolean hasUnknownStatus() {
    return !line.resourcesWithUnknownStatus().isEmpty() || monitors.hasUnknownApplicationStatus();
  }

  boolean mayBeActive(Resource resource) {
    return runState.mayHoldResources()
        && (line.uses(resource)
            || runningTransitionScript()
                .filter(it -> it.resource().isSameAs(resource))
                .isPresent());
  }

  /** Whether the resource may be active in this group, and so may one to its right. */
  boolean mayBeActiveWithUsers(Resource resource) {
    List<Resource> members =
        line.current().resources().stream().dropWhile(it -> !it.isSameAs(resource)).toList();
    return !members.isEmpty()
        && mayBeActive(members.getFirst())
        && members.stream().skip(1).anyMatch(this::mayBeActive);
  }

  /**
   * Compares what runs with what should run.
   *
   * @param wanted the enabled resources of the line in haresources
   */
  GroupCondition condition(Moment now, List<Resource> wanted) {
    return switch (runState.state()) {
      case UNKNOWN -> GroupCondition.INELIGIBLE;
      case STOPPED ->
          monitors.unhealthyReason().isPresent() ? GroupCondition.FAILED : GroupCondition.READY;
      case FAILED -> GroupCondition.FAILED;
      case BLOCKED -> GroupCondition.BLOCKED;
      case STARTING ->
          isInStartGracePeriod(now) ? GroupCondition.IN_GRACE : GroupCondition.STARTING;
      case STOPPING ->
          isInStartGracePeriod(now) ? GroupCondition.IN_GRACE : GroupCondition.STOPPING;
      case RUNNING -> runningCondition(now, wanted);
    };
  }

  /** The resources to the right of a slow one start late, so its grace also covers them. */
  private boolean isInStartGracePeriod(Moment now) {
    Optional<RunningScript> script = scripts.runningScript();
    if (script.isEmpty()) {
      return false;
    }
    Duration grace =
        monitors.longestGraceUpTo(line.current().resources().indexOf(script.get().resource()));
    return !now.hasReached(runState.enteredAt().plus(grace));
  }

  private GroupCondition runningCondition(Moment now, List<Resource> wanted) {
    // The comparison of the lists saves a quadratic search in nearly every call.
    boolean allStarted =
        runState.areAllResourcesStarted() && line.startedResources(List.of()).equals(wanted);
    if (!allStarted && !wanted.stream().allMatch(this::wasStarted)) {
      return GroupCondition.PARTIAL;
    }
    if (runState.target() == TargetState.UNMANAGED) {
      // In maintenance, only the probes at a daemon's start and at the end call scripts.
      boolean foundDown =
          !runState.areAllResourcesStarted()
              && wanted.stream().anyMatch(it -> records.of(it).wasReportedDown());
      if (foundDown) {
        return GroupCondition.PARTIAL;
      }
      // A peer can end maintenance first, and must not conclude that an outage is over.
      return monitors.awaitsCheckAfterMaintenance()
          ? GroupCondition.UNCONFIRMED
          : GroupCondition.RUNNING;
    }
    boolean lostWithoutDaemon =
        runState.isLeftRunning()
            && wanted.stream().anyMatch(it -> records.of(it).wasReportedDown());
    if (runState.hasLostResource() || lostWithoutDaemon) {
      return GroupCondition.PARTIAL;
    }
    boolean confirmed =
        runState.areAllResourcesStarted()
            && !reclaims.hasFailed()
            && line.unprovenResources().isEmpty();
    return confirmed ? monitoredCondition(now) : GroupCondition.UNCONFIRMED;
  }

  /**
   * A start alone ends no outage: an earlier resource may have died before the last one started.
   */
  private GroupCondition monitoredCondition(Moment now) {
    GroupCondition condition = monitors.groupCondition();
    if (condition != GroupCondition.RUNNING || !monitors.awaitsConfirmation()) {
      return condition;
    }
    Duration grace = monitors.longestGraceUpTo(line.current().resources().size() - 1);
    return now.hasReached(runState.enteredAt().plus(grace))
        ? GroupCondition.UNCONFIRMED
        : GroupCondition.IN_GRACE;
  }

  private boolean wasStarted(Resource wanted) {
    for (Resource resource : line.current().resources()) {
      if (resource.isSameAs(wanted)) {
        return !line.isUnstarted(resource)
            && (runState.areAllResourcesStarted() || line.uses(resource));
      }
    }
    return false;
  }
}
