package heartbeat4j.core.groups;

import heartbeat4j.core.groups.GroupScripts.Work;
import heartbeat4j.core.policy.ScriptLimits;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ResourceStatus;
import heartbeat4j.core.resource.StatusText;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Starts the resources of one group from left to right. Each one's status is checked first, and a
 * running one is skipped. Adjacent built-in addresses are checked and started as one batch.
 */
final class GroupStarts {
    /** The progress of the start sequence. */
    enum Progress {
        IN_PROGRESS,
        /** All resources are running. */
        DONE,
        /** The next resource is not running and must not be started now. */
        HELD_BACK
    }

    private final GroupScripts scripts;
    private final Outbox outbox;
    private final GroupLine line;
    private ScriptLimits limits;
    private Optional<Group> markedLine = Optional.empty();
    private boolean recheckRequested;

    /** The first resource that was skipped as unknown without proof that it was ever started. */
    private OptionalInt firstUnproven = OptionalInt.empty();

    private boolean skipUnproven;

    GroupStarts(GroupScripts scripts, Outbox outbox, GroupLine line, ScriptLimits limits) {
        this.scripts = scripts;
        this.outbox = outbox;
        this.line = line;
        this.limits = limits;
    }

    void begin(ScriptLimits scriptLimits) {
        limits = scriptLimits;
        markedLine = Optional.empty();
        firstUnproven = OptionalInt.empty();
        skipUnproven = true;
        recheckRequested = false;
        checkStatus(line.nextIndexToCheck(0));
    }

    /** Checks the status of the resource at that index and of the rest of its batch. */
    private void checkStatus(int index) {
        List<Integer> indexes = new ArrayList<>();
        for (int i = index;
                i < line.current().resources().size();
                i = line.nextIndexToCheck(i + 1)) {
            indexes.add(i);
        }
        runScripts(Work.CHECK, indexes.subList(0, scripts.nextBatchSize(line.current(), indexes)));
    }

    private void runScripts(Work next, List<Integer> indexes) {
        if (next == Work.START) {
            markGroupHeld();
        }
        scripts.run(line.current(), next, indexes, limits);
    }

    private void markGroupHeld() {
        Group current = line.current();
        if (!markedLine.equals(Optional.of(current))) {
            markedLine = Optional.of(current);
            outbox.add(new Action.GroupHeld(current));
        }
    }

    /** Has all resources checked again, because a started one may have been lost. */
    void requestFullRecheck() {
        recheckRequested = true;
    }

    Progress onStatusChecked(boolean mayStart) {
        List<Integer> missing = new ArrayList<>();
        for (int index : scripts.lastBatchResults().keySet()) {
            boolean running =
                    StatusText.reportsRunning(scripts.lastBatchResults().get(index))
                            || (line.isUnaffectedByAddition(index)
                                    && scripts.lastStatusAt(index) == ResourceStatus.RUNNING);
            if (!running && !trySkipUnknownResource(index)) {
                missing.add(index);
            }
        }
        if (missing.isEmpty() || recheckRequested) {
            return continueWithNextBatch();
        }
        if (!mayStart) {
            return Progress.HELD_BACK;
        }
        if (skipUnproven
                && firstUnproven.isPresent()
                && scripts.lastStatusAt(missing.getFirst()) != ResourceStatus.RUNNING) {
            // Nothing is started on top of a resource that may never have been started.
            skipUnproven = false;
            checkStatus(Math.min(firstUnproven.getAsInt(), missing.getFirst()));
        } else {
            runScripts(Work.START, missing);
        }
        return Progress.IN_PROGRESS;
    }

    /**
     * Whether to skip the start of a resource whose status is unknown. The fault behind that status
     * would probably fail the start too, which would stop a working group.
     */
    private boolean trySkipUnknownResource(int index) {
        Resource resource = line.current().resources().get(index);
        if (!scripts.resourceStates().resourcesWithUnknownStatus().contains(resource)) {
            return false;
        }
        if (scripts.resourceStates().isStarted(resource)) {
            return true;
        }
        firstUnproven = OptionalInt.of(firstUnproven.orElse(index));
        return skipUnproven;
    }

    /** Continues after a batch that was started or found running. */
    Progress continueWithNextBatch() {
        scripts.lastBatchResults().keySet().forEach(line::markStarted);
        int index =
                recheckRequested
                        ? 0
                        : line.nextIndexToCheck(scripts.lastBatchResults().lastKey() + 1);
        if (recheckRequested) {
            line.finishAddingResources();
        }
        recheckRequested = false;
        if (index < line.current().resources().size()) {
            checkStatus(index);
            return Progress.IN_PROGRESS;
        }
        line.finishAddingResources();
        markGroupHeld();
        return Progress.DONE;
    }
}
