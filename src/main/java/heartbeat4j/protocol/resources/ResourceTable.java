package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.membership.RestartState.Failure;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.BuiltInAddresses;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.HealthCheckStatus;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.safety.resourcechange.LocalResources;
import heartbeat4j.protocol.safety.resourcechange.ResourceExclusion;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The runners of all resource groups on this node, addressable by name or by resource set. */
public final class ResourceTable implements LocalResources {
  private final Map<GroupName, GroupRunner> runners = new LinkedHashMap<>();
  private final CurrentPolicy policy;
  private final Regrouping regrouping;
  private final TreeSet<GroupName> removedGroups = new TreeSet<>();
  private final TreeSet<GroupName> onHold = new TreeSet<>();
  private final TreeSet<GroupName> contestedRemovedGroups = new TreeSet<>();
  private final TreeSet<GroupName> clearedGroups = new TreeSet<>();
  private final Outbox outbox;
  private final SharedResources shared;
  private final SharedRestarts sharedRestarts = new SharedRestarts(runners);
  private final LineOrder lineOrder = new LineOrder(runners);
  private final AbortableCalls calls;
  private final StrayChecks strayChecks;
  private final ServiceWatch watch;
  private final ResourceRecords records;
  private final LocalServices localServices;
  private Predicate<GroupName> isolatedGroups = _ -> false;
  private BuiltInAddresses builtIn = BuiltInAddresses.NONE;
  private long lastJob;

  /** The calls of the groups that have not ended. */
  private final Map<JobId, Action.RunScript> jobs = new TreeMap<>();

  /**
   * Starts from what the previous daemon left running, possibly under a different haresources.
   *
   * @param leftRunning those groups and their resources, according to their markers
   */
  public ResourceTable(
      CurrentPolicy policy, List<Group> leftRunning, ResourceExclusion exclusion, Outbox outbox) {
    this.policy = policy;
    this.outbox = outbox;
    this.records = new ResourceRecords(policy.get().limits(), outbox);
    this.calls = new AbortableCalls(outbox, this::allocateJobId);
    this.shared = new SharedResources(runners, records, sharedRestarts, calls::launch, outbox);
    this.strayChecks = new StrayChecks(outbox, calls);
    this.watch = new ServiceWatch(outbox, calls, records);
    this.regrouping = new Regrouping(policy, runners, exclusion, records);
    this.localServices = new LocalServices(runners, regrouping, strayChecks, watch, records);
    for (Group group : leftRunning) {
      addRunner(group, /* leftRunning= */ true);
      // A reload may have put it there. Ownership reports are relayed only with fencing.
      if (policy.get().quorum().selfFence()) {
        regrouping.markOwnershipUnconfirmed(group.name());
      }
    }
    onPolicyChanged();
  }

  private void addRunner(Group group, boolean leftRunning) {
    GroupRunner runner =
        new GroupRunner(
            group,
            leftRunning,
            records,
            outbox,
            this::allocateJobId,
            this::submitScript,
            resource -> builtIn.includes(resource));
    runners.put(group.name(), runner);
  }

  private JobId allocateJobId() {
    return new JobId(++lastJob);
  }

  private void submitScript(Action.RunScript call) {
    jobs.put(call.job(), call);
    calls.runAfterAborting(it -> strayChecks.overlaps(it, call), () -> shared.submitScript(call));
  }

  /** Applies to new jobs; running ones are not affected. */
  public void setBuiltInAddresses(BuiltInAddresses addresses) {
    builtIn = addresses;
  }

  /** Applies a reload: removed groups are stopped, and new groups are probed. */
  public void onPolicyChanged() {
    removedGroups.addAll(runners.keySet());
    policy.get().groups().forEach(group -> removedGroups.remove(group.name()));
    policy.get().groups().stream()
        .filter(group -> !runners.containsKey(group.name()))
        .forEach(group -> addRunner(group, /* leftRunning= */ false));
    records.setLines(policy.get().groups(), policy.get().limits());
    regrouping.onPolicyChanged();
    lineOrder.onPolicyChanged(policy.get());
    strayChecks.updateTargets(policy.get());
    watch.updateTargets(policy.get());
  }

  /** Runs each of these lines only up to that resource. Call before {@link #setTargetStates}. */
  public void setFirstDisabledResources(Map<GroupName, Resource> ends) {
    regrouping.setFirstDisabledResources(ends);
  }

  // ---- reported to peers during a haresources mismatch ----

  @Override
  public boolean isRegrouping() {
    return regrouping.isInProgress();
  }

  /**
   * Stops advertising the inherited resources of each group that this node now owns; see {@link
   * #hasInheritedResources}.
   */
  public void confirmOwnership(Predicate<GroupName> owned) {
    regrouping.confirmOwnership(owned);
  }

  /** The lines of haresources; a group whose reassignment is pending keeps its old nodes. */
  public List<Group> effectiveGroups() {
    return policy.get().groups().stream()
        .map(it -> new Group(it.name(), runners.get(it.name()).group().order(), it.resources()))
        .toList();
  }

  /** The groups that may have an active resource here; like a marker, each names only one node. */
  public List<Group> possiblyActiveGroups() {
    return runners.values().stream()
        .filter(GroupRunner::mayBeRunning)
        .map(GroupRunner::group)
        .map(it -> new Group(it.name(), it.preferredNode(), it.resources()))
        .toList();
  }

  /** Grows whenever {@link #effectiveGroups} may have changed. */
  public long revision() {
    return regrouping.revision();
  }

  @Override
  public List<Resource> possiblyRunningResources() {
    return runners.values().stream()
        .filter(runner -> runner.mayHoldResources() || runner.state() == GroupState.UNKNOWN)
        .flatMap(runner -> runner.group().resources().stream())
        .toList();
  }

  @Override
  public List<Resource> inheritedResources() {
    List<Resource> active = new ArrayList<>();
    regrouping.unconfirmedGroups().forEach(name -> active.addAll(activeResources(name)));
    return active;
  }

  @Override
  public List<Resource> wantedResources() {
    return policy.get().groups().stream()
        .filter(group -> runners.get(group.name()).isWanted())
        .flatMap(group -> group.resources().stream())
        .toList();
  }

  // ---- target states ----

  private boolean isConfigured(GroupRunner runner) {
    return !removedGroups.contains(runner.group().name());
  }

  private boolean isLocal(GroupRunner runner) {
    return runner.group().preferredNode().equals(policy.get().self());
  }

  private boolean isInResourceSets(GroupRunner runner, Holdings scope) {
    return isLocal(runner) ? scope.includesLocal() : scope.includesForeign();
  }

  /** Sets the target state of every configured group; removed groups are stopped. */
  public void setTargetStates(Function<GroupName, TargetState> targets) {
    onHold.clear();
    Predicate<GroupRunner> mustWait =
        regrouping.peerConflictFilter().or(this::awaitsSharedAddressRemoval);
    for (GroupRunner runner : runners.values()) {
      GroupName name = runner.group().name();
      TargetState target = isConfigured(runner) ? targets.apply(name) : TargetState.UNWANTED;
      runner.setMayStopSurplus(
          target == TargetState.WANTED && !regrouping.hasResourcesToMoveOut(name));
      if (target == TargetState.UNMANAGED) {
        sharedRestarts.cancel(name);
      }
      boolean owned = target == TargetState.WANTED || target == TargetState.UNMANAGED;
      if (target == TargetState.UNDECIDED || (owned && mustWait.test(runner))) {
        target = TargetState.UNDECIDED;
        onHold.add(name);
      } else if (owned && sharedRestarts.holdsBack(runner)) {
        // A start that waits for an address probe continues, because the restart waits for it.
        target = TargetState.UNDECIDED;
      }
      if (target != TargetState.UNWANTED && isolatedGroups.test(name)) {
        target = TargetState.ISOLATED;
      }
      boolean barred = target == TargetState.WANTED && regrouping.isStartBarred(name);
      runner.setTarget(
          barred || regrouping.hasResourcesToMoveOut(name) ? TargetState.UNDECIDED : target);
    }
  }

  /** See {@link LineOrder#update}. Call after {@link #setTargetStates}. */
  public void updateLineOrder(Predicate<GroupName> expected) {
    lineOrder.update(policy.get().moves(), expected);
  }

  /**
   * Finds the removed groups whose resources a peer may run. Such a group finishes its start before
   * the resources move to their new lines, but has no claim that could hold the start back.
   *
   * @param contested whether a peer may run that configured group
   */
  public void updateContestedRemovedGroups(Predicate<GroupName> contested) {
    contestedRemovedGroups.clear();
    for (GroupName name : removedGroups) {
      GroupRunner runner = runners.get(name);
      if (regrouping.peerConflictFilter().test(runner)
          || regrouping.linesWithResourcesOf(runner.group()).anyMatch(contested)) {
        contestedRemovedGroups.add(name);
      }
    }
  }

  /** Whether a start that has had to wait, as for an address probe, is still wanted. */
  public boolean mayFinishStart(GroupName name) {
    return isWanted(name) && !contestedRemovedGroups.contains(name);
  }

  /** Cancels the starts of these groups, and those that began under one of their former names. */
  public void cancelStartsForMaintenance(Predicate<GroupName> unmanaged) {
    for (GroupName name : groupsInState(GroupState.STARTING)) {
      GroupRunner runner = runners.get(name);
      boolean movesIntoMaintenance =
          regrouping.hasResourcesToMoveOut(name)
              && regrouping.linesWithResourcesOf(runner.group()).anyMatch(unmanaged);
      if (unmanaged.test(name) || movesIntoMaintenance) {
        runner.starts().cancelForMaintenance();
      }
    }
  }

  public boolean isStartCancelledForMaintenance(GroupName name) {
    return findRunner(name).filter(it -> it.starts().isCancelledForMaintenance()).isPresent();
  }

  /** A failed or blocked group waits for no address: a new target state would make it retry. */
  private boolean awaitsSharedAddressRemoval(GroupRunner runner) {
    return !runner.waitsForRetry()
        && shared.isRemovingAnyAddress()
        && shared.isRemovingAddressOf(runner.group());
  }

  /**
   * Lets a group that was left running become {@link #hasStartedAllSinceAcquired}, by status calls
   * alone.
   */
  public void recheckIfLeftRunning(GroupName name) {
    findRunner(name)
        .filter(regrouping.peerConflictFilter().negate())
        .ifPresent(GroupRunner::recheckIfLeftRunning);
  }

  /**
   * Continues from the previous generation of this process. The results of its monitors may still
   * arrive, and must match no job of this table.
   */
  public void continueFrom(ResourceTable previous) {
    lastJob = previous.lastJob;
    calls.continueFrom(previous.calls);
    strayChecks.continueFrom(previous.strayChecks);
    watch.continueFrom(previous.watch);
    records.continueFrom(previous.records);
  }

  /**
   * Adopts the groups of the previous generation without probing them again, because a slow status
   * script would outlast the watchdog.
   */
  public void adoptGroups(ResourceTable previous) {
    runners.forEach((name, runner) -> previous.findRunner(name).ifPresent(runner::continueFrom));
  }

  /** A peer holds the group, so a mount of its file systems on this node has stale caches. */
  public void recordHeldByPeer(GroupName name) {
    findRunner(name).ifPresent(runner -> runner.starts().recordHeldByPeer());
  }

  /** Takes effect once the group runs here and no other node may run it. */
  public void requestReclaim(GroupName name, Reclaim reclaim) {
    findRunner(name).ifPresent(runner -> runner.reclaims().request(reclaim));
  }

  /**
   * Whether the group's cloud address is being started again. A later generation would not know
   * that script, which could then take the address back after the group has moved.
   */
  public boolean isReclaiming(GroupName name) {
    return findRunner(name).filter(GroupRunner::isReclaiming).isPresent();
  }

  public boolean isAnyReclaiming() {
    return runners.values().stream().anyMatch(GroupRunner::isReclaiming);
  }

  /** Stops one group before {@link #setTargetStates} has decided on the others. */
  public void requestGroupStop(GroupName name) {
    findRunner(name).ifPresent(runner -> runner.setTarget(TargetState.UNWANTED));
  }

  /** Calls {@link #requestGroupStop} for each running group that matches. */
  public void requestStopOfRunningGroups(Predicate<GroupName> filter) {
    groupNames(Holdings.ALL).stream()
        .filter(filter)
        .filter(this::isRunning)
        .forEach(this::requestGroupStop);
  }

  /**
   * Call before {@link #setTargetStates}: a running resource may have changed its group or resource
   * set.
   *
   * @param isolated the groups that must have no address here, whichever node owns them
   */
  public void regroup(Predicate<GroupName> isolated) {
    isolatedGroups = isolated;
    regrouping.regroupIfNeeded();
  }

  /**
   * Another node may start this group without waiting for our stop, so the stop must not wait for a
   * running start or status call. Idempotent.
   */
  public void abortScriptsOf(GroupName name, String reason) {
    findRunner(name).ifPresent(runner -> runner.abortRunningScript(reason));
    for (GroupName removed : removedGroups) {
      GroupRunner runner = runners.get(removed);
      if (policy.get().groups().stream()
          .anyMatch(line -> line.name().equals(name) && changesOwnerWith(runner, line))) {
        runner.abortRunningScript(reason);
      }
    }
  }

  /** Whether a group that a reload has renamed or removed changes owner with that line. */
  private boolean changesOwnerWith(GroupRunner removed, Group line) {
    Group group = removed.group();
    return (policy.get().movesWholeResourceSets()
            && group.preferredNode().equals(line.preferredNode()))
        || group.resources().stream().anyMatch(it -> GroupLine.contains(line, it));
  }

  /** As {@link #abortScriptsOf}, for all groups. */
  public void abortAllScripts(String reason) {
    runners.values().forEach(runner -> runner.abortRunningScript(reason));
  }

  public void evaluate(Moment now) {
    sharedRestarts.evaluate();
    runners.values().stream()
        .filter(runner ->
            !regrouping.hasIncomingResources(runner.group().name()) || runner.mayHoldResources())
        .forEach(runner -> runner.evaluate(now));
    finishSkippedStops(now);
    // A stop may just have begun. Hold back the groups that share its address now, because
    // their next status result is handled before the next call of setTargetStates.
    if (shared.isRemovingAnyAddress()) {
      runners.values().stream()
          .filter(this::awaitsSharedAddressRemoval)
          .forEach(GroupRunner::suspendStarts);
    }
    if (!removedGroups.isEmpty()) {
      removedGroups.removeIf(this::forgetIfStopped);
    }
  }

  private boolean forgetIfStopped(GroupName removed) {
    GroupRunner runner = runners.get(removed);
    if (runner.mayBeRunning() || runner.isScriptRunning()) {
      return false;
    }
    runners.remove(removed);
    records.releaseAllExcept(removed, List.of());
    return true;
  }

  public void onScriptsFinished(Moment now, List<Event.ScriptFinished> all) {
    for (Event.ScriptFinished end : all) {
      recordScriptOutcome(end);
      if (end.refused() && jobs.containsKey(end.job())) {
        runners.get(jobs.get(end.job()).group()).onJobRefused();
      }
      onJobFinished(now, end.job(), end.result());
    }
  }

  void onJobFinished(Moment now, JobId job, ScriptResult result) {
    check(job.number() <= lastJob, "job %d was never started", job.number());
    calls.findCheck(job).ifPresent(check -> onCheckFinished(now, check, result));
    calls.onJobFinished(job);
    if (jobs.containsKey(job)) {
      shared.onJobFinished(
          jobs.get(job), () -> deliverResultToRunner(now, job, Optional.of(result)));
    }
    finishSkippedStops(now);
  }

  private void onCheckFinished(Moment now, Action.RunScript check, ScriptResult result) {
    if (check.purpose() == Action.RunScript.Purpose.STRAY_CHECK) {
      strayChecks.onCheckFinished(now, check, result);
    } else {
      watch.onCheckFinished(now, check, result);
    }
  }

  /**
   * A call that fails because it was refused or aborted says nothing about the scripts on this
   * node.
   */
  private void recordScriptOutcome(Event.ScriptFinished end) {
    Action.RunScript call = jobs.get(end.job());
    if (call != null
        && call.purpose() != Action.RunScript.Purpose.APPLICATION_CHECK
        && call.purpose() != Action.RunScript.Purpose.RECLAIM
        && !end.refused()
        && (end.result().succeeded() || !runners.get(call.group()).wasScriptAborted())) {
      strayChecks.recordIfSeenStopped(call, end.result());
      watch.recordCall(call, end.result());
      if (call.verb() == Verb.START) {
        records.recordStartOutcome(call.resource(), end.result());
      } else if (call.verb() == Verb.STATUS && StatusText.reportsRunning(end.result())) {
        records.clearStartFailure(call.resource());
      }
    }
  }

  /** The state of the groups as the status needs it. */
  public LocalServices localServices() {
    return localServices;
  }

  private void finishSkippedStops(Moment now) {
    for (var job = shared.pollSkippedJob(); job.isPresent(); job = shared.pollSkippedJob()) {
      deliverResultToRunner(now, job.get(), Optional.empty());
    }
  }

  private void deliverResultToRunner(Moment now, JobId job, Optional<ScriptResult> result) {
    Action.RunScript call = jobs.remove(job);
    if (call == null) {
      return;
    }
    if (call.verb() == Verb.STOP) {
      sharedRestarts.onStopEnded(call.group(), call.resource());
    }
    findRunner(call.group()).ifPresent(runner -> runner.onJobFinished(now, job, result));
  }

  /** Handles an address that has disappeared without a stop; several lines may name it. */
  public void onAddressLost(Event.AddressLost event) {
    for (GroupRunner runner : runners.values()) {
      if (runner.group().name().equals(event.group())
          || !runner.resourcesWithKey(event.address()).isEmpty()) {
        runner.onAddressLost(event.address(), event.how(), event.expired());
      }
    }
  }

  public void onStartUnblocked(Event.StartUnblocked event) {
    findRunner(event.group()).ifPresent(runner -> runner.retryFailedStart(event.reason()));
  }

  /** What {@link #clearFailures} would clear. It omits arguments, which may be passwords. */
  public List<String> describeFailures(GroupName name) {
    List<String> failures = new ArrayList<>();
    for (Resource resource : regrouping.configuredResources(name)) {
      if (records.hasAnyStartFailed(List.of(resource))) {
        failures.add("the failed start of " + resource.script());
      }
      if (strayChecks.hasFoundAny(List.of(resource))) {
        failures.add("the report of a stray " + resource.script());
      }
    }
    findRunner(name).stream()
        .flatMap(runner -> runner.monitors().resourcesWithFailures().stream())
        .forEach(resource -> failures.add("the failed checks of " + resource.script()));
    return failures;
  }

  /** Clears a group's failures on this node; refused if there is no such group. */
  public CommandResult clearFailures(GroupName name) {
    findRunner(name).ifPresent(GroupRunner::clearFailures);
    for (Resource resource : regrouping.configuredResources(name)) {
      records.clearStartFailure(resource);
      clearedGroups.addAll(records.of(resource).lines());
    }
    strayChecks.clearStrays(regrouping.configuredResources(name));
    return runners.containsKey(name)
        ? CommandResult.accepted()
        : CommandResult.refused(name.notFoundMessage(runners.keySet()));
  }

  /**
   * The groups that {@link #clearFailures} has affected since the last call, including those that
   * share a resource with a cleared one. Their ownership must be evaluated again.
   */
  public List<GroupName> takeClearedGroups() {
    List<GroupName> groups = List.copyOf(clearedGroups);
    clearedGroups.clear();
    return groups;
  }

  /** Whether an operator has cleared the group since its last start here. */
  public boolean wereFailuresCleared(GroupName name) {
    return findRunner(name).filter(runner -> runner.monitors().wereFailuresCleared()).isPresent();
  }

  /** Calls the status of each resource, and takes the result as the state of the group. */
  public void requestProbe(GroupName name) {
    findRunner(name).ifPresent(this::requestProbe);
  }

  private void requestProbe(GroupRunner runner) {
    List<Resource> configured = regrouping.configuredResources(runner.group().name());
    // A service that runs for another group says nothing about this one.
    runner
        .groupProbe()
        .request(
            configured,
            it ->
                runner.mayBeRunning()
                    ? GroupLine.contains(runner.group(), it)
                        || !(regrouping.isLeaving(it) && isInUse(it))
                    : !isInUse(it));
  }

  /** Whether a resource of the group's line is about to leave another group. */
  public boolean hasIncomingResources(GroupName name) {
    return regrouping.hasIncomingResources(name) || regrouping.awaitsRunningStop(name);
  }

  private boolean isInUse(Resource resource) {
    return runners.values().stream().anyMatch(it -> it.runs(resource));
  }

  public void cancelProbes() {
    runners.values().forEach(runner -> runner.groupProbe().clearRequest());
  }

  /** Its {@link #requestProbe}, or a stop that may follow from it, has not ended. */
  public boolean isProbing(GroupName name) {
    return isInState(name, GroupState.STOPPING)
        || findRunner(name).filter(it -> it.groupProbe().isPending()).isPresent();
  }

  /**
   * True once after its {@link #requestProbe} has found resources that the cluster did not start.
   */
  public boolean consumeFoundRunningFlag(GroupName name) {
    return findRunner(name).map(GroupRunner::consumeFoundRunningFlag).orElse(false);
  }

  /** The groups that are not in their target state. */
  public SortedMap<GroupName, GroupState> groupsInTransition() {
    SortedMap<GroupName, GroupState> states = new TreeMap<>();
    for (GroupRunner runner : runners.values()) {
      GroupState expected = runner.isWanted() ? GroupState.RUNNING : GroupState.STOPPED;
      if (runner.effectiveState() != expected && runner.state() != GroupState.UNKNOWN) {
        states.put(runner.group().name(), runner.effectiveState());
      }
    }
    return states;
  }

  /** Whether the initial probe of every group has ended. */
  public boolean isInitialProbeDone() {
    for (GroupRunner runner : runners.values()) {
      if (runner.state() == GroupState.UNKNOWN) {
        return false;
      }
    }
    return true;
  }

  /** The resource sets of which a resource may be running here. */
  public Holdings heldSets() {
    boolean local = false;
    boolean foreign = false;
    for (GroupRunner runner : runners.values()) {
      local |= runner.mayBeRunning() && isLocal(runner);
      foreign |= runner.mayBeRunning() && !isLocal(runner);
    }
    return Holdings.of(local, foreign);
  }

  public List<GroupName> groupNames(Holdings scope) {
    List<GroupName> names = new ArrayList<>();
    for (GroupRunner runner : runners.values()) {
      if (isInResourceSets(runner, scope) && isConfigured(runner)) {
        names.add(runner.group().name());
      }
    }
    return names;
  }

  public boolean isInResourceSets(GroupName name, Holdings scope) {
    GroupRunner runner = runners.get(name);
    return runner != null && isInResourceSets(runner, scope);
  }

  /** Absent if the group is not in haresources and none of its resources is left here. */
  Optional<GroupRunner> findRunner(GroupName name) {
    return Optional.ofNullable(runners.get(name));
  }

  /** Whether no resource of the group runs here. */
  public boolean isReleased(GroupName name) {
    GroupRunner runner = runners.get(name);
    return runner == null || !runner.mayBeRunningOrIsProbing();
  }

  /** Whether the groups of these resource sets have no work left that can be done now. */
  public boolean hasNoPendingWork(Holdings scope) {
    for (GroupRunner runner : runners.values()) {
      GroupName name = runner.group().name();
      boolean waits = regrouping.isStartBarred(name) && !runner.isScriptRunning();
      // A group does not learn that it must stop until its resources have moved to their new lines.
      boolean done =
          (runner.hasNoPendingWork() || waits) && !regrouping.hasResourcesToMoveOut(name);
      if (isInResourceSets(runner, scope) && !done) {
        return false;
      }
    }
    return true;
  }

  public boolean hasPendingReclaim() {
    return runners.values().stream().anyMatch(it -> it.reclaims().isPending());
  }

  /** Whether no resource or script of these resource sets runs here. */
  public boolean isReleased(Holdings scope) {
    for (GroupRunner runner : runners.values()) {
      if (isInResourceSets(runner, scope) && (runner.mayBeRunning() || runner.isScriptRunning())) {
        return false;
      }
    }
    return true;
  }

  /** Whether a group of these resource sets runs or is starting here, and is not blocked. */
  public boolean isAnyRunning(Holdings scope) {
    return runners.values().stream()
        .anyMatch(r ->
            isInResourceSets(r, scope)
                && r.mayBeRunningOrIsProbing()
                && r.state() != GroupState.BLOCKED);
  }

  /** A group of these resource sets that failed to stop. */
  public Optional<GroupName> firstBlockedGroup(Holdings scope) {
    return firstInState(scope, GroupState.BLOCKED);
  }

  /** A wanted group whose start failed. */
  public Optional<GroupName> firstFailedGroup(Holdings scope) {
    return firstInState(scope, GroupState.FAILED);
  }

  public boolean isBlockedByFailedStop(GroupName name) {
    return isInState(name, GroupState.BLOCKED);
  }

  /** Whether a resource of the group was started or found here and has not stopped yet. */
  public boolean mayHoldResourcesOf(GroupName name) {
    GroupRunner runner = runners.get(name);
    return runner != null && runner.mayHoldResources();
  }

  boolean mayHoldResourcesOfAny(Predicate<GroupName> groups) {
    return runners.keySet().stream().filter(groups).anyMatch(this::mayHoldResourcesOf);
  }

  /** A reload or restart has left active resources in it, and this node does not own it yet. */
  public boolean hasInheritedResources(GroupName name) {
    return regrouping.unconfirmedGroups().contains(name);
  }

  /** The resources of this group that may be active here. */
  public List<Resource> activeResources(GroupName name) {
    return mayHoldResourcesOf(name) ? runners.get(name).group().resources() : List.of();
  }

  /** Whether the group has not been given up; its start may still have to wait. */
  public boolean isWanted(GroupName name) {
    return findRunner(name).filter(GroupRunner::isWanted).isPresent();
  }

  /**
   * Its whole line has run here since it was acquired, and no reload has yet to interrupt it, so a
   * start only repairs it.
   */
  public boolean hasStartedAllSinceAcquired(GroupName name) {
    return findRunner(name)
        .filter(GroupRunner::hasStartedAllSinceAcquired)
        .filter(it ->
            !regrouping.isInProgress() || !interruptions(policy.get().groups()).isPendingIn(it))
        .isPresent();
  }

  /** Whether this daemon or the previous one has started each such resource of its line. */
  public boolean runsAll(GroupName name, Predicate<Resource> kind) {
    return regrouping.configuredResources(name).stream()
        .filter(kind)
        .allMatch(it -> findRunner(name).filter(runner -> runner.keeps(it)).isPresent());
  }

  /** A running resource that a reload of these lines would stop, and restart or replace. */
  public Optional<Resource> findResourceInterruptedBy(List<Group> lines) {
    return interruptions(lines).findFirstOfReload();
  }

  private Interruptions interruptions(List<Group> lines) {
    return new Interruptions(runners.values(), regrouping, policy.get(), lines);
  }

  /** Whether the group is kept but may start nothing for now, because a peer may run it. */
  public boolean isStartOnHold(GroupName name) {
    return onHold.contains(name);
  }

  /** Its last start failed. */
  public boolean hasStartFailed(GroupName name) {
    return isInState(name, GroupState.FAILED);
  }

  public boolean hasFailedService(GroupName name) {
    return findRunner(name).filter(it -> it.monitors().hasFailedService()).isPresent();
  }

  public boolean isRunning(GroupName name) {
    return isInState(name, GroupState.RUNNING);
  }

  /**
   * Whether the group runs and was started here, by this daemon or the previous one. A probe alone
   * finds only the first resource, which may run for another line.
   */
  boolean runsWholeLine(GroupName name) {
    return isRunning(name)
        && findRunner(name).filter(it -> !it.isPartlyStarted() || it.isLeftRunning()).isPresent();
  }

  /** Whether all groups of these resource sets are running. */
  public boolean areAllRunning(Holdings scope) {
    return groupNames(scope).stream().allMatch(this::isRunning);
  }

  /** All groups in that state. */
  List<GroupName> groupsInState(GroupState state) {
    List<GroupName> names = new ArrayList<>();
    for (GroupRunner runner : runners.values()) {
      if (runner.state() == state) {
        names.add(runner.group().name());
      }
    }
    return names;
  }

  private boolean isInState(GroupName name, GroupState state) {
    GroupRunner runner = runners.get(name);
    return runner != null && runner.state() == state;
  }

  private Optional<GroupName> firstInState(Holdings scope, GroupState state) {
    for (GroupRunner runner : runners.values()) {
      if (runner.state() == state && isInResourceSets(runner, scope)) {
        return Optional.of(runner.group().name());
      }
    }
    return Optional.empty();
  }

  /** The groups for which failed monitors make this node unhealthy, each with the reason. */
  SortedMap<GroupName, String> monitorFailures() {
    SortedMap<GroupName, String> monitorFailures = new TreeMap<>();
    runners.forEach((name, runner) ->
        runner.monitors().unhealthyReason().ifPresent(reason -> monitorFailures.put(name, reason)));
    return monitorFailures;
  }

  public List<Failure> captureMonitorFailures() {
    return runners.values().stream().flatMap(it -> it.monitors().captureFailures()).toList();
  }

  public void restoreMonitorFailure(Failure failure) {
    findRunner(failure.group()).ifPresent(it -> it.monitors().restoreFailure(failure));
  }

  Optional<String> monitorFailure(GroupName name) {
    return findRunner(name).flatMap(runner -> runner.monitors().unhealthyReason());
  }

  Stream<Resource> unhealthyResources(GroupName name) {
    return findRunner(name).stream().flatMap(runner -> runner.monitors().unhealthyResources());
  }

  /** See {@link ResourceMonitors#forgetResults}. */
  public void forgetMonitorResults(List<Monitor> changed) {
    runners.values().forEach(runner -> runner.monitors().forgetResults(changed));
  }

  /** Each monitored resource, in the order of haresources. */
  public List<HealthCheckStatus> monitorViews(Moment now) {
    return runners.values().stream()
        .flatMap(runner -> runner.monitors().views(now).stream())
        .toList();
  }

  /** Whether this node claims the group of that name. */
  public boolean claimsGroup(String name) {
    return groupViews().stream()
        .anyMatch(view -> view.claimed() && view.name().text().equals(name));
  }

  public Moment wakeAt() {
    Moment wake = Moment.NEVER;
    for (GroupRunner runner : runners.values()) {
      wake = Moment.earlier(wake, runner.wakeAt());
    }
    return wake;
  }

  public List<Status.GroupView> groupViews() {
    return runners.values().stream().map(this::groupView).toList();
  }

  private Status.GroupView groupView(GroupRunner runner) {
    Status.GroupView view = runner.inspect().view();
    return regrouping
        .heldBackReason(view.name())
        .filter(_ -> runner.isWanted())
        .map(reason ->
            view.withReason(runner.mayBeRunning() ? view.reason() + "; " + reason : reason))
        .orElse(view);
  }
}
