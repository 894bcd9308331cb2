package heartbeat4j.director.model;

import static heartbeat4j.core.Invariants.check;

import java.util.Comparator;

/**
 * One error, warning or note about ldirectord.cf.
 *
 * @param line from 1
 */
public record Finding(int line, Weight weight, String text) implements Comparable<Finding> {
    private static final Comparator<Finding> ORDER =
            Comparator.comparing(Finding::line)
                    .thenComparing(Finding::weight)
                    .thenComparing(Finding::text);

    public Finding {
        check(line > 0, "line %d", line);
        check(!text.isEmpty(), "finding without text");
    }

    /** How much it matters. */
    public enum Weight {
        /** The file cannot be used. */
        ERROR,
        /** It can be used, and probably does not do what was meant. */
        WARNING,
        /** Good to know. */
        NOTE
    }

    @Override
    public int compareTo(Finding other) {
        return ORDER.compare(this, other);
    }
}
