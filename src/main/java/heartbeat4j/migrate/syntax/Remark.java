package heartbeat4j.migrate.syntax;

import java.util.Comparator;

/** What an operator should know about one line that was read. */
public record Remark(SourcePosition place, Kind kind, String text) implements Comparable<Remark> {
    private static final Comparator<Remark> ORDER =
            Comparator.comparing(Remark::place)
                    .thenComparing(Remark::kind)
                    .thenComparing(Remark::text);

    /** What became of the line. */
    public enum Kind {
        /** It is taken over, and acts in another way here. */
        DIFFERENT,
        /** Nothing stands for it in the new files. */
        LEFT_OUT
    }

    @Override
    public int compareTo(Remark other) {
        return ORDER.compare(this, other);
    }

    /** As compilers print it; a column would not help here. */
    @Override
    public String toString() {
        return place.file() + ":" + place.line() + ": " + text;
    }
}
