package heartbeat4j.protocol.model.resource;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.ScriptText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How a script run ended. In its two single lines, the runner {@linkplain ScriptText marks} the
 * text that the script has printed.
 *
 * @param exitCode 0 to 255; when it timed out, it only tells the kinds of timeout apart
 * @param timedOut it was killed, with its process group, at its time limit
 * @param output the last part of its standard output, for status; bounded by the runner
 * @param errorLine the last line of its standard error or why it could not be run; may be empty
 * @param outputLine the last line of its standard output, for messages; may be empty
 * @param errorOutput the printable lines that explain a failure; bounded by the runner
 * @param raisedLimit the time limit, if the script was given more than the call had asked for
 * @param cause why the request of a URL check has failed, which no exit code can tell
 */
public record ScriptResult(
    int exitCode,
    boolean timedOut,
    String output,
    String errorLine,
    String outputLine,
    List<String> errorOutput,
    Optional<Duration> raisedLimit,
    Optional<FailureCause> cause) {
  /** As in LSB. A start of a replicated database ends with it if the record forbids that start. */
  public static final int NOT_RUNNING = 3;

  /** The shell's exit code for a command that could not be executed. */
  public static final int NOT_EXECUTED = 126;

  /** The shell's exit code for a command that does not exist. */
  public static final int NOT_FOUND = 127;

  /** The number of EBUSY; a script that was killed at its timeout has another code. */
  private static final int DEVICE_IN_USE = 16;

  public ScriptResult {
    check(exitCode >= 0 && exitCode <= 255, "exit code %d", exitCode);
    errorOutput = List.copyOf(errorOutput);
  }

  public ScriptResult(
      int exitCode,
      boolean timedOut,
      String output,
      String errorLine,
      String outputLine,
      List<String> errorOutput) {
    this(
        exitCode,
        timedOut,
        output,
        errorLine,
        outputLine,
        errorOutput,
        Optional.empty(),
        Optional.empty());
  }

  /** A result whose texts come from the daemon itself. */
  public ScriptResult(int exitCode, boolean timedOut, String output, String errorLine) {
    this(exitCode, timedOut, output, errorLine, ScriptText.lastLine(output), List.of());
  }

  /**
   * The host has refused the script a thread, process or file until the retries ended. Like any
   * timeout, this proves nothing: a start may have taken effect, and a stop may not have.
   */
  public static ScriptResult notRun(String reason) {
    return new ScriptResult(NOT_EXECUTED, true, "", reason);
  }

  /**
   * The kernel has not released the device of a file system that is not mounted. As after any
   * timeout, the resource may be active, whether or not the cluster has started it.
   */
  public static ScriptResult deviceInUse(String holder) {
    return new ScriptResult(DEVICE_IN_USE, true, "", holder);
  }

  public ScriptResult withRaisedLimit(Duration limit) {
    return new ScriptResult(
        exitCode, timedOut, output, errorLine, outputLine, errorOutput, Optional.of(limit), cause);
  }

  public ScriptResult withCause(FailureCause failure) {
    return new ScriptResult(
        exitCode,
        timedOut,
        output,
        errorLine,
        outputLine,
        errorOutput,
        raisedLimit,
        Optional.of(failure));
  }

  boolean foundDeviceInUse() {
    return timedOut && exitCode == DEVICE_IN_USE;
  }

  public boolean wasNotRun() {
    return timedOut && exitCode == NOT_EXECUTED;
  }

  public boolean succeeded() {
    return !timedOut && exitCode == 0;
  }

  /** In LSB and OCF: invalid arguments, not installed, not configured; or no script at all. */
  public boolean isSetupError() {
    return switch (exitCode) {
      case 2, 5, 6, NOT_EXECUTED, NOT_FOUND -> !timedOut;
      default -> false;
    };
  }

  /** The error output as log messages; the run is named like "start of web". */
  public List<Notice> errorNotices(String run) {
    return errorOutput.stream()
        .map(line -> new Notice(Notice.Level.WARN, "Output from " + run + ": " + line, ""))
        .toList();
  }

  /** A clause such as "the start of db failed with exit code 1 (disk full)". */
  public String describeFailure(Verb verb, Resource resource) {
    String timeout = describeTimeout("timed out");
    String outcome = timedOut ? timeout : "failed with exit code " + exitCode;
    String clause = "the %s of %s %s".formatted(verb.word(), resource, outcome);
    return errorLine.isEmpty() ? clause : clause + " (" + errorLine + ")";
  }

  /** Describes the failure in the wording of Heartbeat's log. */
  public String describeForLog(Verb verb) {
    String timeout = " " + describeTimeout("timed out and was killed");
    String outcome = timedOut ? verb.word() + timeout : "Return code " + exitCode;
    return errorLine.isEmpty() ? outcome : outcome + " (" + errorLine + ")";
  }

  private String describeTimeout(String ofScript) {
    return switch (exitCode) {
      case NOT_EXECUTED -> "was not run";
      case DEVICE_IN_USE -> "found the device in use";
      default -> ofScript;
    };
  }
}
