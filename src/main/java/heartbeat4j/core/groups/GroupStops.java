package heartbeat4j.core.groups;

import static heartbeat4j.core.Notice.Level.CRIT;
import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Moment;
import heartbeat4j.core.groups.GroupScripts.Work;
import heartbeat4j.core.policy.ScriptLimits;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;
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
        /** The resources were removed from the line, or could not be added to it. */
        PART
    }

    /** The progress of the stop sequence. */
    enum Progress {
        IN_PROGRESS,
        /** All resources have stopped; in a partial stop, some may have failed to. */
        DONE,
        /** A resource still runs, so those to its left are not stopped. */
        BLOCKED
    }

    private final GroupScripts scripts;
    private final Outbox outbox;
    private Kind kind = Kind.WHOLE;
    private GroupState after = GroupState.STOPPED;
    private Group line;
    private ScriptLimits limits;
    private final List<Integer> left = new ArrayList<>();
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
    void begin(Kind why, GroupState next, Group of, List<Integer> indexes, ScriptLimits rules) {
        kind = why;
        after = next;
        line = of;
        limits = rules;
        left.clear();
        left.addAll(indexes);
        stopped.clear();
        stuck.clear();
        run();
    }

    private void run() {
        failures = 0;
        batchSize = scripts.batchSize(line, left);
        run(Work.STOP);
    }

    private void run(Work work) {
        retryAt = Moment.NEVER;
        scripts.run(line, work, List.copyOf(left.subList(0, batchSize)), limits);
    }

    Kind kind() {
        return kind;
    }

    GroupState after() {
        return after;
    }

    List<Resource> stopped() {
        return stopped;
    }

    List<Resource> stuck() {
        return stuck;
    }

    /** Retries a failed stop when it is due. */
    void settle(Moment now) {
        if (now.reached(retryAt)) {
            run(Work.STOP);
        }
    }

    Moment wakeAt() {
        return retryAt;
    }

    /** Handles the results of a batch of stops. */
    Progress stopped(Moment now) {
        for (Map.Entry<Integer, ScriptResult> each : scripts.results().entrySet()) {
            if (each.getValue().succeeded()) {
                end(each.getKey(), stopped);
            }
        }
        if (batchSize == 0) {
            return next();
        }
        if (failures < limits.stopRetries()) {
            failures++;
            retryAt = now.plus(limits.stopRetryDelay());
            left.subList(0, batchSize).forEach(this::logRetry);
        } else {
            run(Work.CHECK_STOPPED);
        }
        return Progress.IN_PROGRESS;
    }

    private void logRetry(int at) {
        outbox.announce(
                WARN,
                "Retrying failed stop operation [%s]: %s"
                        .formatted(member(at), scripts.results().get(at).explained(Verb.STOP)));
    }

    /** The resource whose stop is running or has failed. */
    Resource member() {
        return member(left.getFirst());
    }

    private Resource member(int at) {
        return line.resources().get(at);
    }

    private void end(Integer at, List<Resource> how) {
        how.add(member(at));
        left.remove(at);
        batchSize--;
    }

    private Progress next() {
        if (left.isEmpty()) {
            return Progress.DONE;
        }
        run();
        return Progress.IN_PROGRESS;
    }

    /** Handles the status calls that follow the last failed retry. */
    Progress checked() {
        for (int at : List.copyOf(left.subList(0, batchSize))) {
            if (inactive(at)) {
                scripts.states().stopped(member(at));
                outbox.announce(
                        ERROR,
                        "Resource script for %s probably not LSB-compliant. It MUST succeed on a"
                                        .formatted(member(at))
                                + " stop when already stopped");
                end(at, stopped);
                continue;
            }
            outbox.decide(
                    CRIT,
                    "Resource STOP failure: %s %s; group %s is blocked from starting elsewhere"
                            .formatted(
                                    member(at),
                                    scripts.status(at) == ResourceStatus.RUNNING
                                            ? "still runs"
                                            : "may still run",
                                    line.name()),
                    scripts.lastRun(member(at)));
            if (kind == Kind.PART) {
                end(at, stuck);
            }
        }
        return batchSize == 0 ? next() : Progress.BLOCKED;
    }

    /**
     * A resource that was never started needs no proof: its script may fail only because it is not
     * installed here, or because the disk to its left is not mounted.
     */
    private boolean inactive(int at) {
        return scripts.status(at) == ResourceStatus.STOPPED
                || !(scripts.states().possiblyActive(member(at))
                        || scripts.results().get(at).timedOut());
    }
}
