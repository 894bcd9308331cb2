package heartbeat4j.protocol.model.status;

/** The state of a group in the status document: a {@link Status.GroupState}, or a derived one. */
public enum GroupStatus {
  UNKNOWN,
  STOPPED,
  STARTING,
  RUNNING,
  STOPPING,
  FAILED,
  BLOCKED,
  /** The state of every group on an observer. */
  OBSERVED,
  /** Only in a {@link GroupSummary}: the owner runs some of the resources. */
  PARTIAL,
  /** Only in a {@link GroupSummary}: the cluster does not manage the group. */
  MAINTENANCE,
  /** Only in a {@link GroupSummary}: an operator has disabled the group. */
  DISABLED,
  /** Only in a {@link GroupSummary}: a service has failed a check, and has passed none since. */
  FAILING;

  public static GroupStatus of(Status.GroupState state) {
    return switch (state) {
      case UNKNOWN -> UNKNOWN;
      case STOPPED -> STOPPED;
      case STARTING -> STARTING;
      case RUNNING -> RUNNING;
      case STOPPING -> STOPPING;
      case FAILED -> FAILED;
      case BLOCKED -> BLOCKED;
    };
  }
}
