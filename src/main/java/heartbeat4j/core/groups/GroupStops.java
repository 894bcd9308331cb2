package heartbeat4j.core.groups;

import static heartbeat4j.core.Notice.Level.CRIT;
import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Moment;
import heartbeat4j.core.groups.GroupScripts.Work;
import heartbeat4j.core.policy.ScriptLimits;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ResourceIdentity;
import heartbeat4j.core.resource.ResourceStatus;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.core.status.Status.GroupState;
import heartbeat4j.core.step.Outbox;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Stops the resources of one group in sequence, and adjacent built-in addresses as one batch. A
 * failed stop is retried a few times; then a status call decides whether the resource still runs.
 */
final class GroupStops {
    /** The reason for the stop. */
    enum Kind {
        /** The group is released, or failed to start. */
        WHOLE,
        /** A resource has failed or is unusable for now; the resources will be started again. */
        RESTART,
        /** The resources leave the line, for good or until they are added again. */
        PART
    }

    /** The progress of the stop sequence. */
    enum Progress {
        IN_PROGRESS,
        /** All resources have stopped, or a partial stop has ended with some that failed to. */
        DONE,
        /** A resource still runs, so those to its left are not stopped. */
        BLOCKED
    }

    private final GroupScripts scripts;
    private final Outbox outbox;
    private Kind kind = Kind.WHOLE;
    private GroupState nextState = GroupState.STOPPED;
    private Group line;
    private ScriptLimits limits;
    private final List<Integer> remaining = new ArrayList<>();
    private final List<Resource> stopped = new ArrayList<>();
    private final List<Resource> stuck = new ArrayList<>();

    /** The size of the current batch, at the head of the remaining indexes. */
    private int batchSize;

    private int failures;
    private Moment retryAt = Moment.NEVER;

    GroupStops(GroupScripts scripts, Outbox outbox, Group line, ScriptLimits limits) {
        this.scripts = scripts;
        this.outbox = outbox;
        this.line = line;
        this.limits = limits;
    }

    /**
     * Begins the sequence with the first batch.
     *
     * @param next the group's state afterwards
     * @param indexes the indexes in the line, right to left
     */
    void begin(
            Kind stopKind,
            GroupState next,
            Group group,
            List<Integer> indexes,
            ScriptLimits scriptLimits) {
        kind = stopKind;
        nextState = next;
        line = group;
        limits = scriptLimits;
        remaining.clear();
        remaining.addAll(indexes);
        stopped.clear();
        stuck.clear();
        stopNextBatch();
    }

    private void stopNextBatch() {
        failures = 0;
        batchSize = scripts.nextBatchSize(line, remaining);
        runCurrentBatch(Work.STOP);
    }

    private void runCurrentBatch(Work work) {
        retryAt = Moment.NEVER;
        scripts.run(line, work, List.copyOf(remaining.subList(0, batchSize)), limits);
    }

    Kind kind() {
        return kind;
    }

    GroupState stateAfterStop() {
        return nextState;
    }

    List<Resource> stoppedResources() {
        return stopped;
    }

    List<Resource> stuckResources() {
        return stuck;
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
    Progress onStopsFinished(Moment now) {
        for (Map.Entry<Integer, ScriptResult> each : scripts.lastBatchResults().entrySet()) {
            if (each.getValue().succeeded()) {
                removeFromBatch(each.getKey(), stopped);
            }
        }
        if (batchSize == 0) {
            return continueWithNextBatch();
        }
        if (failures < limits.stopRetries()) {
            failures++;
            retryAt = now.plus(limits.stopRetryDelay());
            remaining.subList(0, batchSize).forEach(this::logRetry);
        } else {
            runCurrentBatch(Work.CHECK_STOPPED);
        }
        return Progress.IN_PROGRESS;
    }

    private void logRetry(int index) {
        outbox.log(
                WARN,
                "Retrying failed stop operation [%s]: %s"
                        .formatted(
                                resourceAt(index),
                                scripts.lastBatchResults().get(index).describeForLog(Verb.STOP)));
    }

    /** The resource whose stop is running or has failed. */
    Resource currentResource() {
        return resourceAt(remaining.getFirst());
    }

    private Resource resourceAt(int index) {
        return line.resources().get(index);
    }

    private void removeFromBatch(Integer index, List<Resource> outcomeList) {
        outcomeList.add(resourceAt(index));
        remaining.remove(index);
        batchSize--;
    }

    private Progress continueWithNextBatch() {
        if (!stuck.isEmpty()
                && remaining.stream()
                        .map(this::resourceAt)
                        .anyMatch(ResourceIdentity::isDependency)) {
            remaining.clear();
        }
        if (remaining.isEmpty()) {
            return Progress.DONE;
        }
        stopNextBatch();
        return Progress.IN_PROGRESS;
    }

    /** Handles the status calls that follow the last failed retry. */
    Progress onStatusChecked() {
        for (int index : List.copyOf(remaining.subList(0, batchSize))) {
            if (isInactive(index)) {
                scripts.resourceStates().markStopped(resourceAt(index));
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
                                    line.name()),
                    scripts.describeLastRun(resourceAt(index)));
            if (kind == Kind.PART) {
                removeFromBatch(index, stuck);
            }
        }
        return batchSize == 0 ? continueWithNextBatch() : Progress.BLOCKED;
    }

    /**
     * A resource that was never started needs no proof: its script may fail only because it is not
     * installed here, or because the disk to its left is not mounted.
     */
    private boolean isInactive(int index) {
        return scripts.lastStatusAt(index) == ResourceStatus.STOPPED
                || !(scripts.resourceStates().isPossiblyActive(resourceAt(index))
                        || scripts.lastBatchResults().get(index).timedOut());
    }
}
