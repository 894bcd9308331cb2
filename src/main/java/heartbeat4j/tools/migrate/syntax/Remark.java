package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.diagnostics.SourcePosition;
import java.util.Comparator;

/** Reports what became of an input line that was not imported as written. */
public record Remark(SourcePosition place, Kind kind, String text) implements Comparable<Remark> {
  private static final Comparator<Remark> ORDER =
      Comparator.comparing(Remark::place).thenComparing(Remark::kind).thenComparing(Remark::text);

  /** What became of the line. */
  public enum Kind {
    /** Imported, with different behaviour. */
    DIFFERENT,
    /** Not imported. */
    LEFT_OUT,
    /** Wrong or ineffective in keepalived, which runs anyway; imported with the same effect. */
    TOLERATED,
    /** Had no effect in keepalived or has an equivalent, so the operator need not act. */
    NOTE
  }

  @Override
  public int compareTo(Remark other) {
    return ORDER.compare(this, other);
  }

  /** Formats the remark as {@code file:line: text}; a column would not help here. */
  @Override
  public String toString() {
    return place.file() + ":" + place.line() + ": " + text;
  }
}
