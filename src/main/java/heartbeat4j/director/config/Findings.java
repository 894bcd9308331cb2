package heartbeat4j.director.config;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;

import heartbeat4j.director.model.Finding;
import heartbeat4j.director.model.Finding.Weight;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the errors, warnings and notes for one ldirectord.cf. */
final class Findings {
    /** Further ones are dropped: the first ones show the way. */
    private static final int FINDINGS_MAX = 400;

    private final Set<Finding> all = new LinkedHashSet<>();
    private boolean failed;

    @FormatMethod
    void error(int line, @FormatString String format, Object... values) {
        failed = true;
        add(line, Weight.ERROR, String.format(format, values));
    }

    @FormatMethod
    void warn(int line, @FormatString String format, Object... values) {
        add(line, Weight.WARNING, String.format(format, values));
    }

    @FormatMethod
    void note(int line, @FormatString String format, Object... values) {
        add(line, Weight.NOTE, String.format(format, values));
    }

    private void add(int line, Weight weight, String text) {
        // An error is kept in any case, so that a refusal always has its reason.
        if (all.size() < FINDINGS_MAX
                || (weight == Weight.ERROR && all.size() < 2 * FINDINGS_MAX)) {
            all.add(new Finding(line, weight, text));
        }
    }

    int count() {
        return all.size();
    }

    boolean failed() {
        return failed;
    }

    List<Finding> sorted() {
        return all.stream().sorted().toList();
    }
}
