package heartbeat4j.linux.log;

import heartbeat4j.protocol.model.Notice;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Marker;
import org.slf4j.event.DefaultLoggingEvent;
import org.slf4j.event.Level;
import org.slf4j.event.LoggingEvent;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LoggingEventAware;

/** An SLF4J logger that converts events to lines of the {@link Journal}; it never blocks. */
final class JournalLogger extends LegacyAbstractLogger implements LoggingEventAware {
  private static final long serialVersionUID = 1;

  /** Stack frames logged per exception; deeper ones are left out. */
  private static final int FRAMES_MAX = 20;

  /** Exceptions logged per chain of causes, which may be circular. */
  private static final int CAUSES_MAX = 10;

  private final transient Supplier<Optional<Journal>> journal;

  JournalLogger(String name, Supplier<Optional<Journal>> journal) {
    this.name = name;
    this.journal = journal;
  }

  @Override
  public void log(LoggingEvent event) {
    if (isEnabledForLevel(event.getLevel())) {
      journal.get().ifPresent(it -> write(it, event));
    }
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level, Marker marker, String pattern, Object[] arguments, Throwable thrown) {
    DefaultLoggingEvent event = new DefaultLoggingEvent(level, this);
    event.setMessage(pattern);
    event.setThrowable(thrown);
    if (arguments != null) {
      event.addArguments(arguments);
    }
    if (marker != null) {
      event.addMarker(marker);
    }
    log(event);
  }

  private static void write(Journal journal, LoggingEvent event) {
    Throwable thrown = event.getThrowable();
    String text =
        MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray())
            + (thrown == null ? "" : ": " + thrown);
    Notice notice =
        new Notice(toNoticeLevel(event), text, keyValueOf(event, Log.REASON).orElse(""));
    keyValueOf(event, Log.KIND)
        .ifPresentOrElse(kind -> journal.write(notice, kind), () -> journal.write(notice));
    for (int i = 0; thrown != null && i < CAUSES_MAX; i++) {
      writeStackTrace(journal, thrown);
      thrown = thrown.getCause();
    }
  }

  private static Notice.Level toNoticeLevel(LoggingEvent event) {
    return switch (event.getLevel()) {
      case ERROR ->
          orEmpty(event.getMarkers()).contains(Log.CRIT) ? Notice.Level.CRIT : Notice.Level.ERROR;
      case WARN -> Notice.Level.WARN;
      case INFO -> Notice.Level.INFO;
      case DEBUG, TRACE -> Notice.Level.DEBUG;
    };
  }

  private static Optional<String> keyValueOf(LoggingEvent event, String key) {
    return orEmpty(event.getKeyValuePairs()).stream()
        .filter(pair -> key.equals(pair.key))
        .map(pair -> String.valueOf(pair.value))
        .findFirst();
  }

  private static <T> List<T> orEmpty(List<T> list) {
    return Objects.requireNonNullElse(list, List.of());
  }

  private static void writeStackTrace(Journal journal, Throwable thrown) {
    StackTraceElement[] frames = thrown.getStackTrace();
    journal.write(new Notice(Notice.Level.DEBUG, "stack of " + thrown, ""));
    for (int i = 0; i < Math.min(frames.length, FRAMES_MAX); i++) {
      journal.write(new Notice(Notice.Level.DEBUG, "  at " + frames[i], ""));
    }
  }

  @Override
  public boolean isTraceEnabled() {
    return false;
  }

  @Override
  public boolean isDebugEnabled() {
    return journal.get().filter(it -> it.debugLevel() > 0).isPresent();
  }

  @Override
  public boolean isInfoEnabled() {
    return journal.get().isPresent();
  }

  @Override
  public boolean isWarnEnabled() {
    return isInfoEnabled();
  }

  @Override
  public boolean isErrorEnabled() {
    return isInfoEnabled();
  }

  /** Unused, because Heartbeat's format names no caller. */
  @Override
  protected String getFullyQualifiedCallerName() {
    return JournalLogger.class.getName();
  }
}
