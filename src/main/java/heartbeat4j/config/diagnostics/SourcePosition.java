package heartbeat4j.config.diagnostics;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.Comparator;

/** A position in an input file; lines and columns count from 1. */
public record SourcePosition(String file, int line, int column)
    implements Comparable<SourcePosition> {
  private static final Comparator<SourcePosition> ORDER =
      Comparator.comparing(SourcePosition::file)
          .thenComparingInt(SourcePosition::line)
          .thenComparingInt(SourcePosition::column);

  public SourcePosition {
    check(line >= 1 && column >= 1, "%s:%d:%d", file, line, column);
  }

  @Override
  public int compareTo(SourcePosition other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return file + ":" + line + ":" + column;
  }
}
