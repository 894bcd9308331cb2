package heartbeat4j.config.diagnostics;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.Comparator;
import java.util.Optional;

/**
 * One error, warning or note about a configuration file; {@link Problems} masks its secrets.
 *
 * @param line counted from 1; 0 means the whole file
 * @param column counted from 1; 0 means the whole line
 * @param newSetting the setting that Heartbeat 3 would refuse, if that is the problem
 */
public record Problem(
    String file, int line, int column, Severity severity, String text, Optional<String> newSetting)
    implements Comparable<Problem> {
  private static final Comparator<Problem> ORDER =
      Comparator.comparing(Problem::file)
          .thenComparingInt(Problem::line)
          .thenComparingInt(Problem::column)
          .thenComparing(Problem::severity)
          .thenComparing(Problem::text);

  public Problem {
    check(line >= 0 && column >= 0, "line %d, column %d", line, column);
    check(!text.isEmpty(), "problem without text");
  }

  public Problem(String file, int line, Severity severity, String text) {
    this(file, line, 0, severity, text, Optional.empty());
  }

  public Problem withText(String other) {
    return new Problem(file, line, column, severity, other, newSetting);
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
