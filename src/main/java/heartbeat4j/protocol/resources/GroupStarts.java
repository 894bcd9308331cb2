package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Invariants.check;
import static heartbeat4j.protocol.model.Notice.Level.CRIT;
import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.resources.GroupScripts.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * Starts the resources of one group from left to right. Each one's status is checked first, and a
 * running one is skipped. Adjacent built-in addresses are checked and started as one batch. The
 * first start of a service or disk waits for the earlier lines; see {@link LineOrder}.
 */
final class GroupStarts {
  private final GroupLine line;
  private final GroupRunState runState;
  private final GroupScripts scripts;
  private final GroupStops stops;
  private final ResourceMonitors monitors;
  private final Outbox outbox;
  private final Predicate<Resource> hasRunSinceAcquired;

  private Optional<GroupName> awaitedLine = Optional.empty();

  /** The index at which the start continues when {@link #awaitedLine} has started. */
  private OptionalInt waitingAt = OptionalInt.empty();

  /** The members that this start adds to the running group; empty if it covers the whole line. */
  private List<Resource> added = List.of();

  /** The indexes that this start checks, left to right. */
  private List<Integer> scope = List.of();

  private Optional<Group> markedLine = Optional.empty();

  /** The first resource that was skipped as unknown without proof that it was ever started. */
  private OptionalInt firstUnproven = OptionalInt.empty();

  private boolean skipUnproven;

  /** The group may have been running when this start began. */
  private boolean wasRunning;

  /** Part of the line is held back, because a node with another haresources may run it. */
  private boolean truncated;

  /** The whole line has run since the group was acquired; anything more came from a reload. */
  private boolean established = true;

  /** Maintenance has begun since this start did. */
  private boolean cancelled;

  /** Set while a peer holds the group; cleared when a start ends or has unmounted a stale mount. */
  private boolean heldByPeer;

  /**
   * The members of the present batch that no group had started or found before its status calls.
   */
  private List<Resource> inactiveBeforeCheck = List.of();

  GroupStarts(
      GroupLine line,
      GroupRunState runState,
      GroupScripts scripts,
      GroupStops stops,
      ResourceMonitors monitors,
      Predicate<Resource> hasRunSinceAcquired,
      Outbox outbox) {
    this.hasRunSinceAcquired = hasRunSinceAcquired;
    this.line = line;
    this.runState = runState;
    this.scripts = scripts;
    this.stops = stops;
    this.monitors = monitors;
    this.outbox = outbox;
  }

  boolean isLineTruncated() {
    return truncated;
  }

  void setLineTruncated(boolean heldBack) {
    truncated = heldBack;
  }

  void setAwaitedLine(Optional<GroupName> earlier) {
    awaitedLine = earlier;
  }

  void recordHeldByPeer() {
    heldByPeer = true;
  }

  /** Ends the current start before its next start script. A running script is not interrupted. */
  void cancelForMaintenance() {
    cancelled = true;
  }

  boolean isCancelledForMaintenance() {
    return cancelled && runState.is(GroupState.STARTING);
  }

  /** Has the whole line checked and started again, because one of its resources has gone. */
  void scheduleRestore(String kind, String name, String cause) {
    if (stops.isRemovingResources()
        || runState.is(GroupState.STARTING)
        || runState.is(GroupState.RUNNING)) {
      runState.setResourceLost(true);
      runState.setReason(
          "its %s %s was lost: %s".formatted(kind.toLowerCase(Locale.ROOT), name, cause));
      outbox.logDecision(WARN, "%s %s was lost".formatted(kind, name), cause);
    }
  }

  /** Starts the stopped group, because this node has become its owner. */
  void acquire() {
    begin(List.of(), GroupRunState.OWNED, "");
  }

  /**
   * Begins any other start.
   *
   * @param addition the members to add to the running group; empty for the whole line
   */
  void begin(List<Resource> addition, String reason) {
    begin(addition, reason, reason);
  }

  private void begin(List<Resource> addition, String reason, String loggedCause) {
    runState.logTransition("Acquiring resource group: ", "Starting group ", loggedCause);
    wasRunning = runState.mayBeRunning();
    established &= wasRunning;
    markedLine = Optional.empty();
    firstUnproven = OptionalInt.empty();
    skipUnproven = true;
    cancelled = false;
    line.setAddressesWithdrawn(false);
    monitors.setResources(line.current().resources());
    runState.transitionTo(GroupState.STARTING, reason);
    select(addition);
    checkStatusFrom(0);
  }

  private void select(List<Resource> addition) {
    added = addition;
    scope = added.isEmpty() ? line.indexesDownTo(0).reversed() : line.indexesAffectedBy(added);
    monitors.suspend(scope);
  }

  /** Checks the status of the next batch; ends the start if there is none. */
  private void checkStatusFrom(int first) {
    List<Integer> indexes = scope.stream().filter(it -> it >= first).toList();
    if (indexes.isEmpty()) {
      finish();
    } else if (line.isInactive(resourceAt(indexes.getFirst()))
        && mustAwaitEarlierLine(indexes.getFirst())) {
      // The status call waits too, because the script may be on a disk of that line.
      awaitEarlierLine(indexes.getFirst());
    } else {
      int batchSize = scripts.nextBatchSize(line.current(), indexes);
      List<Integer> batch = indexes.subList(0, batchSize);
      inactiveBeforeCheck = batch.stream().map(this::resourceAt).filter(line::isInactive).toList();
      scripts.run(line.current(), Work.CHECK, batch);
    }
  }

  private boolean mustAwaitEarlierLine(int index) {
    return awaitedLine.isPresent()
        && runState.target() == TargetState.WANTED
        && ResourceIdentity.isDependency(resourceAt(index))
        && !hasRunSinceAcquired.test(resourceAt(index));
  }

  private void awaitEarlierLine(int index) {
    waitingAt = OptionalInt.of(index);
    String reason = "it follows group %s in haresources".formatted(awaitedLine.orElseThrow());
    runState.setReason("%s waits, because %s".formatted(resourceAt(index).publicName(), reason));
    outbox.logDecision(INFO, "The start of %s waits".formatted(resourceAt(index)), reason);
  }

  /** Ends the wait for an earlier line if it is over, or if the group has other work to do. */
  void continueAfterWait(Moment now) {
    check(waitingAt.isPresent(), "group %s is starting without a script", line.current().name());
    int index = waitingAt.getAsInt();
    // The earlier line may in turn be waiting for the stops of a reload.
    boolean stopDue = !line.indexesToStop(now).isEmpty();
    if (mustAwaitEarlierLine(index) && !stopDue && !runState.hasLostResource()) {
      return;
    }
    waitingAt = OptionalInt.empty();
    if (tryStopIfReleased()) {
      return;
    }
    if (stopDue) {
      holdBack("its haresources line has changed", "by a reload");
    } else {
      runState.setReason(GroupRunState.OWNED);
      continueFrom(index);
    }
  }

  /** Handles the results of a batch of status calls. */
  void onStatusChecked() {
    if (tryStopIfReleased() || tryStopStaleMount()) {
      return;
    }
    List<Integer> missing = new ArrayList<>();
    for (int index : scripts.lastBatchResults().keySet()) {
      boolean running =
          StatusText.reportsRunning(scripts.lastBatchResults().get(index))
              || (isUnaffectedByAddition(index)
                  && scripts.lastStatusAt(index) == ResourceStatus.RUNNING);
      if (!running && !trySkipUnknownResource(index)) {
        missing.add(index);
      }
    }
    if (missing.isEmpty() || runState.hasLostResource()) {
      continueWithNextBatch();
    } else if (runState.target() != TargetState.WANTED) {
      holdBack();
    } else if (mustAwaitEarlierLine(missing.getFirst())) {
      awaitEarlierLine(missing.getFirst());
    } else if (skipUnproven
        && firstUnproven.isPresent()
        && scripts.lastStatusAt(missing.getFirst()) != ResourceStatus.RUNNING) {
      // Nothing is started on top of a resource that may never have been started.
      skipUnproven = false;
      checkStatusFrom(Math.min(firstUnproven.getAsInt(), missing.getFirst()));
    } else {
      markGroupHeld();
      scripts.run(line.current(), Work.START, missing);
    }
  }

  private boolean tryStopIfReleased() {
    if (!runState.isWanted()) {
      stops.stopGroup(GroupState.STOPPED, "it was released while it was starting");
    }
    return !runState.isWanted();
  }

  /**
   * Stops the group if one of its file systems was mounted here, such as by fstab, while a peer
   * could write to it. The next start then mounts it again.
   */
  private boolean tryStopStaleMount() {
    if (wasRunning || !heldByPeer || runState.target() != TargetState.WANTED) {
      return false;
    }
    for (Resource resource : inactiveBeforeCheck) {
      if (ResourceIdentity.isExclusiveMount(resource) && line.isOnlyUserOf(resource)) {
        heldByPeer = false;
        String reason = "it was mounted here while another node had the group";
        outbox.logDecision(WARN, "Unmounting %s before its start".formatted(resource), reason);
        stops.stopGroup(GroupState.STOPPED, "%s had a stale mount".formatted(resource));
        return true;
      }
    }
    return false;
  }

  /** Resources are being added to the running group, and this is not one of them. */
  private boolean isUnaffectedByAddition(int index) {
    return !added.isEmpty() && !added.contains(resourceAt(index));
  }

  private Resource resourceAt(int index) {
    return line.current().resources().get(index);
  }

  /**
   * Whether to skip the start of a resource whose status is unknown. The fault behind that status
   * would probably fail the start too, which would stop a working group. A group that has lost its
   * address does not work.
   */
  private boolean trySkipUnknownResource(int index) {
    if (line.isAddressMissing(resourceAt(index))) {
      return false;
    }
    if (!line.unprovenResources().contains(resourceAt(index))) {
      return line.resourcesWithUnknownStatus().contains(resourceAt(index));
    }
    firstUnproven = OptionalInt.of(firstUnproven.orElse(index));
    return skipUnproven;
  }

  private void markGroupHeld() {
    if (!markedLine.equals(Optional.of(line.current()))) {
      markedLine = Optional.of(line.current());
      line.markHeld();
    }
  }

  /** Handles the results of a batch of starts. */
  void onStartsFinished(Moment now) {
    // A start that was cancelled by the group's release must not bar this node from the group.
    if (scripts.wasRefused() && tryStopIfReleased()) {
      return;
    }
    if (scripts.wasRefused() && cancelled) {
      holdBack();
      return;
    }
    Map<Integer, ScriptResult> results = scripts.lastBatchResults();
    results.keySet().forEach(index -> monitors.onResourceStarted(now, resourceAt(index)));
    Optional<Integer> failed =
        results.keySet().stream().filter(it -> !results.get(it).succeeded()).findFirst();
    if (failed.isPresent()) {
      Resource resource = resourceAt(failed.get());
      ScriptResult result = results.get(failed.get());
      String reason = result.describeForLog(Verb.START);
      outbox.log(ERROR, reason + " from " + resource.script() + " start");
      if (!isUnaffectedByAddition(failed.get())) {
        outbox.logDecision(
            CRIT,
            "Giving up resources due to failure of " + resource.text(),
            reason,
            "Group %s has failed to start".formatted(line.current().name()),
            result.describeFailure(Verb.START, resource));
        rollBack(now, result.describeFailure(Verb.START, resource));
        return;
      }
      postpone(now, failed.get());
    }
    if (!tryStopIfReleased()) {
      continueWithNextBatch();
    }
  }

  /**
   * An unchanged resource that depends on a replaced address has failed to start. It is retried
   * later, and the group keeps its new address. Nothing starts on top of missing storage.
   */
  private void postpone(Moment now, int failed) {
    boolean storage = ResourceIdentity.isExclusiveStorage(resourceAt(failed));
    List<Integer> postponed =
        scope.stream().filter(it -> it == failed || (storage && it > failed)).toList();
    scope = scope.stream().filter(it -> !postponed.contains(it)).toList();
    line.markUnstarted(postponed.stream().map(this::resourceAt).toList());
    line.retryStartAt(now.plus(GroupRunner.RETRY));
  }

  /** An error in a changed line must not stop running resources: only the addition is undone. */
  private void rollBack(Moment now, String reason) {
    if (added.isEmpty() || !established) {
      stops.stopGroup(GroupState.FAILED, reason);
      return;
    }
    runState.setAllResourcesStarted(true);
    line.retryStartAt(now.plus(GroupRunner.RETRY));
    int last = scripts.lastBatchResults().lastKey();
    if (line.hasUsers(last)) {
      // It ran before this addition, and cannot stop under the resources to its right.
      line.markUnstarted(added);
      runState.transitionTo(GroupState.RUNNING, reason);
    } else {
      stops.stopAndRemove(line.abandonAddition(added, last), reason);
    }
  }

  /** Continues after a batch that was started or found running. */
  private void continueWithNextBatch() {
    scripts.lastBatchResults().keySet().forEach(line::markStarted);
    continueFrom(scripts.lastBatchResults().lastKey() + 1);
  }

  /** After a loss, the start continues from the left instead. */
  private void continueFrom(int index) {
    if (runState.hasLostResource()) {
      runState.setResourceLost(false);
      select(List.of());
      checkStatusFrom(0);
    } else {
      checkStatusFrom(index);
    }
  }

  /** The next resource is not running and must not be started now. */
  private void holdBack() {
    if (cancelled || runState.target() == TargetState.UNMANAGED) {
      holdBack("it is in maintenance", "for maintenance");
    } else {
      holdBack("another node may run it", "while another node could run it");
    }
  }

  private void holdBack(String cause, String pastCause) {
    line.markUnstarted(added);
    runState.setAllResourcesStarted(!added.isEmpty());
    // A status may be wrong, so it does not prove that a started resource stopped.
    if (wasRunning || line.current().resources().stream().anyMatch(line::uses)) {
      runState.transitionTo(GroupState.RUNNING, cause + "; no further resource is started here");
    } else {
      // In the past tense, because this reason stays until the next start.
      runState.transitionTo(GroupState.STOPPED, "its start was cancelled " + pastCause);
    }
  }

  private void finish() {
    heldByPeer = false;
    line.onStartCompleted();
    markGroupHeld();
    established |= !truncated && !line.hasPendingChange();
    runState.setAllResourcesStarted(true);
    runState.transitionTo(
        GroupState.RUNNING,
        runState.target() == TargetState.WANTED
            ? GroupRunState.OWNED
            : "all its resources have started");
  }
}
