package heartbeat4j.linux.log;

import heartbeat4j.protocol.model.Notice.Level;
import java.util.List;
import java.util.Optional;

/** Gives all lines to syslog, with the severities that Heartbeat uses. */
final class SyslogSink implements Sink {
  private final Syslog syslog;
  private final LogIdentity identity;
  private long lost;

  SyslogSink(Syslog syslog, LogIdentity identity) {
    this.syslog = syslog;
    this.identity = identity;
  }

  @Override
  public String name() {
    return "The system log";
  }

  @Override
  public Optional<LogLine> write(List<LogLine> lines) {
    for (LogLine line : lines) {
      try {
        syslog.log(severity(line.level()), line.formatForSyslog(identity));
      } catch (RuntimeException _) {
        // A syslog failure must not end the writer thread.
        lost++;
      }
    }
    return Optional.empty();
  }

  private static int severity(Level level) {
    return switch (level) {
      case CRIT -> 2;
      case ERROR -> 3;
      case WARN -> 4;
      case INFO -> 6;
      case DEBUG -> 7;
    };
  }

  @Override
  public long lostLines() {
    return lost;
  }

  @Override
  public void close() {}
}
