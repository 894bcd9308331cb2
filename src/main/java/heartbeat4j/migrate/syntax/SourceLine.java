package heartbeat4j.migrate.syntax;

/**
 * A line of input, before or after preprocessing.
 *
 * @param column where its text begins in the file
 * @param changed its text is not that of the file any more, so that only its beginning has a place
 */
public record SourceLine(String file, int number, int column, String text, boolean changed) {
    SourcePosition place(int index) {
        return new SourcePosition(file, number, changed ? column : column + index);
    }

    /** The rest of it from that character on. */
    SourceLine from(int index) {
        return new SourceLine(
                file, number, changed ? column : column + index, text.substring(index), changed);
    }

    SourceLine with(String other) {
        return new SourceLine(file, number, column, other, true);
    }
}
