package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.RestartState.Failure;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.HealthCheckStatus;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.resources.GroupScripts.Work;
import heartbeat4j.protocol.resources.MonitoredService.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** The monitored resources of one group: which to check next, and which to restart. */
final class ResourceMonitors {
  private final GroupName group;
  private final Outbox outbox;
  private List<Monitor> rules = List.of();
  private List<MonitoredService> services = List.of();

  /**
   * The start time of each resource that has passed no check since. Kept here, so that a grace
   * period survives a reload that changes its rule.
   */
  private final Map<Resource, Moment> startedAt = new LinkedHashMap<>();

  private boolean unhealthy;
  private boolean cleared;

  /** Set by the probe at the end of maintenance; cleared by the next start. */
  private boolean resetByMaintenance;

  ResourceMonitors(GroupName group, Outbox outbox) {
    this.group = group;
    this.outbox = outbox;
  }

  /** Sets the monitors; one whose rule is unchanged keeps its history. */
  void setRules(List<Resource> resources, List<Monitor> monitors) {
    rules = monitors;
    setResources(resources);
  }

  /** Applies the rules to the changed members of the group. */
  void setResources(List<Resource> resources) {
    List<MonitoredService> next = new ArrayList<>();
    for (int i = 0; i < resources.size(); i++) {
      Optional<Monitor> monitor = Monitor.ruleFor(group, resources.get(i), rules);
      if (monitor.isPresent()) {
        var created = new MonitoredService(i, resources.get(i), monitor.get());
        MonitoredService service =
            services.stream()
                .filter(it -> it.isEquivalentTo(created) && !next.contains(it))
                .findFirst()
                .orElse(created);
        service.setIndex(i);
        next.add(service);
      }
    }
    services = List.copyOf(next);
    startedAt.keySet().retainAll(resources);
    unhealthy = unhealthyReason().isPresent();
  }

  /** Discards the results of these monitors, whose URL or command has changed. */
  void forgetResults(List<Monitor> changed) {
    services = services.stream().map(it -> replaceIfChanged(it, changed)).toList();
    logHealthChange("its failed check was changed");
  }

  private MonitoredService replaceIfChanged(MonitoredService service, List<Monitor> changed) {
    return Monitor.ruleFor(group, service.resource(), rules)
        .filter(rule -> service.checksApplication() && changed.contains(rule))
        .map(rule -> new MonitoredService(service.index(), service.resource(), rule))
        .orElse(service);
  }

  /** Schedules a check of each resource that has none scheduled. */
  void scheduleFirstChecks(Moment now) {
    services.forEach(service -> service.scheduleFirstCheck(now));
  }

  /** Called while the group is on hold, when no check runs. */
  void recordMissedChecks(Moment now) {
    services.forEach(service -> service.recordMissedCheck(now));
  }

  /** The resource whose check is most overdue; the leftmost on a tie. */
  Optional<MonitoredService> mostOverdueService(Moment now) {
    return services.stream()
        .filter(service -> now.hasReached(service.nextCheckAt()))
        .min(Comparator.comparing(MonitoredService::nextCheckAt));
  }

  boolean isMonitored(int index) {
    return services.stream().anyMatch(service -> service.index() == index);
  }

  Optional<MonitoredService> serviceOf(Resource resource) {
    return services.stream().filter(it -> it.resource().equals(resource)).findFirst();
  }

  boolean hasUnansweredService() {
    return services.stream().anyMatch(MonitoredService::isUnanswered);
  }

  boolean hasUnknownApplicationStatus() {
    return services.stream().anyMatch(MonitoredService::isApplicationStatusUnknown);
  }

  /**
   * The start script of that resource has ended, which begins its grace period. It also begins that
   * of each application check, because an application may need any resource of its group.
   */
  void onResourceStarted(Moment now, Resource resource) {
    startedAt.put(resource, now);
    serviceOf(resource).ifPresent(MonitoredService::onStarted);
    services.stream()
        .filter(MonitoredService::checksApplication)
        .forEach(it -> startedAt.put(it.resource(), now));
  }

  /** Records the result of a status call or of an application check. */
  void recordResult(Moment now, Work work, int index, ScriptResult result) {
    for (MonitoredService service : services) {
      // A reload may have removed or changed the monitor meanwhile.
      if (service.index() == index && service.nextWork() == work) {
        Optional<Outcome> outcome = service.completeStep(result);
        outcome.ifPresent(it -> recordCheckResult(now, service, it));
        outcome.ifPresent(service::recordForStatus);
      }
    }
    logHealthChange("its monitored resources pass their checks");
  }

  private void recordCheckResult(Moment now, MonitoredService service, Outcome result) {
    if (service.isConfirming()) {
      service.recordConfirmationResult(now, result);
      return;
    }
    Resource resource = service.resource();
    boolean wasStarting = service.isFailingInGracePeriod();
    Moment start = startedAt.get(resource);
    service.recordCheckResult(
        now, result, start != null && !now.hasReached(start.plus(service.gracePeriod())));
    boolean runs = result.status() == ResourceStatus.RUNNING;
    if (runs) {
      startedAt.remove(resource);
    }
    if (wasStarting == service.isFailingInGracePeriod()) {
      return;
    }
    String period = "its start grace period of " + Formats.minutesOrSeconds(service.gracePeriod());
    if (service.isFailingInGracePeriod()) {
      outbox.logDecision(
          INFO,
          "Waiting for %s to pass a check".formatted(resource),
          "failures do not count in " + period);
    } else if (runs) {
      outbox.logDecision(INFO, "%s is ready".formatted(resource), "it has passed a check");
    } else {
      outbox.logDecision(
          WARN,
          "Failed checks of %s count from now on".formatted(resource),
          "it has passed none in " + period);
    }
  }

  /** The leftmost resource to restart; all resources to its right depend on it. */
  Optional<MonitoredService> firstNeedingRestart(Moment now) {
    return services.stream().filter(service -> service.needsRestart(now)).findFirst();
  }

  /**
   * Suspends the monitors of the resources that a start checks. The others keep their failed
   * checks, so that adding a resource to the group delays no restart.
   */
  void suspend(List<Integer> indexes) {
    cleared = false;
    resetByMaintenance = false;
    services.stream()
        .filter(service -> indexes.contains(service.index()))
        .forEach(MonitoredService::suspendMonitoring);
  }

  /**
   * Called after every event.
   *
   * @param mayRunHere the group may be running on this node
   */
  void expireFailures(Moment now, boolean mayRunHere) {
    if (!mayRunHere) {
      startedAt.clear();
    }
    services.forEach(service -> service.expireFailures(now, mayRunHere));
    logHealthChange("its last failure on this node has expired");
  }

  private void logHealthChange(String recoveryReason) {
    Optional<String> reason = unhealthyReason();
    if (reason.isPresent() != unhealthy) {
      unhealthy = reason.isPresent();
      outbox.logDecision(
          unhealthy ? ERROR : INFO,
          "This node is %s for group %s"
              .formatted(unhealthy ? "unhealthy" : "healthy again", group),
          reason.orElse(recoveryReason));
      outbox.recordStateChange(
          new StateChange.GroupHealth(group, !unhealthy, reason.orElse(recoveryReason)));
    }
  }

  /**
   * Forgets the earlier results, because an operator may have repaired the services. They are
   * unconfirmed until their next check, so that an outage does not appear to have ended.
   */
  void resetAfterMaintenance(Moment now) {
    suspend(services.stream().map(MonitoredService::index).toList());
    if (unhealthyReason().isPresent()) {
      clearFailures("it was found running after maintenance");
    }
    scheduleFirstChecks(now);
    resetByMaintenance = true;
  }

  boolean awaitsCheckAfterMaintenance() {
    return resetByMaintenance && awaitsConfirmation();
  }

  List<Resource> resourcesWithFailures() {
    return services.stream()
        .filter(MonitoredService::hasRecordedFailures)
        .map(MonitoredService::resource)
        .toList();
  }

  Stream<Resource> unhealthyResources() {
    return services.stream().filter(MonitoredService::isUnhealthy).map(MonitoredService::resource);
  }

  Stream<Failure> captureFailures() {
    return services.stream()
        .filter(MonitoredService::isUnhealthy)
        .map(it -> new Failure(group, OptionalInt.of(it.index()), it.failedAt()));
  }

  void restoreFailure(Failure failure) {
    services.stream()
        .filter(it -> it.index() == failure.resource().orElseThrow())
        .forEach(it -> it.restoreFailure(failure.at()));
  }

  void clearFailures(String reason) {
    services.forEach(MonitoredService::clearFailures);
    unhealthy = false;
    cleared = true;
    outbox.logDecision(
        INFO, "Cleared the failures of group %s on this node".formatted(group), reason);
  }

  /** Whether the failures were cleared since the last start. */
  boolean wereFailuresCleared() {
    return cleared;
  }

  /** Why this node is unhealthy for the group, as a clause; empty if it is healthy. */
  Optional<String> unhealthyReason() {
    // Called several times per group and step.
    for (MonitoredService service : services) {
      if (service.isUnhealthy()) {
        return Optional.of(service.lastFailureReason());
      }
    }
    return Optional.empty();
  }

  /**
   * The next timer deadline.
   *
   * @param monitored the group runs here and is being monitored
   */
  Moment wakeAt(boolean monitored) {
    Moment wake = Moment.NEVER;
    for (MonitoredService service : services) {
      wake = Moment.earlier(wake, service.wakeAt(monitored));
    }
    return wake;
  }

  /** What the checks say about a group whose resources have all been started. */
  GroupCondition groupCondition() {
    if (unhealthyReason().isPresent()) {
      return GroupCondition.PARTLY_FAILED;
    }
    GroupCondition condition = GroupCondition.RUNNING;
    for (MonitoredService service : services) {
      if (service.hasUnresolvedFailure()) {
        return GroupCondition.UNCONFIRMED;
      }
      if (service.isFailingInGracePeriod()) {
        condition = GroupCondition.IN_GRACE;
      }
    }
    return condition;
  }

  boolean hasFailedService() {
    return services.stream().anyMatch(MonitoredService::isDownWithoutRestarts);
  }

  /** See {@link MonitoredService#awaitsConfirmation}. */
  boolean awaitsConfirmation() {
    return services.stream().anyMatch(MonitoredService::awaitsConfirmation);
  }

  /** The longest grace period of the resources up to that index. */
  Duration longestGraceUpTo(int index) {
    Duration longest = Duration.ZERO;
    for (MonitoredService service : services) {
      if (service.index() <= index && !service.hasUnresolvedFailure()) {
        longest = Durations.longer(longest, service.gracePeriod());
      }
    }
    return longest;
  }

  /** The restarts of each resource that have neither expired nor been cleared. */
  Map<Resource, Integer> failureCounts() {
    Map<Resource, Integer> counts = new LinkedHashMap<>();
    services.stream()
        .filter(it -> it.failureCount() > 0)
        .forEach(it -> counts.put(it.resource(), it.failureCount()));
    return counts;
  }

  List<HealthCheckStatus> views(Moment now) {
    return services.stream().map(service -> service.view(now)).toList();
  }
}
