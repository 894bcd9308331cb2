package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.resource.FailureCause;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.resources.ResourceState.Transition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What this node knows about one resource. It belongs to no group, so it stays as it is when a
 * reload renames, merges or splits lines, and all lines that name the resource share it.
 */
final class ResourceRecord {
  /** The groups that have to stop the resource; empty exactly while it is inactive. */
  private final SortedSet<GroupName> users = new TreeSet<>();

  /**
   * The exit code of each other group whose start was rejected with a setup error. If its stop is
   * rejected in the same way, the script does not work on this node, and has started nothing.
   */
  private final Map<GroupName, Integer> rejections = new TreeMap<>();

  /** The lines of haresources that name the resource, in the order of the file. */
  private final List<GroupName> lines = new ArrayList<>();

  /** Those of the last reload that named the resource; ha.cf cannot name a removed one. */
  private ScriptLimits limits;

  private ResourceState state = ResourceState.INACTIVE;

  /** The last conclusive result of a check or a successful start; unknown again after a stop. */
  private ResourceStatus health = ResourceStatus.UNKNOWN;

  /** Set by a successful stop; cleared by anything that may mean that it runs again. */
  private boolean stopped;

  /** Why its last stop has failed; cleared by its next start or successful stop. */
  private Optional<FailureCause> stopFailure = Optional.empty();

  private String lastRun = "";
  private boolean lastRunInconclusive;
  private long newestFinishedJob;
  private Optional<Action.RunScript> job = Optional.empty();
  private boolean withdrawn;
  private boolean addressMissing;

  ResourceRecord(ScriptLimits limits) {
    this.limits = limits;
  }

  // ---- haresources ----

  List<GroupName> lines() {
    return lines;
  }

  void addLine(GroupName line, ScriptLimits currentLimits) {
    lines.add(line);
    limits = currentLimits;
  }

  void clearLines() {
    lines.clear();
  }

  ScriptLimits limits() {
    return limits;
  }

  /** Whether no line names the resource, and no group or job needs its record. */
  boolean isObsolete() {
    return lines.isEmpty() && users.isEmpty() && rejections.isEmpty() && job.isEmpty();
  }

  // ---- state ----

  boolean isStarted() {
    return state == ResourceState.STARTED;
  }

  SortedSet<GroupName> users() {
    return users;
  }

  /** Whether the group needs a successful stop or status before it counts as stopped. */
  boolean isUsedBy(GroupName group) {
    return users.contains(group) || rejections.containsKey(group);
  }

  /** From now on only a successful stop or status frees the group of this resource. */
  void assumeActive(GroupName group) {
    addUser(group);
    if (!isStarted()) {
      apply(Transition.ASSUME_ACTIVE);
    }
  }

  private void addUser(GroupName group) {
    rejections.remove(group);
    users.add(group);
    stopped = false;
  }

  /** Whether the group still counts as a user, although another one has stopped the resource. */
  boolean wasStoppedForUser(GroupName group) {
    return stopped && users.contains(group);
  }

  /** Its start no longer proves that the resource runs. */
  void markLost() {
    if (isStarted()) {
      apply(Transition.LOSE);
    }
  }

  /** As {@link #markLost}, but the kernel has shown it, whereas another group's stop may fail. */
  void markAddressMissing() {
    markLost();
    addressMissing = state != ResourceState.INACTIVE;
  }

  /** Whether this address was lost, and has not been started, found or given up since. */
  boolean isAddressMissing() {
    return addressMissing;
  }

  /** The group no longer has to stop the resource. */
  void release(GroupName group) {
    rejections.remove(group);
    if (users.remove(group) && users.isEmpty()) {
      apply(Transition.RELEASE);
    }
  }

  private void apply(Transition transition) {
    state = transition.apply(state);
    addressMissing &= state == ResourceState.POSSIBLY_ACTIVE;
    check(
        users.isEmpty() == (state == ResourceState.INACTIVE),
        "a resource is %s with the users %s",
        state,
        users);
  }

  // ---- script results ----

  void recordStart(GroupName group, ScriptResult result) {
    stopFailure = Optional.empty();
    if (result.succeeded()) {
      health = ResourceStatus.RUNNING;
      confirmRunning(group);
    } else if (result.isSetupError() && !isUsedBy(group)) {
      rejections.put(group, result.exitCode());
    } else {
      addUser(group);
      apply(Transition.FAIL_START);
    }
  }

  /** Returns whether the result shows that the resource has stopped. */
  boolean recordStop(GroupName group, ScriptResult result) {
    health = ResourceStatus.UNKNOWN;
    stopped = result.succeeded();
    stopFailure = stopped ? Optional.empty() : Optional.of(FailureCause.ofStop(result));
    boolean released =
        result.succeeded()
            || (result.isSetupError() && rejections.getOrDefault(group, 0) == result.exitCode());
    if (released) {
      release(group);
    } else if (isUsedBy(group)) {
      assumeActive(group);
      apply(Transition.FAIL_STOP);
    }
    return released;
  }

  void recordStatus(GroupName group, ResourceStatus status, ScriptResult result) {
    recordHealth(status);
    if (StatusText.reportsRunning(result)) {
      confirmRunning(group);
    } else if (status == ResourceStatus.RUNNING && state != ResourceState.INACTIVE) {
      // Exit code 0 alone proves nothing, but another group has started the resource.
      assumeActive(group);
    }
  }

  private void confirmRunning(GroupName group) {
    addUser(group);
    apply(Transition.CONFIRM);
  }

  void recordHealth(ResourceStatus status) {
    if (status != ResourceStatus.UNKNOWN) {
      health = status;
    }
  }

  Optional<FailureCause> stopFailure() {
    return stopFailure;
  }

  boolean isHealthy() {
    return health == ResourceStatus.RUNNING;
  }

  boolean wasReportedDown() {
    return health == ResourceStatus.STOPPED || health == ResourceStatus.FAILED;
  }

  /** The operation and result of its last script; empty before the first. */
  String lastRun() {
    return lastRun;
  }

  /** Whether its last script was a status call that could not determine its state. */
  boolean wasLastRunInconclusive() {
    return lastRunInconclusive;
  }

  /** Whether a later call has already finished; calls of several groups for an address overlap. */
  boolean hasResultNewerThan(Action.RunScript call) {
    return newestFinishedJob > call.job().number();
  }

  void setLastRun(Action.RunScript call, String description, boolean inconclusive) {
    newestFinishedJob = Math.max(newestFinishedJob, call.job().number());
    lastRun = description;
    lastRunInconclusive = inconclusive;
  }

  /** The running call of a service or disk; see {@link SharedResources}. */
  Optional<Action.RunScript> job() {
    return job;
  }

  void setJob(Optional<Action.RunScript> call) {
    job = call;
  }

  /**
   * Whether the cluster's own rules took this address away: its lease expired, or its interface was
   * dead. Maintenance puts such an address back, but not one that an operator has removed.
   */
  boolean isWithdrawn() {
    return withdrawn;
  }

  void setWithdrawn(boolean removedByCluster) {
    withdrawn = removedByCluster;
  }
}
