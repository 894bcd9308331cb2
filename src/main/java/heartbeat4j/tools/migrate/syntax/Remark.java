package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.diagnostics.ProblemDigest;
import heartbeat4j.config.diagnostics.SourcePosition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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

  /** Merges the equal remarks of a file into the first, which then names the other lines. */
  public static List<Remark> grouped(List<Remark> remarks) {
    Map<List<Object>, List<Remark>> byMessage = new LinkedHashMap<>();
    for (Remark remark : remarks) {
      List<Object> message = List.of(remark.place.file(), remark.kind, remark.text);
      byMessage.computeIfAbsent(message, _ -> new ArrayList<>()).add(remark);
    }
    return byMessage.values().stream().map(Remark::merge).toList();
  }

  private static Remark merge(List<Remark> equal) {
    Remark first = equal.getFirst();
    List<Integer> others = equal.stream().map(it -> it.place.line()).distinct().skip(1).toList();
    String suffix = ProblemDigest.formatOtherLines(others, "on %d more lines");
    return new Remark(first.place, first.kind, first.text + suffix);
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
