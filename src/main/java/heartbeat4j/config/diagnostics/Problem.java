package heartbeat4j.config.diagnostics;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * One error, warning or note about a configuration file; {@link Problems} masks its secrets.
 *
 * @param line counted from 1; 0 means the whole file
 * @param column counted from 1; 0 means the whole line
 * @param newSetting the setting that Heartbeat 3 would refuse, if that is the problem
 */
public record Problem(
    Code code,
    String file,
    int line,
    int column,
    Severity severity,
    String text,
    Optional<String> newSetting)
    implements Comparable<Problem> {
  private static final Comparator<Problem> ORDER =
      Comparator.comparing(Problem::file)
          .thenComparingInt(Problem::line)
          .thenComparingInt(Problem::column)
          .thenComparing(Problem::severity)
          .thenComparing(Problem::text);

  /** The class of a problem. Scripts match the names: add, but never rename. */
  public enum Code {
    CONFIGURATION_INVALID,
    CONFIGURATION_WARNING,
    CONFIGURATION_NOTE,
    CONFIGURATION_UNSAFE,
    FILE_UNREADABLE,
    STATE_UNWRITABLE;

    /** The code of a problem that has no more specific one. */
    static Code of(Severity severity) {
      return switch (severity) {
        case ERROR -> CONFIGURATION_INVALID;
        case WARNING -> CONFIGURATION_WARNING;
        case NOTE -> CONFIGURATION_NOTE;
      };
    }
  }

  public Problem {
    check(line >= 0 && column >= 0, "line %d, column %d", line, column);
    check(!text.isEmpty(), "problem without text");
  }

  public Problem(String file, int line, Severity severity, String text) {
    this(Code.of(severity), file, line, severity, text);
  }

  public Problem(Code code, String file, int line, Severity severity, String text) {
    this(code, file, line, 0, severity, text, Optional.empty());
  }

  public Problem withText(String other) {
    return new Problem(code, file, line, column, severity, other, newSetting);
  }

  /** The keys and values in the JSON of every command. */
  public Map<String, Object> jsonValues() {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("code", code.name().toLowerCase(Locale.ROOT));
    values.put("file", file);
    values.put("line", line);
    values.put("severity", severity.word());
    values.put("text", text);
    return values;
  }

  @Override
  public int compareTo(Problem other) {
    return ORDER.compare(this, other);
  }

  /**
   * Formats the problem in compiler style: {@code ha.cf:12: text}, with any column after the line.
   */
  @Override
  public String toString() {
    String where = line == 0 ? file : file + ":" + line + (column == 0 ? "" : ":" + column);
    String what = severity == Severity.ERROR ? "" : severity.word() + ": ";
    return where + ": " + what + text;
  }
}
