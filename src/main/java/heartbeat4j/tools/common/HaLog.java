package heartbeat4j.tools.common;

import heartbeat4j.daemon.config.HostName;
import java.io.PrintStream;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * Writes Heartbeat's log lines on standard error, as its tools do: {@code Nov 23 05:33:30 alice
 * cl_status: [9312]: ERROR: text}.
 */
public record HaLog(String program, long pid, Supplier<String> dateSupplier, PrintStream err) {
  private static final String[] MONTHS = {
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"
  };

  /** Logs with this process's pid and the current time. */
  public HaLog(String program, PrintStream err) {
    this(program, ProcessHandle.current().pid(), HaLog::currentTimestamp, err);
  }

  public void error(String text) {
    printLine("ERROR", text);
  }

  public void info(String text) {
    printLine("info", text);
  }

  private void printLine(String level, String text) {
    err.println(
        dateSupplier.get()
            + " "
            + HostName.read()
            + " "
            + program
            + ": ["
            + pid
            + "]: "
            + level
            + ": "
            + text);
  }

  /** The current time in syslog format, in English regardless of the locale. */
  public static String currentTimestamp() {
    LocalDateTime now = LocalDateTime.now(ZoneId.systemDefault());
    return String.format(
        Locale.ROOT,
        "%s %02d %02d:%02d:%02d",
        MONTHS[now.getMonthValue() - 1],
        now.getDayOfMonth(),
        now.getHour(),
        now.getMinute(),
        now.getSecond());
  }
}
