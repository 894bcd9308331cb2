package heartbeat4j.migrate.syntax;

import heartbeat4j.diagnostics.SourcePosition;

/**
 * A line of input, before or after preprocessing.
 *
 * @param column where its text begins in the file
 * @param changed whether the text was rewritten, so that only its start has a known position
 */
public record SourceLine(String file, int number, int column, String text, boolean changed) {
    SourcePosition positionAt(int index) {
        return new SourcePosition(file, number, changed ? column : column + index);
    }

    /** Returns the rest of the line from an index. */
    SourceLine suffixFrom(int index) {
        return new SourceLine(
                file, number, changed ? column : column + index, text.substring(index), changed);
    }

    SourceLine withText(String other) {
        return new SourceLine(file, number, column, other, true);
    }
}
