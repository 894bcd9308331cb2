package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.diagnostics.SourcePosition;

/**
 * A line of input, before or after preprocessing.
 *
 * @param column where its text begins in the file
 * @param changed whether the text was rewritten, so that only its start has a known position
 */
public record SourceLine(String file, int number, int column, String text, boolean changed) {
  SourcePosition place() {
    return positionAt(0);
  }

  SourcePosition positionAt(int index) {
    return new SourcePosition(file, number, changed ? column : column + index);
  }

  /** Returns a part of the line, without the white space around it. */
  SourceLine part(int begin, int end) {
    String rest = text.substring(begin, end).stripLeading();
    int start = positionAt(end - rest.length()).column();
    return new SourceLine(file, number, start, rest.stripTrailing(), changed);
  }

  /** Returns the rest of the line from an index, without the white space around it. */
  SourceLine suffixFrom(int index) {
    return part(index, text.length());
  }

  SourceLine withText(String other) {
    return new SourceLine(file, number, column, other, true);
  }
}
