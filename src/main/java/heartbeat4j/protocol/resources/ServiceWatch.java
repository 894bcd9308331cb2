package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.FailureCause;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Action.RunScript.Purpose;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Notices that a service or disk without a monitor has ceased to run on its owner. It only reports,
 * because Heartbeat's users stop services by hand. One check runs at a time, and it is aborted as
 * soon as the group needs a script.
 */
final class ServiceWatch {
  /** Long enough to cost an idle node little, and short enough for a report within a minute. */
  private static final Duration INTERVAL = Duration.ofSeconds(45);

  /** Applies while the resource is down, so that the report ends soon after a repair. */
  private static final Duration INTERVAL_WHILE_DOWN = Duration.ofSeconds(5);

  private static final class Target {
    final Resource resource;

    /** The group for which it runs here; the first one if several lines name it. */
    Optional<GroupName> group = Optional.empty();

    /** Long ago after each start: the first check must see it run before it can fail. */
    Moment due = Moment.LONG_AGO;

    /** Some scripts always report "stopped", so that their start is never skipped. */
    boolean hasReportedRunning;

    Optional<FailureCause> failure = Optional.empty();

    Target(Resource resource) {
      this.resource = resource;
    }

    void reset() {
      due = Moment.LONG_AGO;
      failure = Optional.empty();
    }
  }

  private final Outbox outbox;
  private final AbortableCalls calls;
  private final ResourceRecords records;
  private final Map<Resource, Target> targets = new LinkedHashMap<>();

  ServiceWatch(Outbox outbox, AbortableCalls calls, ResourceRecords records) {
    this.outbox = outbox;
    this.calls = calls;
    this.records = records;
  }

  /** A resource that stays without a monitor keeps its results. */
  void updateTargets(Policy policy) {
    Map<Resource, Target> known = new LinkedHashMap<>(targets);
    targets.clear();
    for (Group line : policy.groups()) {
      line.resources().stream()
          .filter(ResourceIdentity::isDependency)
          .filter(it -> Monitor.ruleFor(line.name(), it, policy.health().monitors()).isEmpty())
          .forEach(it -> targets.putIfAbsent(it, known.getOrDefault(it, new Target(it))));
    }
  }

  void continueFrom(ServiceWatch previous) {
    targets.replaceAll(previous.targets::getOrDefault);
  }

  /**
   * Launches the check that is most overdue.
   *
   * @param runs whether that resource should be running here for that group
   * @param idle whether the group runs no script
   */
  void launchDue(Moment now, BiPredicate<GroupName, Resource> runs, Predicate<GroupName> idle) {
    Optional<Target> next = Optional.empty();
    for (Target target : targets.values()) {
      ResourceRecord record = records.of(target.resource);
      target.group =
          record.lines().stream().filter(it -> runs.test(it, target.resource)).findFirst();
      if (target.group.isEmpty()) {
        target.reset();
      } else if (now.hasReached(target.due)
          && idle.test(target.group.get())
          && record.job().isEmpty()
          && (next.isEmpty() || target.due.compareTo(next.get().due) < 0)) {
        next = Optional.of(target);
      }
    }
    if (next.isPresent()) {
      Resource resource = next.get().resource;
      Duration timeout = records.timeoutFor(resource, Verb.STATUS);
      calls.launchCheck(Purpose.WATCH, next.get().group.orElseThrow(), resource, timeout);
    }
  }

  /** Learns from a call that a group has made. */
  void recordCall(Action.RunScript call, ScriptResult result) {
    Target target = targets.get(call.resource());
    if (target != null && call.verb() != Verb.STATUS) {
      target.reset();
    } else if (target != null && StatusText.reportsRunning(result)) {
      target.hasReportedRunning = true;
    }
  }

  /** A call that has timed out proves nothing. */
  void onCheckFinished(Moment now, Action.RunScript check, ScriptResult result) {
    Target target = targets.get(check.resource());
    if (target == null || target.group.isEmpty()) {
      return;
    }
    if (!result.timedOut()) {
      recordStatus(target, result);
    }
    Duration usual = result.timedOut() ? StrayChecks.INTERVAL_AFTER_TIMEOUT : INTERVAL;
    target.due = now.plus(target.failure.isPresent() ? INTERVAL_WHILE_DOWN : usual);
  }

  private void recordStatus(Target target, ScriptResult result) {
    Resource resource = target.resource;
    ResourceStatus status = ResourceStatus.of(resource, result);
    boolean wasDown = target.failure.isPresent();
    if (status == ResourceStatus.RUNNING) {
      target.hasReportedRunning = true;
      target.failure = Optional.empty();
    } else if (status != ResourceStatus.UNKNOWN && target.hasReportedRunning) {
      target.failure = Optional.of(FailureCause.ofWatch(status, result));
    }
    if (wasDown && target.failure.isEmpty()) {
      outbox.logDecision(Notice.Level.INFO, "%s runs again".formatted(resource), status.text());
    } else if (!wasDown && target.failure.isPresent()) {
      outbox.logDecision(
          Notice.Level.ERROR,
          "%s has failed in group %s".formatted(resource, target.group.orElseThrow()),
          status.text() + "; it is not restarted, because it has no monitor");
    }
  }

  Optional<FailureCause> failureOf(Resource resource) {
    return Optional.ofNullable(targets.get(resource)).flatMap(it -> it.failure);
  }

  boolean hasFoundAnyDown(List<Resource> resources) {
    return !targets.isEmpty() && resources.stream().anyMatch(it -> failureOf(it).isPresent());
  }
}
