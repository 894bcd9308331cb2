package heartbeat4j.diagnostics;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the errors, warnings and notes of one validation run. */
public final class Problems {
    /**
     * The limit for errors, and separately for warnings and notes; further ones are only counted.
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

    /** Whether further errors are only counted, so that costly suggestions can be skipped. */
    public boolean full() {
        return errors.size() >= PROBLEMS_MAX;
    }

    public boolean failed() {
        return !failed.isEmpty();
    }

    public boolean failed(String file) {
        return failed.contains(file);
    }

    /** Returns the problems by file and line, followed by a count of any that were dropped. */
    public List<Problem> sorted() {
        List<Problem> sorted = new ArrayList<>(errors);
        sorted.addAll(remarks);
        sorted.sort(null);
        if (dropped > 0) {
            String text = dropped + " more problems are not shown; fix these first";
            sorted.add(new Problem("ha.cf", 0, Severity.NOTE, text));
        }
        return List.copyOf(sorted);
    }
}
