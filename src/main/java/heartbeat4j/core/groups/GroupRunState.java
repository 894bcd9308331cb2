package heartbeat4j.core.groups;

import heartbeat4j.core.Moment;
import heartbeat4j.core.Notice;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.status.Status.GroupState;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.StateChange;

/** The state of one group on this node, the reason for it, and the time of the next retry. */
final class GroupRunState {
    static final String OWNED = "this node is its owner";
    static final String RELEASED = "this node is releasing it";
    static final String STOPPED = "all its resources have stopped";

    private final GroupLine line;
    private final Outbox outbox;
    private GroupState state = GroupState.UNKNOWN;
    private String reason = "it has not been probed yet";
    private Moment enteredAt = Moment.LONG_AGO;
    private boolean knownToRun;
    private boolean complete;
    private Moment retryAt = Moment.NEVER;

    GroupRunState(GroupLine line, Outbox outbox) {
        this.line = line;
        this.outbox = outbox;
    }

    GroupState state() {
        return state;
    }

    Moment enteredAt() {
        return enteredAt;
    }

    boolean is(GroupState expected) {
        return state == expected;
    }

    String reason() {
        return reason;
    }

    void setReason(String text) {
        reason = text;
    }

    /** Whether a resource of the group may be running here. */
    boolean mayBeRunning() {
        return state.mayBeRunning();
    }

    /** Whether resources were started and not all of them have been stopped. */
    boolean isKnownToRun() {
        return knownToRun;
    }

    void markKnownToRun() {
        knownToRun = true;
    }

    /** Logs a start or stop. The cause of a change of owner is the ownership protocol's to log. */
    void logTransition(String prefix, String cause) {
        boolean ownerChange = cause.equals(OWNED) || cause.equals(RELEASED);
        outbox.logDecision(
                Notice.Level.INFO,
                prefix + line.current().toHaresourcesLine(),
                ownerChange ? "" : cause);
    }

    /** Logs the restart of a resource whose monitor has failed. */
    void logRestart(Resource failedResource, String cause) {
        GroupName group = line.current().name();
        outbox.logDecision(
                Notice.Level.WARN,
                "Restarting %s in group %s".formatted(failedResource, group),
                cause);
        outbox.recordStateChange(new StateChange.MonitorFailed(group, failedResource, cause));
    }

    void transitionTo(GroupState next, String newReason) {
        state = next;
        enteredAt = outbox.now();
        reason = newReason;
        switch (next) {
            case RUNNING, BLOCKED -> knownToRun = true;
            case STOPPED, FAILED -> {
                knownToRun = false;
                outbox.add(new Action.GroupReleased(line.current().name()));
                line.replaceImmediately(line.wanted());
            }
            case UNKNOWN, STARTING, STOPPING -> {}
        }
        if (next != GroupState.FAILED && next != GroupState.BLOCKED) {
            retryAt = Moment.NEVER;
        }
    }

    /** Sets the state from the first probe after daemon startup. */
    void applyInitialProbe(boolean leftRunning, boolean running) {
        if (leftRunning) {
            transitionTo(GroupState.RUNNING, "it was running when the previous daemon exited");
        } else if (running) {
            transitionTo(
                    GroupState.RUNNING, "its first resource was running when the daemon started");
        } else {
            transitionTo(GroupState.STOPPED, "it was not running when the daemon started");
        }
    }

    /** Whether all resources were started or found running. */
    boolean areAllResourcesStarted() {
        return complete;
    }

    void setAllResourcesStarted(boolean allStarted) {
        complete = allStarted;
    }

    void scheduleRetry(Moment from) {
        retryAt = from;
    }

    /** Makes a failed operation due immediately. */
    void makeRetryDue() {
        retryAt = Moment.NEVER;
    }

    boolean isRetryDue(Moment now) {
        return retryAt.equals(Moment.NEVER) || now.hasReached(retryAt);
    }

    Moment retryAt() {
        return retryAt;
    }
}
