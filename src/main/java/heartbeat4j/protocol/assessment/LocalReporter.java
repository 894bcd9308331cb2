package heartbeat4j.protocol.assessment;

import heartbeat4j.protocol.membership.PingMonitor;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.ServiceReport;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.FailureCause;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.HostProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.ownership.LocalCondition;
import heartbeat4j.protocol.ownership.PhaseView;
import heartbeat4j.protocol.resources.LocalServices;
import heartbeat4j.protocol.resources.RunningScript;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Builds this node's {@link ServiceReport}. */
final class LocalReporter {
  private final LocalServices services;
  private final LocalCondition condition;
  private final PhaseView ownership;
  private final PingMonitor pings;
  private final StopAssessment stops;
  private Event.HostExamined host = Event.HostExamined.HEALTHY;

  /** Since when the running resources have not matched haresources. */
  private Moment reloadIncompleteSince = Moment.NEVER;

  LocalReporter(
      LocalServices services,
      LocalCondition condition,
      PhaseView ownership,
      PingMonitor pings,
      StopAssessment stops) {
    this.stops = stops;
    this.pings = pings;
    this.services = services;
    this.condition = condition;
    this.ownership = ownership;
  }

  void onHostExamined(Event.HostExamined result) {
    host = result;
    condition.admin().setHeldGroups(result.held());
  }

  void continueFrom(LocalReporter previous) {
    onHostExamined(previous.host);
  }

  void trackIncompleteReload(Moment now) {
    reloadIncompleteSince =
        services.isReloadIncomplete() ? Moment.earlier(reloadIncompleteSince, now) : Moment.NEVER;
  }

  boolean isReloadOverdue(Moment now) {
    return services.isReloadIncomplete()
        && GroupAssessment.exceedsTransitionTime(now, reloadIncompleteSince);
  }

  ServiceReport buildReport(Moment now, Policy policy, ReportLayout layout) {
    HealthPenalty penalty = condition.checks().penaltyWithoutColocation();
    GroupCondition readiness = takeoverReadiness(now, policy);
    List<GroupCondition> groups = new ArrayList<>();
    List<ServiceReport.Script> scripts = new ArrayList<>();
    for (Group line : layout.groups()) {
      Optional<RunningScript> script = services.runningTransitionScript(line.name());
      if (script.isPresent()) {
        scripts.add(toScriptEntry(now, groups.size(), line, script.get()));
      }
      GroupCondition state = services.groupCondition(now, line);
      if (!state.isActive()
          && !GroupAssessment.isDisabled(line.name(), condition.admin().currentRestrictions())) {
        state = services.findUnfinishedSharedStop(line).orElse(state);
      }
      boolean outdated = condition.missedChanges().outdatedNodes().bars(policy.self(), line.name());
      groups.add(
          state == GroupCondition.READY
              ? takeoverReadinessFor(
                  line.name(), outdated ? GroupCondition.INELIGIBLE : readiness, penalty)
              : state);
    }
    scripts.sort(Comparator.comparingLong(it -> -it.ageSeconds()));
    return new ServiceReport(
        layout.linesChecksum(),
        layout.checksChecksum(),
        groups,
        scripts.subList(0, Math.min(scripts.size(), ServiceReport.SCRIPTS_MAX)),
        host.problem()
            .or(this::findRemovedNodeProblem)
            .or(() -> findCheckOrResourceProblem(now, policy))
            .or(() -> stops.problemForPeers(now, policy)),
        findFailures(layout, groups),
        findUnanswered(layout, groups));
  }

  private List<ServiceReport.Failure> findFailures(
      ReportLayout layout, List<GroupCondition> groups) {
    List<ServiceReport.Failure> failures = new ArrayList<>();
    for (int group = 0; group < groups.size(); group++) {
      Group line = layout.groups().get(group);
      GroupCondition state = groups.get(group);
      for (int i = 0; state.mayHaveFailure() && i < line.resources().size(); i++) {
        Optional<FailureCause> cause = services.failureOf(line, line.resources().get(i), state);
        if (cause.isPresent()) {
          failures.add(new ServiceReport.Failure(group, i, cause.get()));
        }
      }
    }
    failures.sort(Comparator.comparing(it -> !groups.get(it.group()).isActive()));
    return failures.subList(0, Math.min(failures.size(), ServiceReport.FAILURES_MAX));
  }

  private SortedSet<Integer> findUnanswered(ReportLayout layout, List<GroupCondition> groups) {
    SortedSet<Integer> unanswered = new TreeSet<>();
    for (int i = 0; i < groups.size(); i++) {
      boolean unconfirmed =
          groups.get(i) == GroupCondition.UNCONFIRMED || groups.get(i) == GroupCondition.IN_GRACE;
      if (unconfirmed && services.hasUnansweredService(layout.groups().get(i).name())) {
        unanswered.add(i);
      }
    }
    return unanswered;
  }

  /** Whether this node could take over any group. */
  private GroupCondition takeoverReadiness(Moment now, Policy policy) {
    if (condition.admin().currentRestrictions().standby().contains(policy.self())) {
      return GroupCondition.STANDBY;
    }
    Moment recently = now.minus(policy.enforcedVoteTimeout());
    boolean reachesTiebreakers =
        !policy.tiebreaker().isConfigured()
            || condition.tiebreaker().countReachedSince(recently)
                >= policy.tiebreaker().repliesNeeded();
    boolean eligible =
        ownership.hasJoined()
            && !ownership.isLeaving()
            && condition.selfFence().unarmedReason().isEmpty()
            && reachesTiebreakers;
    return eligible ? GroupCondition.READY : GroupCondition.INELIGIBLE;
  }

  private GroupCondition takeoverReadinessFor(
      GroupName group, GroupCondition ofNode, HealthPenalty penalty) {
    if (penalty.penaltyFor(group) == HealthPenalty.UNHEALTHY) {
      return GroupCondition.UNHEALTHY;
    }
    return host.unprepared().contains(group) ? GroupCondition.UNPREPARED : ofNode;
  }

  private static ServiceReport.Script toScriptEntry(
      Moment now, int group, Group line, RunningScript script) {
    int index = 0;
    while (index < line.resources().size()
        && !line.resources().get(index).isSameAs(script.resource())) {
      index++;
    }
    return new ServiceReport.Script(
        group, index, script.verb(), now.since(script.launchedAt()).toSeconds());
  }

  private Optional<HostProblem> findRemovedNodeProblem() {
    return condition.memberChange().silentOrphanedNodes().isEmpty()
        ? Optional.empty()
        : Optional.of(HostProblem.warning(Code.REMOVED_NODE_SILENT));
  }

  private Optional<HostProblem> findCheckOrResourceProblem(Moment now, Policy policy) {
    // A witness has the same files, but usually not the services that the checks test.
    if (policy.quorum().isWitness(policy.self())) {
      return Optional.empty();
    }
    if (pings.isAnyDead()) {
      return Optional.of(HostProblem.warning(Code.PING_NODE_DEAD));
    }
    Optional<CheckName> failing =
        condition.checks().firstFailing(it -> !isReplicaCheck(it, policy));
    if (failing.isPresent()) {
      String withoutArguments = failing.get().text().split("::", 2)[0];
      return Optional.of(HostProblem.warning(Code.CHECK_FAILING, withoutArguments));
    }
    if (services.hasUnknownResourceStatus()) {
      return Optional.of(HostProblem.warning(Code.RESOURCE_UNKNOWN));
    }
    return isReloadOverdue(now)
        ? Optional.of(HostProblem.warning(Code.RELOAD_INCOMPLETE))
        : Optional.empty();
  }

  /**
   * It fails on an asynchronous replica although all is well; the database has its own problems.
   */
  private static boolean isReplicaCheck(CheckName check, Policy policy) {
    return policy.groups().stream()
        .flatMap(it -> it.resources().stream())
        .filter(it -> it.script().equals("primary") && !it.arguments().isEmpty())
        .anyMatch(it -> check.text().equals(CheckName.ofReplica(it.arguments().getLast())));
  }
}
