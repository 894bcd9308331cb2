package heartbeat4j.core.groups;

import heartbeat4j.core.Moment;
import heartbeat4j.core.policy.Monitor;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.status.Status.GroupState;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;

import java.util.List;

/**
 * Follows a changed haresources with one group: its line, and what comes from or goes to others.
 */
final class GroupChange {
    private final boolean leftRunning;
    private final GroupLine line;
    private final GroupStanding standing;
    private final GroupScripts scripts;
    private final ServiceWatch services;
    private final Outbox outbox;
    private List<Monitor> monitors = List.of();

    GroupChange(
            boolean leftRunning,
            GroupLine line,
            GroupStanding standing,
            GroupScripts scripts,
            ServiceWatch services,
            Outbox outbox) {
        this.leftRunning = leftRunning;
        this.line = line;
        this.standing = standing;
        this.scripts = scripts;
        this.services = services;
        this.outbox = outbox;
    }

    /** What runs is changed as soon as the scripts are at rest; all else counts at once. */
    void want(Group changed, List<Monitor> changedMonitors) {
        monitors = changedMonitors;
        if (!changed.equals(line.wanted())) {
            standing.retryNow();
        }
        line.want(changed, !holds() && !scripts.busy());
        alignMonitors();
    }

    /** A group that stops takes its wanted line, in which its resources have other positions. */
    void alignMonitors() {
        services.setRules(line.here().resources(), monitors);
    }

    /** Takes the wanted line, if that is due; returns whether something of it is to be started. */
    boolean grow(Moment now) {
        List<Resource> before = line.here().resources();
        boolean more = line.grow(now, scripts.states().unproven());
        if (!line.here().resources().equals(before)) {
            alignMonitors();
        }
        return more;
    }

    /** Something of it may be running here, as far as is known before its scripts were asked. */
    boolean holds() {
        return standing.mayRun() || (leftRunning && standing.is(GroupState.UNKNOWN));
    }

    /** Nothing is under way here, so that a resource may change its line. */
    boolean atRest() {
        return switch (standing.state()) {
            case RUNNING, STOPPED, FAILED, BLOCKED -> !scripts.busy();
            case UNKNOWN -> !scripts.busy() && !leftRunning;
            case STARTING, STOPPING -> false;
        };
    }

    /** All of its line was started here, or is being started. */
    boolean sure() {
        return standing.complete() || !standing.is(GroupState.RUNNING);
    }

    /** What runs here belongs to another line now. */
    void give(List<Resource> moved) {
        remain(line.drop(moved, List.of()), "its resources belong to another group now");
    }

    /** These have stopped, and those have not. */
    void stopped(List<Resource> stopped, List<Resource> stuck) {
        remain(line.drop(stopped, stuck), "its line in haresources has nothing of what ran");
    }

    /** That resource runs here, and belongs to this line now. */
    void receive(Resource resource, GroupChange from) {
        boolean alone = !standing.mayRun();
        scripts.states().assumeActive(resource);
        line.receive(resource, from.line.here().order(), alone);
        boolean started = from.standing.complete() && !from.line.unstarted(resource);
        standing.complete(started && (standing.complete() || alone));
        if (alone) {
            standing.enter(GroupState.RUNNING, "its resources ran here as part of another group");
        }
        remain(true, "");
    }

    private void remain(boolean something, String because) {
        if (something) {
            outbox.add(new Action.GroupHeld(line.here()));
        } else {
            standing.enter(GroupState.STOPPED, because);
        }
        scripts.keep(line.here().resources());
        alignMonitors();
    }
}
