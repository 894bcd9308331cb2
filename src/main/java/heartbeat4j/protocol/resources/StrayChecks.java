package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.policy.Policy;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Checks now and then that the storage and the monitored resources of stopped groups do not run on
 * this node, like Pacemaker's monitor for the stopped role. Other services are checked only for a
 * while after a daemon start or a reload. One check runs at a time, and it is aborted as soon as a
 * group that uses the resource needs a script.
 */
final class StrayChecks {
  /** The shortest time between two checks of a resource that was found stopped. */
  private static final Duration INTERVAL_MIN = Duration.ofSeconds(30);

  /** A hanging script may be unkillable, so frequent calls would accumulate processes. */
  static final Duration INTERVAL_AFTER_TIMEOUT = Duration.ofMinutes(10);

  /** The interval of a resource without a monitor, and the longest wait for a first check. */
  private static final Duration UNMONITORED_INTERVAL = Duration.ofSeconds(5);

  /**
   * A service without a monitor is left alone once this many checks have found no copy. They span
   * about five minutes, because the host may start the service late in its boot.
   */
  private static final int UNMONITORED_CHECKS = 10;

  private static final class Target {
    final GroupName group;
    final Resource resource;

    /** The groups whose start can make its status report "running". */
    final Set<GroupName> users;

    final Optional<Monitor> monitor;
    final Duration timeout;
    final boolean permanent;

    /** Never while one of its users is not eligible for checks. */
    Moment due = Moment.NEVER;

    int checksWithoutCopy;

    Target(
        GroupName group,
        Resource resource,
        Set<GroupName> users,
        Optional<Monitor> monitor,
        Duration timeout) {
      this.group = group;
      this.resource = resource;
      this.users = users;
      this.monitor = monitor;
      this.timeout = timeout;
      this.permanent = monitor.isPresent() || ResourceIdentity.isExclusiveStorage(resource);
    }

    Duration interval() {
      return monitor.map(Monitor::interval).orElse(UNMONITORED_INTERVAL);
    }

    boolean needsMoreChecks() {
      return permanent || checksWithoutCopy < UNMONITORED_CHECKS;
    }
  }

  private final Outbox outbox;
  private final AbortableCalls calls;
  private final Map<Resource, Target> targets = new LinkedHashMap<>();

  /** Some scripts always exit with 0; the status of these resources is known to tell more. */
  private final Set<Resource> canReportStopped = new LinkedHashSet<>();

  private final Set<Resource> strays = new LinkedHashSet<>();

  /**
   * The copies that were stopped, and not reported stopped since. They are not stopped again,
   * because the status may be wrong, or something else may keep starting them.
   */
  private final Set<Resource> stopAttempted = new LinkedHashSet<>();

  StrayChecks(Outbox outbox, AbortableCalls calls) {
    this.outbox = outbox;
    this.calls = calls;
  }

  void updateTargets(Policy policy) {
    targets.clear();
    if (!policy.quorum().isWitness(policy.self())) {
      addTargets(policy);
    }
    canReportStopped.retainAll(targets.keySet());
    strays.retainAll(targets.keySet());
    stopAttempted.retainAll(targets.keySet());
  }

  private void addTargets(Policy policy) {
    Map<ResourceIdentity, Set<GroupName>> users = new LinkedHashMap<>();
    for (Group line : policy.groups()) {
      for (Resource resource : line.resources()) {
        for (ResourceIdentity identity : ResourceIdentity.withMountPoint(resource)) {
          users.computeIfAbsent(identity, _ -> new LinkedHashSet<>()).add(line.name());
        }
      }
    }
    for (Group line : policy.groups()) {
      for (Resource resource : line.resources()) {
        Set<GroupName> groups = new LinkedHashSet<>();
        ResourceIdentity.withMountPoint(resource).forEach(it -> groups.addAll(users.get(it)));
        ResourceIdentity.Kind kind = ResourceIdentity.of(resource).kind();
        if (kind == ResourceIdentity.Kind.STORAGE
            || (kind != ResourceIdentity.Kind.STATELESS && groups.size() == 1)) {
          addTarget(policy, line, resource, groups);
        }
      }
    }
  }

  private void addTarget(Policy policy, Group line, Resource resource, Set<GroupName> users) {
    Optional<Monitor> monitor = Monitor.ruleFor(line.name(), resource, policy.health().monitors());
    Duration timeout = monitor.map(Monitor::timeout).orElse(policy.limits().status());
    Target target = new Target(line.name(), resource, users, monitor, timeout);
    if (monitor.isPresent()) {
      targets.put(resource, target);
    } else if ((target.permanent || ResourceIdentity.isService(resource))
        // A node that never runs the group may use the service or mount point for something else.
        && policy.allowedOwners(line).contains(policy.self())) {
      targets.putIfAbsent(resource, target);
    }
  }

  void continueFrom(StrayChecks previous) {
    canReportStopped.addAll(previous.canReportStopped);
    stopAttempted.addAll(previous.stopAttempted);
    strays.addAll(previous.strays);
    strays.retainAll(targets.keySet());
  }

  /**
   * Launches the check that is most overdue.
   *
   * @param eligible whether that resource should not be running here for that group
   */
  void launchDue(Moment now, BiPredicate<GroupName, Resource> eligible) {
    Optional<Target> next = Optional.empty();
    for (Target target : targets.values()) {
      if (!target.needsMoreChecks()
          || !target.users.stream().allMatch(it -> eligible.test(it, target.resource))) {
        target.due = Moment.NEVER;
        strays.remove(target.resource);
      } else if (target.due.equals(Moment.NEVER)) {
        target.due = now.plus(Durations.shorter(target.interval(), UNMONITORED_INTERVAL));
      } else if (now.hasReached(target.due)
          && (next.isEmpty() || target.due.compareTo(next.get().due) < 0)) {
        next = Optional.of(target);
      }
    }
    next.ifPresent(it -> calls.launchCheck(Purpose.STRAY_CHECK, it.group, it.resource, it.timeout));
  }

  /** Whether a check, such as one of these or a monitor's, must not run beside a group's call. */
  boolean overlaps(Action.RunScript check, Action.RunScript call) {
    Target target = targets.get(check.resource());
    return check.group().equals(call.group())
        || check.resource().isSameAs(call.resource())
        || (target != null && target.users.contains(call.group()));
  }

  /**
   * Learns from every status call whether the script can report a stopped resource, as systemd
   * always can.
   */
  void recordIfSeenStopped(Action.RunScript call, ScriptResult result) {
    if (call.verb() != Verb.STATUS || !targets.containsKey(call.resource())) {
      return;
    }
    if (ResourceStatus.of(call.resource(), result) == ResourceStatus.STOPPED) {
      stopAttempted.remove(call.resource());
      canReportStopped.add(call.resource());
    } else if (result.output().contains(StatusText.CONFIRMED_BY_SYSTEMD)) {
      canReportStopped.add(call.resource());
    }
  }

  void onCheckFinished(Moment now, Action.RunScript check, ScriptResult result) {
    Target target = targets.get(check.resource());
    if (target != null && !target.due.equals(Moment.NEVER)) {
      recordIfSeenStopped(check, result);
      recordCheckResult(now, target, result);
      if (result.timedOut() && !strays.contains(check.resource())) {
        target.due = Moment.later(target.due, now.plus(INTERVAL_AFTER_TIMEOUT));
      }
    }
  }

  /** A failed status proves nothing: the script's files may be on a disk that is not mounted. */
  private void recordCheckResult(Moment now, Target target, ScriptResult result) {
    Resource resource = target.resource;
    ResourceStatus status = ResourceStatus.of(resource, result);
    boolean stray = status == ResourceStatus.RUNNING && provesCopy(target, result);
    if (stray && strays.add(resource)) {
      outbox.logDecision(
          Notice.Level.CRIT,
          "%s is running on this node outside the cluster's control".formatted(resource),
          stopAttempted.contains(resource)
              ? "its stop has had no lasting effect; stop the resource manually"
              : "group %s is not started here".formatted(target.group));
    } else if (status == ResourceStatus.STOPPED && strays.remove(resource)) {
      outbox.logDecision(
          Notice.Level.INFO,
          "%s no longer runs on this node".formatted(resource),
          "its status reports it stopped");
    }
    if (!strays.contains(resource) && !target.permanent) {
      target.checksWithoutCopy++;
    }
    Duration interval = target.interval();
    target.due = now.plus(stray ? interval : Durations.longer(interval, INTERVAL_MIN));
  }

  /**
   * An exit code of 0 alone proves nothing unless the script is known to have a real status action,
   * as it must if a monitor names it.
   */
  private boolean provesCopy(Target target, ScriptResult result) {
    return StatusText.reportsRunning(result)
        || canReportStopped.contains(target.resource)
        || target.monitor.filter(it -> it.names(target.resource)).isPresent();
  }

  boolean hasFoundAny(List<Resource> resources) {
    return !strays.isEmpty() && resources.stream().anyMatch(strays::contains);
  }

  boolean hasCopyToStop() {
    return !stopAttempted.containsAll(strays);
  }

  /**
   * Returns the resources of the line that must stop: the leftmost new copy, and the services and
   * disks that may run on top of it.
   *
   * @param eligible as for {@link #launchDue}
   */
  List<Resource> findCopiesToStop(List<Resource> line, BiPredicate<GroupName, Resource> eligible) {
    return line.stream()
        .filter(it -> targets.containsKey(it) && !isReplicating(it))
        .filter(it -> targets.get(it).users.stream().allMatch(user -> eligible.test(user, it)))
        .dropWhile(it -> !strays.contains(it) || stopAttempted.contains(it))
        .filter(it -> strays.contains(it) || ResourceIdentity.isDependency(it))
        .toList();
  }

  /** The stop of a database server or of the script {@code drbd} would end the replication. */
  private static boolean isReplicating(Resource resource) {
    return resource.isDatabase() || ResourceIdentity.agentOf(resource).equals("drbd");
  }

  /** The group's state shows the stop, and a check soon afterwards shows its effect. */
  void onStopBegun(List<Resource> copies) {
    copies.stream().filter(strays::contains).forEach(stopAttempted::add);
    copies.forEach(strays::remove);
    copies.forEach(it -> targets.get(it).due = Moment.NEVER);
  }

  /** An operator states that the resources do not run; the next check may find them again. */
  void clearStrays(List<Resource> resources) {
    resources.forEach(strays::remove);
    resources.forEach(stopAttempted::remove);
  }
}
