package heartbeat4j.protocol.model.resource;

/**
 * Why a resource has failed. It has no free text, so it may be sent in a heartbeat and served
 * without authentication.
 *
 * @param code the exit code or the HTTP status; 0 if the kind has none
 */
public record FailureCause(Kind kind, int code) {
  /** What has shown the failure. The names appear in the status JSON. */
  public enum Operation {
    MONITOR,
    START,
    STOP,
    STRAY_CHECK,
    /** The check of a resource without a monitor. */
    WATCH
  }

  /** Heartbeats carry these names: add, but never rename. */
  public enum Kind {
    NOT_RUNNING(Operation.MONITOR, "not running"),
    STATUS_EXIT(Operation.MONITOR, "status failed with exit code"),
    STATUS_TIMEOUT(Operation.MONITOR, "status timed out"),
    HTTP(Operation.MONITOR, "HTTP"),
    REFUSED(Operation.MONITOR, "connection refused"),
    CLOSED(Operation.MONITOR, "connection closed"),
    NO_ROUTE(Operation.MONITOR, "no route to its URL"),
    TLS(Operation.MONITOR, "TLS error"),
    CHECK_EXIT(Operation.MONITOR, "check failed with exit code"),
    CHECK_TIMEOUT(Operation.MONITOR, "check timed out"),
    CHECK_FAILED(Operation.MONITOR, "check failed"),
    START_EXIT(Operation.START, "start failed with exit code"),
    START_TIMEOUT(Operation.START, "start timed out"),
    START_NOT_RUN(Operation.START, "start could not be run"),
    START_BUSY(Operation.START, "start found the device in use"),
    STOP_EXIT(Operation.STOP, "stop failed with exit code"),
    STOP_TIMEOUT(Operation.STOP, "stop timed out"),
    STOP_NOT_RUN(Operation.STOP, "stop could not be run"),
    STOP_BUSY(Operation.STOP, "stop found the device in use"),
    STRAY(Operation.STRAY_CHECK, "stray copy"),
    WATCH_NOT_RUNNING(Operation.WATCH, "not running"),
    WATCH_EXIT(Operation.WATCH, "status failed with exit code");

    private final Operation operation;
    private final String phrase;

    Kind(Operation operation, String phrase) {
      this.operation = operation;
      this.phrase = phrase;
    }
  }

  public FailureCause(Kind kind) {
    this(kind, 0);
  }

  public static FailureCause ofStart(ScriptResult result) {
    if (!result.timedOut()) {
      return new FailureCause(Kind.START_EXIT, result.exitCode());
    }
    if (result.wasNotRun()) {
      return new FailureCause(Kind.START_NOT_RUN);
    }
    return new FailureCause(result.foundDeviceInUse() ? Kind.START_BUSY : Kind.START_TIMEOUT);
  }

  public static FailureCause ofStop(ScriptResult result) {
    if (!result.timedOut()) {
      return new FailureCause(Kind.STOP_EXIT, result.exitCode());
    }
    if (result.wasNotRun()) {
      return new FailureCause(Kind.STOP_NOT_RUN);
    }
    return new FailureCause(result.foundDeviceInUse() ? Kind.STOP_BUSY : Kind.STOP_TIMEOUT);
  }

  public static FailureCause ofStatus(ResourceStatus status, ScriptResult result) {
    if (status == ResourceStatus.STOPPED) {
      return new FailureCause(Kind.NOT_RUNNING);
    }
    return result.timedOut()
        ? new FailureCause(Kind.STATUS_TIMEOUT)
        : new FailureCause(Kind.STATUS_EXIT, result.exitCode());
  }

  public static FailureCause ofWatch(ResourceStatus status, ScriptResult result) {
    return status == ResourceStatus.STOPPED
        ? new FailureCause(Kind.WATCH_NOT_RUNNING)
        : new FailureCause(Kind.WATCH_EXIT, result.exitCode());
  }

  public static FailureCause ofApplicationCheck(ScriptResult result) {
    return result
        .cause()
        .orElse(
            result.timedOut()
                ? new FailureCause(Kind.CHECK_TIMEOUT)
                : new FailureCause(Kind.CHECK_EXIT, result.exitCode()));
  }

  public Operation operation() {
    return kind.operation;
  }

  /** A phrase such as "HTTP 404". */
  public String describe() {
    return code == 0 ? kind.phrase : kind.phrase + " " + code;
  }
}
