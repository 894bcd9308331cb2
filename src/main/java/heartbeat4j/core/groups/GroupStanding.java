package heartbeat4j.core.groups;

import heartbeat4j.core.Moment;
import heartbeat4j.core.status.Status.GroupState;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;

/** What the scripts of one group have achieved here, why it is so, and when to try again. */
final class GroupStanding {
    private final GroupLine line;
    private final Outbox outbox;
    private GroupState state = GroupState.UNKNOWN;
    private String reason = "its scripts have not been asked yet";
    private boolean knownToRun;
    private boolean complete;
    private Moment retryAt = Moment.NEVER;

    GroupStanding(GroupLine line, Outbox outbox) {
        this.line = line;
        this.outbox = outbox;
    }

    GroupState state() {
        return state;
    }

    boolean is(GroupState one) {
        return state == one;
    }

    String reason() {
        return reason;
    }

    void because(String words) {
        reason = words;
    }

    /** Something of the group may be running here. */
    boolean mayRun() {
        return state.mayRun();
    }

    /** Something was started, and not all of that has been stopped. */
    boolean knownToRun() {
        return knownToRun;
    }

    void started() {
        knownToRun = true;
    }

    void enter(GroupState next, String because) {
        state = next;
        reason = because;
        switch (next) {
            case RUNNING, BLOCKED -> knownToRun = true;
            case STOPPED, FAILED -> {
                knownToRun = false;
                outbox.add(new Action.GroupReleased(line.here().name()));
                line.want(line.wanted(), true);
            }
            case UNKNOWN, STARTING, STOPPING -> {}
        }
        if (next != GroupState.FAILED && next != GroupState.BLOCKED) {
            retryAt = Moment.NEVER;
        }
    }

    /** The first answer after the start of the daemon. */
    void probed(boolean leftRunning, boolean running) {
        if (leftRunning) {
            enter(GroupState.RUNNING, "it was running when the daemon last ended");
        } else if (running) {
            enter(GroupState.RUNNING, "its first resource was running when the daemon started");
        } else {
            enter(GroupState.STOPPED, "it was not running when the daemon started");
        }
    }

    /** All of it has been started, or was found running. */
    boolean complete() {
        return complete;
    }

    void complete(boolean all) {
        complete = all;
    }

    void retry(Moment from) {
        retryAt = from;
    }

    /** What failed is due at once. */
    void retryNow() {
        retryAt = Moment.NEVER;
    }

    boolean dueAgain(Moment now) {
        return retryAt.equals(Moment.NEVER) || now.reached(retryAt);
    }

    Moment retryAt() {
        return retryAt;
    }
}
