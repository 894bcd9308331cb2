package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Notice.Level.CRIT;
import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.resources.GroupScripts.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stops the resources of one group in sequence, and adjacent built-in addresses as one batch. A
 * failed stop is retried a few times; then a status call decides whether the resource still runs.
 */
final class GroupStops {
  /** An address that failed to stop is no longer renewed, so it soon expires by itself. */
  private static final Duration ADDRESS_STOP_RETRY = Duration.ofSeconds(10);

  private final GroupLine line;
  private final GroupRunState runState;
  private final GroupScripts scripts;
  private final ResourceRecords records;
  private final Outbox outbox;
  private GroupState nextState = GroupState.STOPPED;

  /** The resources leave the line, for good or until they are added again. */
  private boolean removing;

  /** The resource that a stop has left running; cleared by the next stop that completes. */
  private Optional<Resource> blocking = Optional.empty();

  private final List<Integer> remaining = new ArrayList<>();
  private final List<Resource> stopped = new ArrayList<>();
  private final List<Resource> stuck = new ArrayList<>();

  /** The size of the current batch, at the head of the remaining indexes. */
  private int batchSize;

  private int failures;
  private Moment retryAt = Moment.NEVER;

  GroupStops(
      GroupLine line,
      GroupRunState runState,
      GroupScripts scripts,
      ResourceRecords records,
      Outbox outbox) {
    this.line = line;
    this.runState = runState;
    this.scripts = scripts;
    this.records = records;
    this.outbox = outbox;
  }

  /** Stops the whole group, because this node is no longer its owner. */
  void release() {
    stopGroup(GroupState.STOPPED, GroupRunState.RELEASED, "");
  }

  /** Stops the whole group, which is then in the given state. */
  void stopGroup(GroupState next, String reason) {
    stopGroup(next, reason, reason);
  }

  private void stopGroup(GroupState next, String reason, String loggedCause) {
    if (next == GroupState.STOPPED && !runState.isWanted()) {
      runState.logTransition("Releasing resource group: ", "Stopping group ", loggedCause);
    }
    line.setAddressesWithdrawn(false);
    runState.setFoundRunning(false);
    stopResources(line.indexesDownTo(0), next, reason);
  }

  /**
   * Stops members that stay in the line.
   *
   * @param indexes right to left
   */
  void stopResources(List<Integer> indexes, GroupState next, String reason) {
    removing = false;
    nextState = next;
    runState.setAllResourcesStarted(false);
    begin(indexes, reason);
  }

  /** Stops members and removes them from the line; the others keep running. */
  void stopAndRemove(List<Integer> indexes, String reason) {
    removing = true;
    begin(indexes, reason);
  }

  private void begin(List<Integer> indexes, String reason) {
    runState.transitionTo(GroupState.STOPPING, reason);
    remaining.clear();
    remaining.addAll(indexes);
    stopped.clear();
    stuck.clear();
    stopNextBatch();
  }

  private void stopNextBatch() {
    failures = 0;
    batchSize = scripts.nextBatchSize(line.current(), remaining);
    runCurrentBatch(Work.STOP);
  }

  private void runCurrentBatch(Work work) {
    retryAt = Moment.NEVER;
    scripts.run(line.current(), work, List.copyOf(remaining.subList(0, batchSize)));
  }

  /** Whether only resources that leave the line are being stopped. */
  boolean isRemovingResources() {
    return removing && runState.is(GroupState.STOPPING);
  }

  /** The resource whose failed stop blocks the group. */
  Optional<Resource> blockingResource() {
    return blocking;
  }

  boolean hasFailed() {
    return blocking.isPresent();
  }

  /** Retries a failed stop when it is due. */
  void retryIfDue(Moment now) {
    if (now.hasReached(retryAt)) {
      runCurrentBatch(Work.STOP);
    }
  }

  Moment wakeAt() {
    return retryAt;
  }

  /** Handles the results of a batch of stops. */
  void onStopsFinished(Moment now) {
    for (Map.Entry<Integer, ScriptResult> each : scripts.lastBatchResults().entrySet()) {
      if (each.getValue().succeeded()) {
        removeFromBatch(each.getKey(), stopped);
      }
    }
    if (batchSize == 0) {
      continueWithNextBatch(now);
    } else if (failures < records.limits().stopRetries()) {
      failures++;
      retryAt = now.plus(records.limits().stopRetryDelay());
      remaining.subList(0, batchSize).forEach(this::logRetry);
    } else {
      runCurrentBatch(Work.CHECK_STOPPED);
    }
  }

  private void logRetry(int index) {
    outbox.log(
        WARN,
        "Retrying failed stop operation [%s]: %s"
            .formatted(
                resourceAt(index),
                scripts.lastBatchResults().get(index).describeForLog(Verb.STOP)));
  }

  private Resource resourceAt(int index) {
    return line.current().resources().get(index);
  }

  private void removeFromBatch(Integer index, List<Resource> outcomeList) {
    outcomeList.add(resourceAt(index));
    remaining.remove(/* element */ index);
    batchSize--;
  }

  private void continueWithNextBatch(Moment now) {
    if (!stuck.isEmpty()
        && remaining.stream().map(this::resourceAt).anyMatch(ResourceIdentity::isDependency)) {
      remaining.clear();
    }
    if (remaining.isEmpty()) {
      finish(now);
    } else {
      stopNextBatch();
    }
  }

  private void finish(Moment now) {
    blocking = stuck.stream().findFirst();
    if (removing) {
      if (hasFailed()) {
        line.retryStopAt(now.plus(retryDelay(stuck)));
      }
      runState.transitionTo(GroupState.RUNNING, runState.reason());
      runState.removeResources(
          stopped, stuck, "none of its running resources remains in its haresources line");
      return;
    }
    runState.transitionTo(
        nextState, nextState == GroupState.STOPPED ? GroupRunState.STOPPED : runState.reason());
    // The resources to the left keep running; the rest must be started again.
    runState.setResourceLost(nextState == GroupState.RUNNING);
    if (nextState == GroupState.FAILED) {
      runState.scheduleRetry(now.plus(GroupRunner.RETRY));
    }
  }

  private static Duration retryDelay(List<Resource> resources) {
    return resources.stream().allMatch(it -> AddressArgument.of(it).isPresent())
        ? ADDRESS_STOP_RETRY
        : GroupRunner.RETRY;
  }

  /** Handles the status calls that follow the last failed retry. */
  void onStatusChecked(Moment now) {
    for (int index : List.copyOf(remaining.subList(0, batchSize))) {
      if (isInactive(index)) {
        records.markStopped(line.current().name(), resourceAt(index));
        outbox.log(
            ERROR,
            "Resource script for %s probably not LSB-compliant. It MUST succeed on a"
                    .formatted(resourceAt(index))
                + " stop when already stopped");
        removeFromBatch(index, stopped);
        continue;
      }
      outbox.logDecision(
          CRIT,
          "Resource STOP failure: %s %s; group %s is blocked from starting elsewhere"
              .formatted(
                  resourceAt(index),
                  scripts.lastStatusAt(index) == ResourceStatus.RUNNING
                      ? "still runs"
                      : "may still run",
                  line.current().name()),
          records.of(resourceAt(index)).lastRun(),
          "%s has failed to stop, so group %s cannot start elsewhere"
              .formatted(resourceAt(index), line.current().name()));
      if (removing) {
        removeFromBatch(index, stuck);
      }
    }
    if (batchSize == 0) {
      continueWithNextBatch(now);
      return;
    }
    // The resources to its left are not stopped.
    Resource running = resourceAt(remaining.getFirst());
    blocking = Optional.of(running);
    runState.transitionTo(GroupState.BLOCKED, running + " failed to stop");
    runState.scheduleRetry(now.plus(retryDelay(List.of(running))));
  }

  /**
   * A resource that was never started needs no proof: its script may fail only because it is not
   * installed here, or because the disk to its left is not mounted.
   */
  private boolean isInactive(int index) {
    return scripts.lastStatusAt(index) == ResourceStatus.STOPPED
        || !(line.uses(resourceAt(index)) || scripts.lastBatchResults().get(index).timedOut());
  }
}
