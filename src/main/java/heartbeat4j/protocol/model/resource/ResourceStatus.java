package heartbeat4j.protocol.model.resource;

import java.util.regex.Pattern;

/** The result of a resource script's {@code status} call. */
public enum ResourceStatus {
  RUNNING,
  STOPPED,
  /** The resource does not work, and may still be active. */
  FAILED,
  /** The script could not determine the state, or could not be run. */
  UNKNOWN;

  /**
   * Wrappers of OCF agents pass on the agent's errors 1 to 3, which mean "stopped" in LSB. The
   * bundled wrappers and Heartbeat's (Filesystem, LVM, Raid1 and others) print this in that case.
   */
  private static final Pattern AGENT_ERROR =
      Pattern.compile(
          "ERROR: .*(Generic error|Illegal argument|Function unimplemented"
              + "|Program is not (installed|configured)|Unknown error: \\d+"
              + "|is not an executable file)"
              + "|ERROR: monitor of \\S+ failed with exit code \\d+");

  private static final String OCF_WRAPPER = "OCF";

  /** The shell reports death by signal N as 128 + N. */
  private static final int LAST_SIGNAL_CODE = 128 + 15;

  /** Interprets the exit code and output of a status call. */
  public static ResourceStatus of(Resource resource, ScriptResult result) {
    String lastLine = result.output().strip().lines().reduce("", (_, last) -> last);
    if (result.timedOut()) {
      // A hung status usually means a hung service, unless the script says otherwise.
      return result.wasNotRun() || lastLine.equals("unknown") ? UNKNOWN : FAILED;
    }
    if (result.succeeded()) {
      return lastLine.equals("unknown")
          ? UNKNOWN
          : StatusText.indicatesStillRunning(result) ? RUNNING : STOPPED;
    }
    boolean ocf = resource.script().equals(OCF_WRAPPER);
    if (AGENT_ERROR.matcher(lastLine).matches() || (ocf && lastLine.equals("failed"))) {
      return FAILED;
    }
    int code = result.exitCode();
    if (code >= ScriptResult.NOT_EXECUTED && code <= LAST_SIGNAL_CODE) {
      return UNKNOWN;
    }
    boolean saysStopped = StatusText.reportsStopped(result.output());
    return switch (code) {
      case 1, 2 -> ocf ? FAILED : STOPPED;
      case 3, 7 -> STOPPED;
      case 4 -> UNKNOWN;
      case 5, 6 -> saysStopped ? STOPPED : UNKNOWN;
      default -> saysStopped ? STOPPED : FAILED;
    };
  }

  /**
   * Interprets the result of a monitor's URL or command. It is never {@link #STOPPED}: a service
   * that does not answer may still hold its data.
   */
  public static ResourceStatus ofApplicationCheck(ScriptResult result) {
    if (result.succeeded()) {
      return RUNNING;
    }
    boolean notRun =
        result.exitCode() == ScriptResult.NOT_EXECUTED
            || result.exitCode() == ScriptResult.NOT_FOUND;
    return result.wasNotRun() || (notRun && !result.timedOut()) ? UNKNOWN : FAILED;
  }

  /** As shown to operators. */
  public String text() {
    return switch (this) {
      case RUNNING -> "status: running";
      case STOPPED -> "status: not running";
      case FAILED -> "status: failed";
      case UNKNOWN -> "status: unknown";
    };
  }
}
