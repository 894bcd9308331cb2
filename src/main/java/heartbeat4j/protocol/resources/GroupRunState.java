package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.StateChange;
import java.util.List;

/** The target and actual state of one group on this node, and the time of the next retry. */
final class GroupRunState {
  static final String OWNED = "this node is its owner";
  static final String RELEASED = "this node is releasing it";
  static final String STOPPED = "all its resources have stopped";

  /** What is known about the members of a group that may be running. */
  private enum Members {
    /** A start has yet to check all of them. */
    UNCHECKED,
    /** All were started or found running, and none has been lost since. */
    STARTED,
    /** One has gone, and has yet to be started again. */
    LOST
  }

  private final GroupLine line;
  private final Outbox outbox;
  private GroupState state = GroupState.UNKNOWN;
  private String reason = "it has not been probed yet";
  private Moment enteredAt = Moment.LONG_AGO;
  private Moment retryAt = Moment.NEVER;
  private TargetState target = TargetState.UNDECIDED;
  private Members members = Members.UNCHECKED;

  private boolean leftRunning;

  /** Set when a probe finds resources that the cluster did not start; cleared by their stop. */
  private boolean foundRunning;

  GroupRunState(GroupLine line, boolean leftRunning, Outbox outbox) {
    this.leftRunning = leftRunning;
    this.line = line;
    this.outbox = outbox;
  }

  TargetState target() {
    return target;
  }

  void setTarget(TargetState next) {
    target = next;
  }

  /** Whether the group has not been given up; its start may still be held back. */
  boolean isWanted() {
    return target != TargetState.UNWANTED;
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

  /** As {@link #mayBeRunning}; before the first probe, the previous daemon's marker decides. */
  boolean mayHoldResources() {
    return mayBeRunning() || (leftRunning && is(GroupState.UNKNOWN));
  }

  /** Whether the previous daemon left the group running, and no start has checked it since. */
  boolean isLeftRunning() {
    return leftRunning;
  }

  boolean wasFoundRunning() {
    return foundRunning;
  }

  void setFoundRunning(boolean found) {
    foundRunning = found;
  }

  /** Logs a start or stop. A change of owner has no cause here; the ownership protocol logs it. */
  void logTransition(String prefix, String plainPrefix, String cause) {
    outbox.logDecision(
        Notice.Level.INFO,
        prefix + line.current().toHaresourcesLine(),
        cause,
        plainPrefix + line.current().name());
  }

  /** Logs the restart of a resource whose monitor has failed. */
  void logRestart(Resource failedResource, String cause) {
    GroupName group = line.current().name();
    outbox.logDecision(
        Notice.Level.WARN, "Restarting %s in group %s".formatted(failedResource, group), cause);
    outbox.recordStateChange(new StateChange.MonitorFailed(group, failedResource, cause));
  }

  void transitionTo(GroupState next, String newReason) {
    check(
        mayEnter(next), "group %s is %s, and cannot become %s", line.current().name(), state, next);
    state = next;
    enteredAt = outbox.now();
    reason = newReason;
    retryAt = Moment.NEVER;
    switch (next) {
      case STARTING -> {
        leftRunning = false;
        members = Members.UNCHECKED;
      }
      case STOPPED, FAILED -> {
        members = Members.UNCHECKED;
        line.markReleased();
      }
      case UNKNOWN, RUNNING, STOPPING, BLOCKED -> {}
    }
  }

  /** In particular, a group whose stop has failed is released only by another stop. */
  private boolean mayEnter(GroupState next) {
    return switch (next) {
      case UNKNOWN -> false;
      case STARTING ->
          !is(GroupState.UNKNOWN) && !is(GroupState.STARTING) && !is(GroupState.STOPPING);
      case RUNNING, STOPPED -> !is(GroupState.BLOCKED);
      case STOPPING -> !is(GroupState.STOPPING);
      case FAILED, BLOCKED -> is(GroupState.STOPPING);
    };
  }

  /** Removes members that have stopped or moved; a group without any is stopped. */
  void removeResources(List<Resource> gone, List<Resource> stuck, String reasonIfEmpty) {
    if (!line.removeResources(gone, stuck)) {
      transitionTo(GroupState.STOPPED, reasonIfEmpty);
    }
  }

  /** Sets the state from the first probe after daemon startup. */
  void applyInitialProbe(boolean running) {
    if (leftRunning) {
      transitionTo(GroupState.RUNNING, "it was running when the previous daemon exited");
    } else if (running) {
      transitionTo(GroupState.RUNNING, "its first resource was running when the daemon started");
    } else {
      transitionTo(GroupState.STOPPED, "it was not running when the daemon started");
    }
  }

  /** Whether all resources were started or found running, and none has been lost since. */
  boolean areAllResourcesStarted() {
    return members == Members.STARTED;
  }

  /** Has no effect after a loss, which only a check of the whole line clears. */
  void setAllResourcesStarted(boolean allStarted) {
    if (!hasLostResource()) {
      members = allStarted ? Members.STARTED : Members.UNCHECKED;
    }
  }

  boolean hasLostResource() {
    return members == Members.LOST;
  }

  void setResourceLost(boolean lost) {
    members = lost ? Members.LOST : Members.UNCHECKED;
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
