package heartbeat4j.daemon;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.config.HostName;
import heartbeat4j.daemon.runtime.DaemonOptions;
import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.JournalStream;
import heartbeat4j.linux.NativeSyslog;
import heartbeat4j.linux.SyslogFacility;
import heartbeat4j.linux.log.Journal;
import heartbeat4j.linux.log.JournalSettings;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.log.LogIdentity;
import heartbeat4j.linux.log.Syslog;
import heartbeat4j.protocol.model.Notice;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.InstantSource;
import java.util.Optional;

/** Creates the daemon's log as ha.cf configures it. */
public final class LogSetup {
  private static final String DAEMON = "heartbeat";
  private static final String OBSERVER = "heartbeat-observe";

  private LogSetup() {}

  /** Logs to standard error only, until ha.cf has been read. */
  static Journal openStartupJournal(DaemonOptions options) {
    return new Journal(
        new JournalSettings(
            identity(DAEMON),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            true,
            options.debug()),
        InstantSource.system());
  }

  /** Standard error is written too, unless the systemd journal would get each line twice. */
  static Journal openConfiguredJournal(DaemonOptions options, Configuration configuration) {
    Configuration.Logging logging = configuration.logging();
    Optional<Syslog> syslog = openSyslog(logging, DAEMON);
    return new Journal(
        new JournalSettings(
            identity(DAEMON),
            logging.logfile().map(ByteText::toPath),
            logging.debugfile().map(ByteText::toPath),
            syslog,
            syslog.isEmpty() || !JournalStream.duplicatesSyslog(),
            Math.max(logging.debug(), options.debug())),
        InstantSource.system());
  }

  /**
   * The observer logs under its own name and to its own file, so that its lines cannot be mistaken
   * for those of the daemon.
   */
  public static Journal openObserverJournal(DaemonOptions options, Configuration configuration) {
    Configuration.Logging logging = configuration.logging();
    LogIdentity identity = identity(OBSERVER);
    return new Journal(
        new JournalSettings(
            identity,
            logging.logfile().map(file -> ByteText.toPath(file + "-observe")),
            Optional.empty(),
            openSyslog(logging, OBSERVER),
            true,
            Math.max(logging.debug(), options.debug())),
        InstantSource.system());
  }

  /** Uses the facility of ha.cf, or {@code daemon} without any log directive, as logd does. */
  private static Optional<Syslog> openSyslog(Configuration.Logging logging, String program) {
    boolean unconfigured =
        logging.facility().isEmpty()
            && logging.logfile().isEmpty()
            && logging.debugfile().isEmpty();
    String facility = unconfigured ? "daemon" : logging.facility().orElse("none");
    return SyslogFacility.code(facility)
        .map(number -> NativeSyslog.open(program, number))
        .map(log -> (severity, text) -> log.log(severityOf(severity), text));
  }

  private static NativeSyslog.Severity severityOf(int number) {
    return switch (number) {
      case 2 -> NativeSyslog.Severity.CRITICAL;
      case 3 -> NativeSyslog.Severity.ERROR;
      case 4 -> NativeSyslog.Severity.WARNING;
      case 7 -> NativeSyslog.Severity.DEBUG;
      default -> NativeSyslog.Severity.INFO;
    };
  }

  private static LogIdentity identity(String program) {
    return new LogIdentity(HostName.read(), program, ProcessHandle.current().pid());
  }

  static Notice notice(Notice.Level level, String line) {
    return new Notice(level, line, "");
  }

  /** Logs an internal error outside the event loop; the daemon continues. */
  static void logCrash(String thread, Throwable e) {
    Log.write(notice(Notice.Level.CRIT, "internal error in thread \"%s\"".formatted(thread)));
    logCrash(e);
  }

  static void logCrash(Throwable e) {
    StringWriter text = new StringWriter();
    e.printStackTrace(new PrintWriter(text));
    for (String line : text.toString().split("\n")) {
      Log.write(notice(Notice.Level.CRIT, line.stripTrailing().replace('\t', ' ')));
    }
  }
}
