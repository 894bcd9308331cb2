package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.resources.GroupScripts.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The state machine that brings one group to its target state. It runs one script at a time,
 * starting left to right and stopping right to left. Adjacent built-in addresses count as one.
 *
 * <pre>
 * UNKNOWN --status of the first--> STOPPED | RUNNING
 * STOPPED --wanted--> STARTING --all run--> RUNNING --unwanted--> STOPPING --all stopped--> STOPPED
 *                        |                                           |
 *                        +--a start failed--> STOPPING --> FAILED    +--still runs--> BLOCKED
 * RUNNING --a monitored resource died--> STOPPING, down to that one --> RUNNING --> STARTING
 * RUNNING --its line has changed--> STOPPING down to what was taken out --> STARTING the rest
 * STARTING, RUNNING --ownership lost--> the running call is aborted --> STOPPING
 * STOPPED --probed after maintenance, found--> RUNNING --probed, all gone--> STOPPING
 * STOPPED --a stray copy runs--> STOPPING
 * FAILED, BLOCKED: retried after RETRY, and at once when the target state changes
 * </pre>
 */
public final class GroupRunner {
  /** The interval between attempts to start a failed group or to stop a blocked one. */
  public static final Duration RETRY = Duration.ofSeconds(60);

  /** Between status calls for an unmonitored resource whose status is unknown. */
  static final Duration RECHECK = Duration.ofSeconds(10);

  private static final String LINE_CHANGED_REASON = "its haresources line has changed";
  static final String ISOLATED_REASON = "its interface is down and no peer is reachable";

  private final Outbox outbox;
  private final ResourceRecords records;
  private final GroupScripts scripts;
  private final ResourceMonitors resourceMonitors;
  private final GroupLine line;
  private final GroupRunState runState;
  private final GroupStarts starts;
  private final GroupStops stops;
  private final GroupProbe probe;
  private final StatusRechecks rechecks;
  private final GroupReclaims reclaims;

  /** Set when the addresses are removed for an isolation; cleared when one is started again. */
  private boolean addressesWithdrawn;

  /** The resources that have run together here without the group being given up since. */
  private List<Resource> resourcesRun = List.of();

  /** Set by the probe after maintenance; cleared when the whole group runs again. */
  private List<Resource> foundDown = List.of();

  /** This node owns the group, so the stops of a reload proceed even while starts must wait. */
  private boolean mayStopSurplus;

  /** Its first resource, or the one that it replaces, has run in another group since the reload. */
  private boolean initialProbeMisleads;

  GroupRunner(
      Group group,
      boolean leftRunning,
      ResourceRecords records,
      Outbox outbox,
      Supplier<JobId> jobIds,
      Consumer<Action.RunScript> calls,
      Predicate<Resource> builtIn) {
    this.records = records;
    this.outbox = outbox;
    this.resourceMonitors = new ResourceMonitors(group.name(), outbox);
    this.line = new GroupLine(group, records, outbox, resourceMonitors::setResources);
    this.runState = new GroupRunState(line, leftRunning, outbox);
    this.scripts = new GroupScripts(records, outbox, jobIds, calls, builtIn);
    this.stops = new GroupStops(line, runState, scripts, records, outbox);
    this.starts =
        new GroupStarts(
            line, runState, scripts, stops, resourceMonitors, this::hasRunSinceAcquired, outbox);
    this.probe = new GroupProbe(line, runState, scripts, starts, stops, resourceMonitors);
    this.rechecks = new StatusRechecks(line, scripts, resourceMonitors);
    this.reclaims = new GroupReclaims(outbox);
    if (leftRunning) {
      group.resources().forEach(line::assumeActive);
    }
  }

  GroupLine line() {
    return line;
  }

  Group group() {
    return line.current();
  }

  GroupState state() {
    return runState.state();
  }

  /** As {@link #state}, but a group of which a resource is gone does not count as running. */
  GroupState effectiveState() {
    return runState.hasLostResource() && isWanted() && runState.is(GroupState.RUNNING)
        ? GroupState.STOPPED
        : state();
  }

  String reason() {
    return runState.reason();
  }

  boolean mayBeRunning() {
    return runState.mayBeRunning();
  }

  /** See {@link GroupRunState#mayHoldResources}. */
  boolean mayHoldResources() {
    return runState.mayHoldResources();
  }

  /** Whether the resource is a member of a group that may be running here. */
  boolean runs(Resource resource) {
    return mayHoldResources() && GroupLine.contains(group(), resource);
  }

  /** It may run here, or the first status call has yet to show that it does not. */
  boolean mayBeRunningOrIsProbing() {
    return mayBeRunning() || (isScriptRunning() && runState.is(GroupState.UNKNOWN));
  }

  /** Whether the target state is reached, or nothing can be done before a retry. */
  boolean hasNoPendingWork() {
    return switch (runState.state()) {
      case RUNNING ->
          target() != TargetState.UNWANTED && (isFullyStarted() || target() != TargetState.WANTED);
      case STOPPED ->
          target() != TargetState.WANTED && target() != TargetState.UNDECIDED && !isScriptRunning();
      case FAILED, BLOCKED -> !isScriptRunning();
      case UNKNOWN, STARTING, STOPPING -> false;
    };
  }

  /** Whether all resources were started or found running, and none has been lost since. */
  boolean isFullyStarted() {
    return runState.areAllResourcesStarted() && !line.hasPendingChange();
  }

  /** Whether a start is incomplete or has not begun, and no failure prevents it. */
  boolean hasYetToStart() {
    return !isFullyStarted() && !waitsForRetry() && target() != TargetState.ISOLATED;
  }

  /** As {@link #isFullyStarted}, and no part of the line is held back after a reload. */
  boolean runsWholeLine() {
    return isFullyStarted() && !starts.isLineTruncated();
  }

  /** Schedules a lost address to be restored, with any other resource that has stopped. */
  void onAddressLost(String address, String cause, boolean expired) {
    for (Resource resource : resourcesWithKey(address)) {
      records.of(resource).setWithdrawn(expired);
      records.of(resource).markAddressMissing();
    }
    starts.scheduleRestore("Address", address, cause);
  }

  /** A loop, because every stop calls this for every group. */
  List<Resource> resourcesWithKey(String key) {
    List<Resource> matches = new ArrayList<>();
    for (Resource resource : group().resources()) {
      if (resource.key().what().equals(key)) {
        matches.add(resource);
      }
    }
    return matches;
  }

  /** Another group has stopped a resource; this one may name it too, even while it stops. */
  void onStoppedByOtherGroup(GroupName other, Resource resource) {
    List<Resource> shared = resourcesWithKey(resource.key().what());
    shared.forEach(it -> records.of(it).markLost());
    if (shared.isEmpty() || !isWanted()) {
      return;
    }
    String cause = "it was stopped with group " + other;
    if (line.isDeparting(resource)) {
      line.markUnstarted(shared);
    } else if (AddressArgument.of(resource).isPresent()) {
      starts.scheduleRestore("Address", resource.key().what(), cause);
    } else {
      starts.scheduleRestore("Resource", resource.text(), cause);
    }
  }

  /** Retries a failed start of the group, or of what a reload has added, if it is still wanted. */
  void retryFailedStart(String reason) {
    line.retryStartAt(Moment.LONG_AGO);
    if (runState.is(GroupState.FAILED) && target() == TargetState.WANTED && !isScriptRunning()) {
      outbox.logDecision(INFO, "Retrying the start of group %s".formatted(group().name()), reason);
      runState.makeRetryDue();
    }
  }

  /** Whether the group has not been given up; its start may still be held back. */
  boolean isWanted() {
    return runState.isWanted();
  }

  private TargetState target() {
    return runState.target();
  }

  void setTarget(TargetState next) {
    if (target() != next) {
      runState.makeRetryDue();
    }
    runState.setTarget(next);
  }

  /** Other groups, here or on a peer, may be waiting for the resources that this one gives up. */
  void setMayStopSurplus(boolean allowed) {
    mayStopSurplus = allowed;
  }

  /** Whether a new target state would make it retry a failed start or stop. */
  boolean waitsForRetry() {
    return runState.is(GroupState.FAILED) || runState.is(GroupState.BLOCKED);
  }

  /** Whether neither maintenance nor a failed stop postpones the stops of a reload. */
  boolean stopsPromptly() {
    return target() != TargetState.UNMANAGED && !stops.hasFailed();
  }

  /** Checks once whether all of a group that the previous generation left here still runs. */
  void recheckIfLeftRunning() {
    if (isPartlyStarted()
        && runState.isLeftRunning()
        && target() == TargetState.UNDECIDED
        && !isScriptRunning()) {
      beginStarting("it was left running");
    }
  }

  /** Starts nothing more until the next {@link #setTarget}. */
  void suspendStarts() {
    if (target() == TargetState.WANTED) {
      runState.setTarget(TargetState.UNDECIDED);
    }
  }

  /** Aborts a call that delays the stop; the whole group is stopped when the call has ended. */
  void abortRunningScript(String reason) {
    if (mayHoldResources()) {
      scripts.abort(reason);
    }
  }

  /** Applies a reload: at once to a stopped, idle group; otherwise when the group is idle. */
  void applyReloadedLine(Group changed, List<Monitor> monitors) {
    if (!changed.equals(line.wanted())) {
      runState.makeRetryDue();
    }
    if (mayHoldResources() || isScriptRunning()) {
      line.setWanted(changed);
    } else {
      line.replaceImmediately(changed);
    }
    resourceMonitors.setRules(group().resources(), monitors);
  }

  /** Whether no operation is in progress, so that a resource may move to another group. */
  boolean isIdle() {
    return switch (runState.state()) {
      case RUNNING, STOPPED, FAILED, BLOCKED -> !isScriptRunning();
      case UNKNOWN -> !isScriptRunning() && !runState.isLeftRunning();
      case STARTING, STOPPING -> false;
    };
  }

  /** See {@link GroupRunState#isLeftRunning}. */
  boolean isLeftRunning() {
    return runState.isLeftRunning();
  }

  /** Whether the group is running, but a start has yet to check some of its resources. */
  boolean isPartlyStarted() {
    return runState.is(GroupState.RUNNING) && !runState.areAllResourcesStarted();
  }

  /**
   * Adopts a running resource from another group.
   *
   * @param follows selects the members that belong to its right
   */
  void adopt(Resource resource, GroupRunner from, Predicate<Resource> follows) {
    boolean started = from.runState.areAllResourcesStarted() && !from.line.isUnstarted(resource);
    if (mayBeRunning()) {
      line.adoptResource(resource, follows);
      started &= runState.areAllResourcesStarted();
    } else {
      line.adoptAsOnlyResource(resource, from.group().order());
      runState.transitionTo(
          GroupState.RUNNING, "its resources were already running here in another group");
    }
    runState.setAllResourcesStarted(started);
    reclaims.adopt(resource, from.reclaims);
  }

  /** Removes running resources that another group has adopted. */
  void removeMovedResources(List<Resource> moved) {
    runState.removeResources(moved, List.of(), "its resources now belong to another group");
  }

  void setLineTruncated(boolean heldBack) {
    starts.setLineTruncated(heldBack);
  }

  void distrustInitialProbe() {
    initialProbeMisleads = true;
  }

  /** See {@link ResourceTable#hasStartedAllSinceAcquired}. */
  boolean hasStartedAllSinceAcquired() {
    return !anyUnstartedResourceMatches(_ -> true);
  }

  /** Whether the rule holds for a wanted resource that has not run since it was acquired. */
  boolean anyUnstartedResourceMatches(Predicate<Resource> rule) {
    return line.wanted().resources().stream()
        .anyMatch(it -> !hasRunSinceAcquired(it) && rule.test(it));
  }

  private boolean hasRunSinceAcquired(Resource resource) {
    return resourcesRun.stream().anyMatch(resource::isSameAs);
  }

  /** Whether this daemon or the previous one has started it, and no operator has stopped it. */
  boolean keeps(Resource resource) {
    boolean inherited = isLeftRunning() && mayBeRunning() && GroupLine.contains(group(), resource);
    return (inherited || hasRunSinceAcquired(resource)) && !foundDown.contains(resource);
  }

  boolean wasScriptAborted() {
    return scripts.isAborted();
  }

  /** Called before the result of a job that was not run at all. */
  void onJobRefused() {
    scripts.recordRefusal();
  }

  GroupStops stops() {
    return stops;
  }

  GroupStarts starts() {
    return starts;
  }

  ResourceMonitors monitors() {
    return resourceMonitors;
  }

  /** Clears the recorded failures and retries any pending start now. */
  void clearFailures() {
    resourceMonitors.clearFailures("an operator ran ha clear");
    if (runState.is(GroupState.STOPPED)) {
      runState.setReason(GroupRunState.STOPPED);
    }
    retryFailedStart("an operator cleared its failures");
  }

  GroupReclaims reclaims() {
    return reclaims;
  }

  boolean isReclaiming() {
    return scripts.isReclaiming();
  }

  GroupProbe groupProbe() {
    return probe;
  }

  /**
   * Stops these members of the stopped group, from right to left.
   *
   * @param found selects those that are known to run, whose stop must succeed
   */
  void stopStrayCopies(List<Resource> copies, Predicate<Resource> found) {
    copies.stream().filter(found).forEach(line::assumeActive);
    line.markHeld();
    String reason = "another node owns the group";
    outbox.logDecision(WARN, "Stopping the stray copy of " + copies.getFirst(), reason);
    List<Integer> indexes = copies.stream().map(group().resources()::indexOf).toList();
    stops.stopResources(indexes.reversed(), GroupState.STOPPED, reason);
  }

  /** True once after a probe has found resources that the cluster did not start. */
  boolean consumeFoundRunningFlag() {
    boolean found = runState.wasFoundRunning();
    runState.setFoundRunning(false);
    return found;
  }

  /** Starts the next script, if one is due. */
  void evaluate(Moment now) {
    resourceMonitors.expireFailures(now, mayBeRunning());
    if (target() == TargetState.UNDECIDED || target() == TargetState.ISOLATED) {
      resourceMonitors.recordMissedChecks(now);
    }
    if (!isWanted()
        || runState.is(GroupState.FAILED)
        || (starts.isLineTruncated() && !mayBeRunning())) {
      resourcesRun = List.of();
    } else if (runState.is(GroupState.RUNNING) && runState.areAllResourcesStarted()) {
      resourcesRun = line.startedResources(resourcesRun);
      foundDown = List.of();
    }
    if (!isWanted() || runState.is(GroupState.FAILED)) {
      reclaims.cancel();
    } else if (target() != TargetState.WANTED) {
      reclaims.postpone();
    }
    if (!isWanted() && isReclaiming()) {
      scripts.abort(GroupRunState.RELEASED);
    }
    if (!isScriptRunning() && probe.isPending()) {
      probe.begin();
    }
    if (isScriptRunning()) {
      return;
    }
    switch (runState.state()) {
      case UNKNOWN -> scripts.run(group(), Work.PROBE, 0);
      case STOPPED -> {
        if (target() == TargetState.WANTED) {
          addressesWithdrawn = false;
          starts.acquire();
        }
      }
      case RUNNING -> {
        if (target() == TargetState.WANTED && isFullyStarted()) {
          // Whatever caused the last start or partial stop is over.
          runState.setReason(GroupRunState.OWNED);
        }
        if (target() == TargetState.UNWANTED) {
          stops.release();
        } else if (target() == TargetState.WANTED) {
          reconcileRunningGroup(now);
        } else if (target() == TargetState.ISOLATED && !addressesWithdrawn) {
          withdrawAddresses();
        } else if (target() == TargetState.UNMANAGED) {
          restoreWithdrawnAddress();
        } else if (mayStopSurplus) {
          stopSurplusResources(now);
        }
      }
      case STOPPING -> stops.retryIfDue(now);
      case FAILED -> evaluateFailed(now);
      case BLOCKED -> evaluateBlocked(now);
      case STARTING -> starts.continueAfterWait(now);
    }
  }

  /** Starts the leftmost withdrawn address; each is tried once. */
  private void restoreWithdrawnAddress() {
    for (int index = 0; index < group().resources().size() && !isScriptRunning(); index++) {
      ResourceRecord record = records.of(group().resources().get(index));
      if (record.isWithdrawn()) {
        record.setWithdrawn(false);
        addressesWithdrawn = false;
        scripts.run(group(), Work.RESTORE, index);
      }
    }
  }

  private void onAddressRestored() {
    if (!scripts.singleResult().getValue().succeeded()) {
      outbox.logDecision(
          ERROR,
          "An address of group %s stays down until maintenance ends".formatted(group().name()),
          scripts.singleResult().getValue().describeForLog(Verb.START));
    }
  }

  private void reconcileRunningGroup(Moment now) {
    if (stopSurplusResources(now)) {
      return;
    }
    if (isPartlyStarted()) {
      beginStarting(
          runState.hasLostResource() ? runState.reason() : "its first resource was found running");
      return;
    }
    List<Resource> added = line.beginAddition(now);
    if (added.isEmpty()) {
      reclaims
          .advance(now, group())
          .ifPresentOrElse(
              index -> scripts.run(group(), Work.RECLAIM, index), () -> runMonitors(now));
    } else {
      beginStarting(added, LINE_CHANGED_REASON);
    }
  }

  /** Returns whether a stop was due. */
  private boolean stopSurplusResources(Moment now) {
    List<Integer> surplus = line.indexesToStop(now);
    if (!surplus.isEmpty()) {
      stops.stopAndRemove(surplus, LINE_CHANGED_REASON);
    }
    return !surplus.isEmpty();
  }

  /** Removes the addresses; they are restored like lost ones when the isolation ends. */
  private void withdrawAddresses() {
    addressesWithdrawn = true;
    List<Integer> indexes = line.addressIndexes();
    line.setAddressesWithdrawn(true);
    if (!indexes.isEmpty()) {
      outbox.logDecision(
          WARN, "Removing the virtual IPs of group " + group().name(), ISOLATED_REASON);
      stops.stopResources(indexes, GroupState.RUNNING, ISOLATED_REASON);
    }
  }

  private void runMonitors(Moment now) {
    resourceMonitors
        .firstNeedingRestart(now)
        .ifPresent(it -> restartFrom(it.index(), it.recordRestart(now)));
    if (!isScriptRunning()) {
      resourceMonitors.scheduleFirstChecks(now);
      resourceMonitors
          .mostOverdueService(now)
          .ifPresent(it -> scripts.run(group(), it.nextWork(), it.index(), it.timeout()));
    }
    if (!isScriptRunning()) {
      rechecks.dueResourceIndex(now).ifPresent(index -> scripts.run(group(), Work.RECHECK, index));
    }
  }

  private void restartFrom(int index, String reason) {
    runState.logRestart(group().resources().get(index), reason);
    restartFrom(index);
  }

  /** Restarts a member that has failed in another group; see {@link SharedRestarts}. */
  void restartIfIdle(Resource shared) {
    if (runState.is(GroupState.RUNNING) && isWanted() && !isScriptRunning()) {
      outbox.logDecision(
          WARN,
          "Restarting %s in group %s".formatted(shared, group().name()),
          "it has failed in another group that uses it");
      restartFrom(group().resources().indexOf(shared));
    }
  }

  /** Restarts from that index on; resources to its left, such as the address, keep running. */
  private void restartFrom(int index) {
    Resource failedResource = group().resources().get(index);
    GroupState nextState = index == 0 ? GroupState.STOPPED : GroupState.RUNNING;
    stops.stopResources(
        line.indexesDownTo(index), nextState, failedResource + " had to be restarted");
  }

  private void evaluateFailed(Moment now) {
    if (target() == TargetState.UNWANTED) {
      runState.transitionTo(GroupState.STOPPED, "this node released it after a failed start");
    } else if (target() == TargetState.WANTED && runState.isRetryDue(now)) {
      beginStarting("its failed start is being retried");
    }
  }

  private void evaluateBlocked(Moment now) {
    if (target() == TargetState.WANTED) {
      beginStarting("this node owns it after a failed stop");
    } else if (target() == TargetState.UNWANTED && runState.isRetryDue(now)) {
      stops.stopGroup(GroupState.STOPPED, "its failed stop is being retried");
    }
  }

  private void beginStarting(String reason) {
    beginStarting(List.of(), reason);
  }

  private void beginStarting(List<Resource> added, String reason) {
    addressesWithdrawn = false;
    starts.begin(added, reason);
  }

  /**
   * Returns false when the job is not this group's.
   *
   * @param result empty if the call was skipped
   */
  boolean onJobFinished(Moment now, JobId job, Optional<ScriptResult> result) {
    if (!scripts.isRunning(job)) {
      return false;
    }
    scripts.onJobEnded(job, result).ifPresent(work -> onBatchFinished(now, work));
    return true;
  }

  private void onBatchFinished(Moment now, Work finishedWork) {
    if (scripts.isAborted()) {
      if (finishedWork == Work.RECLAIM) {
        stops.release();
      } else {
        stops.stopGroup(GroupState.STOPPED, "this node has lost ownership");
      }
      return;
    }
    switch (finishedWork) {
      case PROBE -> onInitialProbe();
      case RECHECK -> rechecks.onRecheckFinished(now, runState);
      case SURVEY -> {
        probe.onStatusChecked(now);
        foundDown = group().resources().stream().filter(probe::hasFoundDown).toList();
      }
      case RESTORE -> onAddressRestored();
      case RECLAIM -> reclaims.onStartFinished(now, scripts.singleResult().getValue());
      case CHECK -> starts.onStatusChecked();
      case START -> starts.onStartsFinished(now);
      case STOP -> stops.onStopsFinished(now);
      case CHECK_STOPPED -> stops.onStatusChecked(now);
      case MONITOR, APPLICATION_CHECK ->
          resourceMonitors.recordResult(
              now,
              finishedWork,
              scripts.singleResult().getKey(),
              scripts.singleResult().getValue());
    }
  }

  /** Skips the first probe of an unchanged line: the previous generation knows its state. */
  void continueFrom(GroupRunner previous) {
    if (previous.group().resources().equals(group().resources())) {
      runState.applyInitialProbe(previous.mayBeRunning());
      reclaims.continueFrom(previous.reclaims);
    }
  }

  /**
   * Applies the first status call. If the status is unknown, the marker left by the previous daemon
   * decides.
   */
  private void onInitialProbe() {
    if (initialProbeMisleads) {
      runState.applyInitialProbe(/* running= */ false);
      return;
    }
    ScriptResult result = scripts.singleResult().getValue();
    boolean running = StatusText.reportsRunning(result);
    boolean failed = scripts.lastStatusAt(0) == ResourceStatus.FAILED && !result.isSetupError();
    Resource first = group().resources().getFirst();
    // If another line names it too, it does not show that the rest of this group runs.
    if (running && records.of(first).lines().size() <= 1) {
      group().resources().forEach(line::assumeActive);
      line.markHeld();
    }
    if (failed && ResourceIdentity.of(first).kind() == ResourceIdentity.Kind.STORAGE) {
      line.assumeActive(first);
    }
    runState.applyInitialProbe(running || failed);
  }

  Moment wakeAt() {
    if (isScriptRunning()) {
      return Moment.NEVER;
    }
    boolean wanted = runState.is(GroupState.RUNNING) && target() == TargetState.WANTED;
    Moment changeAt = wanted ? Moment.earlier(line.wakeAt(), rechecks.wakeAt()) : Moment.NEVER;
    if (mayStopSurplus && runState.is(GroupState.RUNNING)) {
      changeAt = Moment.earlier(changeAt, line.nextStopAt());
    }
    // There is no retry while the target state is undecided.
    Moment retryAt =
        target() == TargetState.WANTED || target() == TargetState.UNWANTED
            ? runState.retryAt()
            : Moment.NEVER;
    Moment retry = runState.is(GroupState.STOPPING) ? stops.wakeAt() : retryAt;
    return Moment.earlier(Moment.earlier(retry, changeAt), resourceMonitors.wakeAt(wanted));
  }

  boolean isScriptRunning() {
    return scripts.isBusy();
  }

  GroupInspection inspect() {
    return new GroupInspection(line, runState, scripts, resourceMonitors, reclaims, records);
  }
}
