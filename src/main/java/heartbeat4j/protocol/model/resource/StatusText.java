package heartbeat4j.protocol.model.resource;

import java.util.List;
import java.util.regex.Pattern;

/** Interprets the output of a script's {@code status} call. */
public final class StatusText {
  private static final Pattern NOT_RUNNING =
      Pattern.compile("[Nn][Oo][Tt] .*[Rr]unning", Pattern.DOTALL);
  private static final Pattern RUNNING = Pattern.compile("[Rr]unning|OK");

  /**
   * LSB: dead with a pid file, dead with a lock file, not running. OCF: not running. Any other
   * non-zero code leaves the state unknown.
   */
  private static final List<Integer> STOPPED_CODES = List.of(1, 2, 3, 7);

  private static final Pattern STOPPED = Pattern.compile("\\b[Ss]topped\\b");

  /** Other ways to report "stopped"; they must be the whole output. */
  private static final Pattern DOWN =
      Pattern.compile(
          "(?i)(\\S+ is |\\S+: )?(stopped|down|dead|inactive|unmounted|not mounted)\\.?");

  /** The script systemd-resource prints this for an active unit. */
  public static final String CONFIRMED_BY_SYSTEMD = "active according to systemd";

  /** The script systemd-resource prints this while an operator or a package restarts a unit. */
  public static final String RESTARTED_BY_OTHERS = "being restarted or updated outside the cluster";

  /**
   * The lines in which {@code systemctl status} quotes the service itself: its status message, and
   * journal entries with their indented continuations.
   */
  private static final Pattern QUOTED_BY_SYSTEMCTL =
      Pattern.compile(
          "(?m)^(?: +Status: \".*"
              + "|[A-Z][a-z]{2} \\d\\d \\d\\d:\\d\\d:\\d\\d \\S+ \\S+:.*(?:\\n {16}.*)*+)\\n?");

  private static final Pattern SYSTEMD_STATE =
      Pattern.compile("(?m)^ +Active: (\\w+ \\([^)\\n]+\\))");

  private StatusText() {}

  /**
   * The part of the output whose last line gives the state. That of {@code systemctl status} ends
   * with statistics and the journal instead.
   */
  public static String statePart(String output) {
    String own = withoutJournal(output);
    return SYSTEMD_STATE
        .matcher(own)
        .results()
        .findFirst()
        .map(it -> it.group(1) + " according to systemd")
        .orElse(own);
  }

  /** Removes what a script has only passed on from the journal, which describes the past. */
  static String withoutJournal(String output) {
    return QUOTED_BY_SYSTEMCTL.matcher(output).replaceAll("");
  }

  /** Whether the service is known to be unavailable for a while without having failed. */
  public static boolean reportsRestartByOthers(ScriptResult result) {
    return result.output().contains(RESTARTED_BY_OTHERS);
  }

  /**
   * Whether the script explicitly reports a running resource, so that no start is needed. An exit
   * code for "stopped" overrides the output, which may quote an old log; otherwise the output
   * decides, as in Heartbeat 3.
   */
  public static boolean reportsRunning(ScriptResult result) {
    return (result.timedOut() || !STOPPED_CODES.contains(result.exitCode()))
        && reportsRunning(withoutJournal(result.output()));
  }

  private static boolean reportsRunning(String output) {
    return !NOT_RUNNING.matcher(output).find() && RUNNING.matcher(output).find();
  }

  /**
   * Whether a started service is still running. The exit code decides, as in LSB, and empty output
   * is fine; but scripts written for Heartbeat may print "stopped" and exit with 0.
   */
  static boolean indicatesStillRunning(ScriptResult result) {
    return result.succeeded() && !reportsStopped(result.output());
  }

  static boolean reportsStopped(String wholeOutput) {
    String output = withoutJournal(wholeOutput);
    return output.lines().noneMatch(StatusText::reportsRunning)
        && (output.lines().anyMatch(StatusText::lineReportsStopped)
            || DOWN.matcher(output.strip()).matches());
  }

  private static boolean lineReportsStopped(String line) {
    return NOT_RUNNING.matcher(line).find() || STOPPED.matcher(line).find();
  }
}
