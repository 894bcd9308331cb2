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
    private Optional<Group> marked = Optional.empty();
    private boolean again;

    /** The first resource that was skipped as unknown without proof that it was ever started. */
    private OptionalInt unproven = OptionalInt.empty();

    private boolean skipUnproven;

    GroupStarts(GroupScripts scripts, Outbox outbox, GroupLine line, ScriptLimits limits) {
        this.scripts = scripts;
        this.outbox = outbox;
        this.line = line;
        this.limits = limits;
    }

    void begin(ScriptLimits rules) {
        limits = rules;
        marked = Optional.empty();
        unproven = OptionalInt.empty();
        skipUnproven = true;
        again = false;
        check(line.next(0));
    }

    /** Checks the status of the resource at that index and of the rest of its batch. */
    private void check(int at) {
        List<Integer> indexes = new ArrayList<>();
        for (int i = at; i < line.current().resources().size(); i = line.next(i + 1)) {
            indexes.add(i);
        }
        run(Work.CHECK, indexes.subList(0, scripts.batchSize(line.current(), indexes)));
    }

    private void run(Work next, List<Integer> indexes) {
        if (next == Work.START) {
            mark();
        }
        scripts.run(line.current(), next, indexes, limits);
    }

    private void mark() {
        Group here = line.current();
        if (!marked.equals(Optional.of(here))) {
            marked = Optional.of(here);
            outbox.add(new Action.GroupHeld(here));
        }
    }

    /** Has all resources checked again, because a started one may have been lost. */
    void again() {
        again = true;
    }

    Progress checked(boolean mayStart) {
        List<Integer> missing = new ArrayList<>();
        for (int at : scripts.results().keySet()) {
            boolean running =
                    StatusText.running(scripts.results().get(at))
                            || (line.unchanged(at) && scripts.status(at) == ResourceStatus.RUNNING);
            if (!running && !skipAsUnknown(at)) {
                missing.add(at);
            }
        }
        if (missing.isEmpty() || again) {
            return next();
        }
        if (!mayStart) {
            return Progress.HELD_BACK;
        }
        if (skipUnproven
                && unproven.isPresent()
                && scripts.status(missing.getFirst()) != ResourceStatus.RUNNING) {
            // Nothing is started on top of a resource that may never have been started.
            skipUnproven = false;
            check(Math.min(unproven.getAsInt(), missing.getFirst()));
        } else {
            run(Work.START, missing);
        }
        return Progress.IN_PROGRESS;
    }

    /** The cause of an unknown status would fail the start too, and so stop a working group. */
    private boolean skipAsUnknown(int at) {
        Resource resource = line.current().resources().get(at);
        if (!scripts.states().unknown().contains(resource)) {
            return false;
        }
        if (scripts.states().started(resource)) {
            return true;
        }
        unproven = OptionalInt.of(unproven.orElse(at));
        return skipUnproven;
    }

    /** Continues after a batch that was started or found running. */
    Progress next() {
        int at = again ? 0 : line.next(scripts.results().lastKey() + 1);
        if (again) {
            line.whole();
        }
        again = false;
        if (at < line.current().resources().size()) {
            check(at);
            return Progress.IN_PROGRESS;
        }
        line.whole();
        mark();
        return Progress.DONE;
    }
}
