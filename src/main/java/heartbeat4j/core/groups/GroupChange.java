package heartbeat4j.core.groups;

import heartbeat4j.core.Moment;
import heartbeat4j.core.policy.Monitor;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.status.Status.GroupState;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;

import java.util.List;

/** Applies a haresources change to one group, including resources that move between groups. */
final class GroupChange {
    private final boolean leftRunning;
    private final GroupLine line;
    private final GroupRunState runState;
    private final GroupScripts scripts;
    private final ResourceMonitors resourceMonitors;
    private final Outbox outbox;
    private List<Monitor> monitors = List.of();

    GroupChange(
            boolean leftRunning,
            GroupLine line,
            GroupRunState runState,
            GroupScripts scripts,
            ResourceMonitors resourceMonitors,
            Outbox outbox) {
        this.leftRunning = leftRunning;
        this.line = line;
        this.runState = runState;
        this.scripts = scripts;
        this.resourceMonitors = resourceMonitors;
        this.outbox = outbox;
    }

    /** Sets the new line. It applies at once to a stopped, idle group; otherwise when idle. */
    void setWantedLine(Group changed, List<Monitor> changedMonitors) {
        monitors = changedMonitors;
        if (!changed.equals(line.wanted())) {
            runState.retryNow();
        }
        if (mayHoldResources() || scripts.isBusy()) {
            line.setWanted(changed);
        } else {
            line.replace(changed);
        }
        alignMonitors();
    }

    /** Updates the monitors' indexes, which change when the group adopts its wanted line. */
    void alignMonitors() {
        resourceMonitors.setRules(line.current().resources(), monitors);
    }

    /** Adopts the wanted line if that is due; returns whether a resource has to be started. */
    boolean beginAddition(Moment now) {
        List<Resource> before = line.current().resources();
        boolean needsStart = line.beginAddition(now, scripts.states().unprovenResources());
        if (!line.current().resources().equals(before)) {
            alignMonitors();
        }
        return needsStart;
    }

    /** Whether a resource may be running here; before the first probe, the marker decides. */
    boolean mayHoldResources() {
        return runState.mayRun() || (leftRunning && runState.is(GroupState.UNKNOWN));
    }

    /** Whether no operation is in progress, so that a resource may move to another group. */
    boolean isIdle() {
        return switch (runState.state()) {
            case RUNNING, STOPPED, FAILED, BLOCKED -> !scripts.isBusy();
            case UNKNOWN -> !scripts.isBusy() && !leftRunning;
            case STARTING, STOPPING -> false;
        };
    }

    /** Whether the group is fully started, or is in a state other than running. */
    boolean isStateCertain() {
        return runState.isComplete() || !runState.is(GroupState.RUNNING);
    }

    /** Removes running resources that now belong to another group. */
    void removeMoved(List<Resource> moved) {
        drop(moved, List.of(), "its resources now belong to another group");
    }

    /** Records which resources have stopped and which have failed to. */
    void onPartStopped(List<Resource> stopped, List<Resource> stuck) {
        drop(stopped, stuck, "none of its running resources remains in its haresources line");
    }

    /** Adopts a running resource from another group. */
    void receive(Resource resource, GroupChange from) {
        boolean onlyResource = !runState.mayRun();
        scripts.states().assumeActive(resource);
        if (onlyResource) {
            line.receiveAsOnlyMember(resource, from.line.current().order());
        } else {
            line.receive(resource);
        }
        boolean started = from.runState.isComplete() && !from.line.isUnstarted(resource);
        runState.setComplete(started && (runState.isComplete() || onlyResource));
        if (onlyResource) {
            runState.enter(
                    GroupState.RUNNING, "its resources were already running here in another group");
        }
        recordHeld();
    }

    /** Adopts a resource of the line that an operator has started, so that a stop includes it. */
    void adopt(Resource resource) {
        scripts.states().assumeActive(resource);
        line.receive(resource);
        runState.setComplete(false);
        recordHeld();
    }

    private void drop(List<Resource> gone, List<Resource> stuck, String reasonIfEmpty) {
        if (line.drop(gone, stuck)) {
            recordHeld();
        } else {
            runState.enter(GroupState.STOPPED, reasonIfEmpty);
            alignWithLine();
        }
    }

    private void recordHeld() {
        outbox.add(new Action.GroupHeld(line.current()));
        alignWithLine();
    }

    private void alignWithLine() {
        scripts.retain(line.current().resources());
        alignMonitors();
    }
}
