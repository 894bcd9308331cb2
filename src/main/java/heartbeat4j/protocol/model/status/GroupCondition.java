package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.NodeName;

/** What one node contributes to the availability of a group. */
public enum GroupCondition {
  /** Every enabled resource of the haresources line has started, and no monitor disagrees. */
  RUNNING("runs on %s"),
  /**
   * No start or status call has shown that all of it runs, or its monitor has failed or has yet to
   * confirm the start.
   */
  UNCONFIRMED("is not confirmed to work on %s"),
  /** Some of its resources are not started. */
  PARTIAL("is only partly started on %s"),
  /** Some of its resources have failed, and the others keep running. */
  PARTLY_FAILED("has a failed resource on %s"),
  STARTING("is starting on %s"),
  STOPPING("is stopping on %s"),
  /** It starts or stops, and a resource is still within the {@code grace} of its monitor. */
  IN_GRACE("is in its grace period on %s"),
  BLOCKED("could not be stopped on %s"),
  /** A resource runs although the cluster has not started it there. */
  STRAY("has a resource that runs on %s, where the cluster has not started it"),
  /** It is stopped, and the node could take it over. */
  READY("is stopped on %s"),
  /** It is stopped after a failed start or monitor. */
  FAILED("failed when it last ran or started on %s"),
  UNHEALTHY("depends on a health check that fails on %s"),
  /** The node lacks a script or a capability that the start needs. */
  UNPREPARED("needs something that is missing on %s"),
  STANDBY("may not run on %s, which is in standby"),
  /** The node is joining or leaving, or lacks its watchdog or its tie-breakers. */
  INELIGIBLE("may not start on %s at present");

  private final String predicate;

  GroupCondition(String predicate) {
    this.predicate = predicate;
  }

  /** Whether a resource of the group may be running on the node. */
  public boolean isActive() {
    return switch (this) {
      case RUNNING,
          UNCONFIRMED,
          PARTIAL,
          PARTLY_FAILED,
          STARTING,
          STOPPING,
          IN_GRACE,
          BLOCKED,
          STRAY ->
          true;
      case READY, FAILED, UNHEALTHY, UNPREPARED, STANDBY, INELIGIBLE -> false;
    };
  }

  /** Whether a failed resource can be the reason for this condition. */
  public boolean mayHaveFailure() {
    return this == FAILED || (isActive() && this != RUNNING);
  }

  /** Continues a sentence whose subject is the group. */
  public String describe(NodeName node) {
    return predicate.formatted(node);
  }
}
