package heartbeat4j.core.groups;

import heartbeat4j.core.Moment;
import heartbeat4j.core.policy.Monitor;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.status.Status.GroupState;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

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
            runState.makeRetryDue();
        }
        if (mayHoldResources() || scripts.isBusy()) {
            line.setWanted(changed);
        } else {
            line.replaceImmediately(changed);
        }
        syncMonitorsWithLine();
    }

    /** Updates the monitors' indexes, which change when the group adopts its wanted line. */
    void syncMonitorsWithLine() {
        resourceMonitors.setRules(line.current().resources(), monitors);
    }

    /** Adopts the wanted line if that is due; returns whether a resource has to be started. */
    boolean beginAddingResources(Moment now) {
        List<Resource> before = line.current().resources();
        boolean needsStart =
                line.beginAddingResources(now, scripts.resourceStates().unknownNeverSeenRunning());
        if (!line.current().resources().equals(before)) {
            syncMonitorsWithLine();
            if (!line.current().resources().stream()
                    .filter(before::contains)
                    .toList()
                    .equals(before)) {
                // The next daemon must stop the resources in their new order too.
                outbox.add(new Action.GroupHeld(line.current()));
            }
        }
        return needsStart;
    }

    /** Whether the resources to the right of this member must stop before it does. */
    boolean isDependency(Resource member) {
        return line.isDependency(member);
    }

    /** Sets the member that the reload stops together with those to its right, if any. */
    void setDeparting(Optional<Resource> member) {
        line.setDeparting(member);
    }

    /** Whether a resource may be running here; before the first probe, the marker decides. */
    boolean mayHoldResources() {
        return runState.mayBeRunning() || (leftRunning && runState.is(GroupState.UNKNOWN));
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
    boolean isCompleteOrNotRunning() {
        return runState.areAllResourcesStarted() || !runState.is(GroupState.RUNNING);
    }

    /** Removes running resources that now belong to another group. */
    void removeMovedResources(List<Resource> moved) {
        removeResources(moved, List.of(), "its resources now belong to another group");
    }

    /** Records which resources have stopped and which have failed to. */
    void onPartialStopEnded(List<Resource> stopped, List<Resource> stuck) {
        removeResources(
                stopped, stuck, "none of its running resources remains in its haresources line");
    }

    /**
     * Adopts a running resource from another group.
     *
     * @param follows selects the members that belong to its right
     */
    void adoptFromOtherGroup(Resource resource, GroupChange from, Predicate<Resource> follows) {
        boolean onlyResource = !runState.mayBeRunning();
        scripts.resourceStates().assumeActive(resource);
        if (onlyResource) {
            line.adoptAsOnlyResource(resource, from.line.current().order());
        } else {
            line.adoptResource(resource, follows);
        }
        boolean started =
                from.runState.areAllResourcesStarted() && !from.line.isUnstarted(resource);
        runState.setAllResourcesStarted(
                started && (runState.areAllResourcesStarted() || onlyResource));
        if (onlyResource) {
            runState.transitionTo(
                    GroupState.RUNNING, "its resources were already running here in another group");
        }
        recordGroupHeld();
    }

    /** Adopts a resource of the line that an operator has started, so that a stop includes it. */
    void adoptManuallyStarted(Resource resource, List<Resource> configured) {
        scripts.resourceStates().assumeActive(resource);
        line.adoptResource(resource, GroupLine.toTheRightOf(resource, configured));
        runState.setAllResourcesStarted(false);
        recordGroupHeld();
    }

    private void removeResources(List<Resource> gone, List<Resource> stuck, String reasonIfEmpty) {
        if (line.removeResources(gone, stuck, scripts.resourceStates()::isPossiblyActive)) {
            recordGroupHeld();
        } else {
            runState.transitionTo(GroupState.STOPPED, reasonIfEmpty);
            syncScriptsAndMonitors();
        }
    }

    private void recordGroupHeld() {
        outbox.add(new Action.GroupHeld(line.current()));
        syncScriptsAndMonitors();
    }

    private void syncScriptsAndMonitors() {
        scripts.retainResources(line.current().resources());
        syncMonitorsWithLine();
    }
}
