package heartbeat4j.diagnostics;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the problems of one run over all files. */
public final class Problems {
    /**
     * So many errors, and so many warnings and notes, are kept; further ones are only counted. The
     * first of a kind shows the way.
     */
    static final int PROBLEMS_MAX = 400;

    private final Set<Problem> errors = new LinkedHashSet<>();
    private final Set<Problem> remarks = new LinkedHashSet<>();
    private final Set<String> failed = new HashSet<>();
    private int dropped;

    /** A line of a file, to which problems are attached. */
    public record Place(Problems problems, String file, int line) {
        @FormatMethod
        public void error(@FormatString String format, Object... values) {
            problems.add(this, Severity.ERROR, String.format(format, values));
        }

        @FormatMethod
        public void warn(@FormatString String format, Object... values) {
            problems.add(this, Severity.WARNING, String.format(format, values));
        }

        @FormatMethod
        public void note(@FormatString String format, Object... values) {
            problems.add(this, Severity.NOTE, String.format(format, values));
        }
    }

    public Place at(String file, int line) {
        return new Place(this, file, line);
    }

    private void add(Place place, Severity severity, String text) {
        boolean error = severity == Severity.ERROR;
        if (error) {
            failed.add(place.file());
        }
        Set<Problem> kept = error ? errors : remarks;
        Problem problem = new Problem(place.file(), place.line(), severity, text);
        if (kept.size() < PROBLEMS_MAX) {
            kept.add(problem);
        } else if (!kept.contains(problem)) {
            dropped++;
        }
    }

    /** No further error is shown: how it could be repaired need not be found out. */
    public boolean full() {
        return errors.size() >= PROBLEMS_MAX;
    }

    public boolean failed() {
        return !failed.isEmpty();
    }

    public boolean failed(String file) {
        return failed.contains(file);
    }

    /** All of them by file and line. When some did not fit, the last one says how many. */
    public List<Problem> sorted() {
        List<Problem> sorted = new ArrayList<>(errors);
        sorted.addAll(remarks);
        sorted.sort(null);
        if (dropped > 0) {
            String text = dropped + " more problems are not shown; repair these first";
            sorted.add(new Problem("ha.cf", 0, Severity.NOTE, text));
        }
        return List.copyOf(sorted);
    }
}
