package heartbeat4j.core.groups;

import heartbeat4j.core.Moment;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;

import java.util.Optional;

/** Schedules further status calls for the unmonitored resources whose status is unknown. */
final class StatusRechecks {
    private final GroupScripts scripts;
    private final ResourceMonitors services;
    private Moment nextAt = Moment.LONG_AGO;

    StatusRechecks(GroupScripts scripts, ResourceMonitors services) {
        this.scripts = scripts;
        this.services = services;
    }

    /** The index of the resource whose status is to be called now. */
    Optional<Integer> due(Moment now, Group line) {
        return now.reached(nextAt) ? candidate(line) : Optional.empty();
    }

    private Optional<Integer> candidate(Group line) {
        for (Resource resource : scripts.states().unknown()) {
            int at = line.resources().indexOf(resource);
            if (at >= 0 && !services.monitors(at)) {
                return Optional.of(at);
            }
        }
        return Optional.empty();
    }

    /** Triggers a start that was skipped while the status was unknown. */
    void finished(Moment now, GroupRunState runState) {
        nextAt = now.plus(GroupRunner.RECHECK);
        switch (scripts.status(scripts.results().firstKey())) {
            case STOPPED, FAILED -> runState.complete(false);
            case RUNNING, UNKNOWN -> {}
        }
    }

    Moment wakeAt(Group line) {
        return candidate(line).isPresent() ? nextAt : Moment.NEVER;
    }
}
