package heartbeat4j.diagnostics;

import static heartbeat4j.core.Invariants.check;

import java.util.Comparator;

/**
 * One error, warning or note about a configuration file; it never contains a key of authkeys.
 *
 * @param line counted from 1; 0 means the whole file
 */
public record Problem(String file, int line, Severity severity, String text)
        implements Comparable<Problem> {
    private static final Comparator<Problem> ORDER =
            Comparator.comparing(Problem::file)
                    .thenComparing(Problem::line)
                    .thenComparing(Problem::severity)
                    .thenComparing(Problem::text);

    public Problem {
        check(line >= 0, "line %d", line);
        check(!text.isEmpty(), "problem without text");
    }

    @Override
    public int compareTo(Problem other) {
        return ORDER.compare(this, other);
    }

    /** Formats the problem in compiler style: {@code ha.cf:12: text}. */
    @Override
    public String toString() {
        String where = line == 0 ? file : file + ":" + line;
        String what = severity == Severity.ERROR ? "" : severity.word() + ": ";
        return where + ": " + what + text;
    }
}
