package heartbeat4j.migrate.syntax;

import java.util.Comparator;

/** An error in an input file: what was expected, and what was found. */
public record SyntaxProblem(SourcePosition place, String text)
        implements Comparable<SyntaxProblem> {
    private static final Comparator<SyntaxProblem> ORDER =
            Comparator.comparing(SyntaxProblem::place).thenComparing(SyntaxProblem::text);

    @Override
    public int compareTo(SyntaxProblem other) {
        return ORDER.compare(this, other);
    }

    /** As compilers print it. */
    @Override
    public String toString() {
        return place + ": " + text;
    }
}
