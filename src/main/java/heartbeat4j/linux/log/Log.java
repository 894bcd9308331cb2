package heartbeat4j.linux.log;

import heartbeat4j.protocol.model.Notice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Logs notices through SLF4J, with a marker and key-value pairs for what its levels lack. */
public final class Log {
  /** Raises an error to Heartbeat's level CRIT. */
  static final Marker CRIT = MarkerFactory.getMarker("CRIT");

  /** The key of the reason, which follows the message on a line of its own. */
  static final String REASON = "why";

  /** The key by which repeats of a message with variable text are suppressed. */
  static final String KIND = "repeatKind";

  private static final Logger LOGGER = LoggerFactory.getLogger("heartbeat4j");

  private Log() {}

  /** Thread-safe, and never blocks. */
  public static void write(Notice notice) {
    eventBuilderFor(notice).addKeyValue(REASON, notice.reason()).log(notice.line());
  }

  /**
   * Logs a line whose text a remote sender can vary, without its reason. Only the first few lines
   * of each kind in a minute are written; the others are counted.
   */
  public static void write(Notice notice, String kind) {
    eventBuilderFor(notice).addKeyValue(KIND, kind).log(notice.line());
  }

  private static LoggingEventBuilder eventBuilderFor(Notice notice) {
    return switch (notice.level()) {
      case CRIT -> LOGGER.atError().addMarker(CRIT);
      case ERROR -> LOGGER.atError();
      case WARN -> LOGGER.atWarn();
      case INFO -> LOGGER.atInfo();
      case DEBUG -> LOGGER.atDebug();
    };
  }
}
