package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.FailureCause;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.HealthCheckStatus;
import heartbeat4j.protocol.resources.GroupScripts.Work;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The monitor state of one resource, which is checked while its group runs here. A check is a
 * {@code status} call and then, unless that has failed, the monitor's URL or command if it has one.
 *
 * <pre>
 * HEALTHY --fall failures--> DOWN --restart, while restarts are left--> HEALTHY
 *                             |
 *                             +--none left--> node is UNHEALTHY --rise successes--> HEALTHY
 * UNHEALTHY: restarted every RETRY while the group stays; ends FAILURE_EXPIRY after it has left
 * after each start: failures do not count until a success, or the end of the grace period
 * </pre>
 *
 * <p>Until the first regular check, confirmation checks tell the status whether the start worked.
 * They never cause a restart, because a service may need the whole first interval to come up.
 */
final class MonitoredService {
  /** Restarts and failures are forgotten after this long without a failure. */
  static final Duration FAILURE_EXPIRY = HealthReport.FAILED_START_TIMEOUT;

  /** The longest wait for a confirmation check; a service that exits at once is gone by then. */
  private static final Duration CONFIRMATION_DELAY_MAX = Duration.ofSeconds(2);

  /** The maximum length of the status output that is shown. */
  private static final int DETAIL_MAX = 120;

  private static final int NAME_MAX = 64;

  /**
   * The result of a whole check.
   *
   * @param symptom continues a sentence about the resource if the check has failed
   * @param cause applies only then too
   */
  record Outcome(ResourceStatus status, String symptom, String detail, FailureCause cause) {}

  private final Resource resource;
  private final Monitor monitor;
  private final Monitor.Method method;
  private int index;
  private Moment nextCheckAt = Moment.NEVER;

  /**
   * When the next confirmation check is due; never after a success or a conclusive regular check.
   */
  private Moment confirmationAt = Moment.NEVER;

  private boolean healthy = true;
  private int streak;
  private boolean down;
  private int restarts;

  /** The restarts since the last successful check. */
  private int unsuccessfulRestarts;

  private Moment retryAt = Moment.NEVER;
  private Moment failedAt = Moment.LONG_AGO;
  private Optional<Moment> checkedAt = Optional.empty();
  private Moment changedAt = Moment.NEVER;
  private String detail = "";
  private String failure = "";

  /** Set by a failed check that counts; outlasts restarts, until the service has recovered. */
  private Optional<FailureCause> unresolvedCause = Optional.empty();

  /** Set by its start script and by a failed check; cleared by a check that passes. */
  private boolean unanswered;

  /** Its last check failed within the grace period. */
  private boolean starting;

  /** Set by a status call that has not failed; cleared by the application check after it. */
  private boolean applicationCheckDue;

  /** The result of the last check, if it came from the URL or command. */
  private Optional<Outcome> applicationOutcome = Optional.empty();

  /**
   * Creates a monitor without results.
   *
   * @param index the resource's index in the group
   */
  MonitoredService(int index, Resource resource, Monitor monitor) {
    this.index = index;
    this.resource = resource;
    this.monitor = monitor;
    this.method = monitor.methodFor(resource);
  }

  int index() {
    return index;
  }

  /** A reload may add or remove resources to its left. */
  void setIndex(int changed) {
    index = changed;
  }

  Resource resource() {
    return resource;
  }

  Monitor.Method method() {
    return method;
  }

  boolean checksApplication() {
    return method != Monitor.Method.STATUS;
  }

  Duration gracePeriod() {
    return monitor.grace();
  }

  boolean isFailingInGracePeriod() {
    return starting;
  }

  Duration timeout() {
    return monitor.timeout();
  }

  /** Whether resource and rule are the same, so that a reload may keep this state. */
  boolean isEquivalentTo(MonitoredService other) {
    return resource.equals(other.resource) && monitor.equals(other.monitor);
  }

  // ---- input ----

  /** Schedules the first regular check one interval from now, unless one is scheduled. */
  void scheduleFirstCheck(Moment now) {
    if (nextCheckAt.equals(Moment.NEVER)) {
      nextCheckAt = now.plus(monitor.interval());
      scheduleConfirmation(now);
    }
  }

  private void scheduleConfirmation(Moment now) {
    Duration halfInterval = Durations.divide(monitor.interval(), 2);
    confirmationAt = now.plus(Durations.shorter(halfInterval, CONFIRMATION_DELAY_MAX));
  }

  /** A check that is due and cannot run leaves the service unconfirmed until it has run. */
  void recordMissedCheck(Moment now) {
    if (now.hasReached(nextCheckAt)) {
      confirmationAt = Moment.earlier(confirmationAt, nextCheckAt);
    }
  }

  /** When the next status call is due; never, until one is scheduled. */
  Moment nextCheckAt() {
    return Moment.earlier(nextCheckAt, confirmationAt);
  }

  /** Whether the next or running status call is a confirmation check. */
  boolean isConfirming() {
    return confirmationAt.compareTo(nextCheckAt) < 0;
  }

  /** Whether no check has shown yet how its start went, or a check was missed. */
  boolean awaitsConfirmation() {
    return !confirmationAt.equals(Moment.NEVER);
  }

  /** The step of the check that runs next, or is running. */
  Work nextWork() {
    return applicationCheckDue ? Work.APPLICATION_CHECK : Work.MONITOR;
  }

  /** Takes the result of {@link #nextWork}; empty if the check has another step. */
  Optional<Outcome> completeStep(ScriptResult result) {
    if (applicationCheckDue) {
      applicationCheckDue = false;
      applicationOutcome = Optional.of(toApplicationOutcome(result));
      return applicationOutcome;
    }
    ResourceStatus status = ResourceStatus.of(resource, result);
    boolean failed = status == ResourceStatus.STOPPED || status == ResourceStatus.FAILED;
    if (checksApplication() && !failed && !StatusText.reportsRestartByOthers(result)) {
      applicationCheckDue = true;
      return Optional.empty();
    }
    applicationOutcome = Optional.empty();
    String symptom = result.timedOut() ? "does not respond" : "is not running";
    return Optional.of(
        new Outcome(
            status, symptom, describeResult(result), FailureCause.ofStatus(status, result)));
  }

  /** The runner of an application check describes every result in the error line. */
  private Outcome toApplicationOutcome(ScriptResult result) {
    return new Outcome(
        ResourceStatus.ofApplicationCheck(result),
        "fails its %s check".formatted(method.word()),
        ScriptText.truncate(result.errorLine(), DETAIL_MAX),
        FailureCause.ofApplicationCheck(result));
  }

  void onStarted() {
    unanswered = true;
  }

  /** Updates what the status reports, after the result has been counted. */
  void recordForStatus(Outcome result) {
    if (result.status() == ResourceStatus.RUNNING) {
      unanswered = false;
      unresolvedCause = unresolvedCause.filter(_ -> !healthy);
    } else if (result.status() != ResourceStatus.UNKNOWN) {
      unanswered = true;
      if (down || unresolvedCause.isPresent()) {
        unresolvedCause = Optional.of(result.cause());
      }
    }
  }

  void recordConfirmationResult(Moment now, Outcome result) {
    if (result.status() == ResourceStatus.RUNNING) {
      confirmationAt = Moment.NEVER;
      unsuccessfulRestarts = 0;
    } else {
      scheduleConfirmation(now);
    }
  }

  /**
   * Counts the result of a check.
   *
   * @param inGrace a failure does not count
   */
  void recordCheckResult(Moment now, Outcome result, boolean inGrace) {
    ResourceStatus status = result.status();
    nextCheckAt = now.plus(monitor.interval());
    // An unknown status neither confirms a start nor ends an outage.
    boolean unconfirmed =
        status == ResourceStatus.UNKNOWN && (down || starting || awaitsConfirmation());
    confirmationAt = unconfirmed ? nextCheckAt : Moment.NEVER;
    changedAt = Moment.earlier(changedAt, now);
    checkedAt = Optional.of(now);
    detail = result.detail();
    starting &= inGrace;
    if (status == ResourceStatus.UNKNOWN) {
      // Counts towards neither fall nor rise, and triggers no restart.
      down = false;
      return;
    }
    boolean runs = status == ResourceStatus.RUNNING;
    starting = inGrace && !runs;
    if (starting) {
      detail = "in its start grace period: " + detail;
      // A long start must not pass for the quiet time after which restarts are forgotten.
      failedAt = now;
      return;
    }
    down = !runs;
    streak = runs == healthy ? 0 : streak + 1;
    if (streak >= (healthy ? monitor.fall() : monitor.rise())) {
      toggleHealth(now, result.symptom());
    }
    unsuccessfulRestarts = runs ? 0 : unsuccessfulRestarts;
    if (!runs) {
      failedAt = now;
    } else if (now.hasReached(failedAt.plus(FAILURE_EXPIRY))) {
      restarts = 0;
    }
  }

  private void toggleHealth(Moment now, String symptom) {
    healthy = !healthy;
    changedAt = now;
    if (!healthy) {
      String repetitions = streak > 1 ? ", %d times in a row".formatted(streak) : "";
      failure = "%s %s: %s%s".formatted(resource, symptom, detail, repetitions);
      retryAt = now.plus(GroupRunner.RETRY);
    }
    streak = 0;
  }

  private String describeResult(ScriptResult result) {
    if (result.wasNotRun()) {
      return result.describeForLog(Verb.STATUS);
    }
    if (result.timedOut()) {
      Duration limit = result.raisedLimit().orElse(monitor.timeout());
      return "its status call timed out after " + Formats.seconds(limit);
    }
    String line = result.outputLine().isEmpty() ? result.errorLine() : result.outputLine();
    String shown = ScriptText.truncate(line, DETAIL_MAX);
    if (result.exitCode() == 0) {
      return shown;
    }
    String code = "exit code " + result.exitCode();
    return shown.isEmpty() ? code : "%s (%s)".formatted(shown, code);
  }

  /** Whether a restart is due. */
  boolean needsRestart(Moment now) {
    return !healthy && down && (!areRestartsExhausted() || now.hasReached(retryAt));
  }

  private boolean areRestartsExhausted() {
    return restarts >= monitor.restarts();
  }

  /** Counts a restart; returns its reason, with the restart count or the next attempt. */
  String recordRestart(Moment now) {
    String attempt;
    boolean exhausted = areRestartsExhausted();
    restarts++;
    unsuccessfulRestarts++;
    if (exhausted) {
      retryAt = now.plus(GroupRunner.RETRY);
      attempt = "next attempt in " + Formats.minutesOrSeconds(GroupRunner.RETRY);
    } else {
      healthy = true;
      changedAt = now;
      attempt = "restart %d of %d".formatted(restarts, monitor.restarts());
    }
    suspendMonitoring();
    return "%s; %s".formatted(failure, attempt);
  }

  /** Suspends monitoring while the cluster itself starts or stops the resource. */
  void suspendMonitoring() {
    healthy |= !areRestartsExhausted();
    nextCheckAt = Moment.NEVER;
    confirmationAt = Moment.NEVER;
    applicationCheckDue = false;
    applicationOutcome = Optional.empty();
    starting = false;
    streak = 0;
    down = false;
  }

  /**
   * Expires old failures and restart counts.
   *
   * @param mayRunHere the group may be running on this node
   */
  void expireFailures(Moment now, boolean mayRunHere) {
    if (mayRunHere) {
      failedAt = isUnhealthy() ? now : failedAt;
      return;
    }
    suspendMonitoring();
    if (!isUnhealthy() || now.hasReached(failedAt.plus(FAILURE_EXPIRY))) {
      healthy = true;
      unresolvedCause = Optional.empty();
    }
    if (now.hasReached(failedAt.plus(FAILURE_EXPIRY))) {
      restarts = 0;
      unsuccessfulRestarts = 0;
    }
  }

  /** A service whose last check has failed stays unconfirmed until its next check. */
  void clearFailures() {
    unresolvedCause = unresolvedCause.filter(_ -> down);
    if (down) {
      confirmationAt = Moment.earlier(confirmationAt, nextCheckAt);
    }
    healthy = true;
    streak = 0;
    down = false;
    restarts = 0;
    unsuccessfulRestarts = 0;
  }

  /** Makes this node unhealthy, as it was under the previous daemon. */
  void restoreFailure(Moment at) {
    healthy = false;
    restarts = monitor.restarts();
    failedAt = at;
    retryAt = at.plus(GroupRunner.RETRY);
    failure = resource + " failed before the daemon was restarted";
    detail = "failed before the daemon was restarted";
    checkedAt = Optional.of(at);
    changedAt = at;
  }

  // ---- derived state ----

  Moment failedAt() {
    return failedAt;
  }

  boolean hasRecordedFailures() {
    return !healthy || down || restarts > 0;
  }

  /** Whether the resource has failed with no restart left, so that the group should move. */
  boolean isUnhealthy() {
    return !healthy && areRestartsExhausted();
  }

  boolean isDownWithoutRestarts() {
    return down && isUnhealthy();
  }

  /** Whether its last check has failed, or a restart has already failed to repair it. */
  boolean hasUnresolvedFailure() {
    return down || unsuccessfulRestarts > 1;
  }

  /** Whether its URL or command could not be run. */
  boolean isApplicationStatusUnknown() {
    return applicationOutcome.filter(it -> it.status() == ResourceStatus.UNKNOWN).isPresent();
  }

  /** The resource's state if its URL or command has not passed, which {@code status} misses. */
  Optional<String> applicationProblem() {
    return applicationOutcome
        .filter(it -> it.status() != ResourceStatus.RUNNING)
        .map(it -> "%s, %s check: %s".formatted(it.status().text(), method.word(), it.detail()));
  }

  Optional<FailureCause> unresolvedCause() {
    return unresolvedCause;
  }

  boolean isUnanswered() {
    return unanswered;
  }

  int failureCount() {
    return restarts;
  }

  /** The last failure, as a clause. */
  String lastFailureReason() {
    return failure;
  }

  /**
   * The next timer deadline.
   *
   * @param monitored the group runs here and is being monitored
   */
  Moment wakeAt(boolean monitored) {
    if (monitored) {
      return !healthy && down ? Moment.earlier(nextCheckAt(), retryAt) : nextCheckAt();
    }
    return isUnhealthy() ? failedAt.plus(FAILURE_EXPIRY) : Moment.NEVER;
  }

  HealthCheckStatus view(Moment now) {
    String text = resource.text();
    CheckName name = new CheckName(text.length() > NAME_MAX ? text.substring(0, NAME_MAX) : text);
    Check check =
        new Check(
            name, monitor.fall(), monitor.rise(), OptionalInt.empty(), List.of(monitor.group()));
    return HealthCheckStatus.of(
        check,
        checkedAt.filter(_ -> !(starting && healthy)).map(_ -> healthy),
        checkedAt.map(_ -> now.since(changedAt)),
        streak,
        detail,
        checkedAt.map(now::since));
  }
}
