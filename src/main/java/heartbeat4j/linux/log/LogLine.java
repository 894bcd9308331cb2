package heartbeat4j.linux.log;

import heartbeat4j.protocol.model.Notice.Level;
import heartbeat4j.protocol.model.Passwords;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.Utf8Text;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * One line of the log before it is written.
 *
 * @param kind repeats are suppressed among lines of the same kind and level
 */
record LogLine(Instant when, Level level, String text, String kind) {
  /** Longer texts, such as dumps of hostile packets, are cut off here. */
  static final int TEXT_CHARS_MAX = 4_096;

  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("MMM dd HH:mm:ss", Locale.ENGLISH);

  /** Escapes control characters, so that a peer's text cannot forge log lines. */
  static LogLine of(Instant when, Level level, String text) {
    String sanitized = sanitize(text);
    return new LogLine(when, level, sanitized, sanitized);
  }

  /** A line with variable text, whose repeats are recognised by a fixed kind. */
  static LogLine of(Instant when, Level level, String text, String kind) {
    return new LogLine(when, level, sanitize(text), kind);
  }

  private static String sanitize(String text) {
    String bounded =
        text.length() > TEXT_CHARS_MAX ? text.substring(0, TEXT_CHARS_MAX) + " [cut off]" : text;
    return escapeControls(Utf8Text.decode(Passwords.mask(ScriptText.concealArguments(bounded))));
  }

  private static String escapeControls(String text) {
    if (text.chars().noneMatch(LogLine::isControl)) {
      return text;
    }
    StringBuilder sanitized = new StringBuilder(text.length() + 16);
    text.chars().forEach(c -> appendEscaped(sanitized, (char) c));
    return sanitized.toString();
  }

  private static void appendEscaped(StringBuilder sanitized, char c) {
    if (c == '\n') {
      sanitized.append("\\n");
    } else if (isControl(c)) {
      sanitized.append('?');
    } else {
      sanitized.append(c);
    }
  }

  private static boolean isControl(int c) {
    return c != '\t' && Character.isISOControl(c);
  }

  /** As Heartbeat writes it to its files: {@code Nov 03 12:00:00 alice heartbeat: [7]: info: x}. */
  String formatForFile(LogIdentity identity) {
    return STAMP.format(when.atZone(ZoneId.systemDefault()))
        + " "
        + identity.host()
        + " "
        + identity.program()
        + ": "
        + formatForSyslog(identity);
  }

  /** As Heartbeat gives it to syslog, which puts time, host and program in front. */
  String formatForSyslog(LogIdentity identity) {
    return "[" + identity.pid() + "]: " + level.word() + ": " + text;
  }
}
