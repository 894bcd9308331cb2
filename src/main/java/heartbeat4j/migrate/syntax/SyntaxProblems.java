package heartbeat4j.migrate.syntax;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;

import java.util.ArrayList;
import java.util.List;

/** Collects the errors in the input files; nothing is written if there is one. */
public final class SyntaxProblems {
    /** Further ones are only counted; they mostly follow from the first. */
    static final int MISTAKES_MAX = 50;

    private final List<SyntaxProblem> list = new ArrayList<>();
    private int dropped;

    @FormatMethod
    public void at(SourcePosition place, @FormatString String format, Object... values) {
        SyntaxProblem mistake = new SyntaxProblem(place, String.format(format, values));
        if (list.contains(mistake)) {
            return;
        }
        if (list.size() < MISTAKES_MAX) {
            list.add(mistake);
        } else {
            dropped++;
        }
    }

    public boolean none() {
        return list.isEmpty();
    }

    /** By place. When some did not fit, the last one says how many. */
    public List<SyntaxProblem> sorted() {
        List<SyntaxProblem> sorted = new ArrayList<>(list);
        sorted.sort(null);
        if (dropped > 0) {
            String text = dropped + " more problems are not shown; fix these first";
            sorted.add(new SyntaxProblem(sorted.getLast().place(), text));
        }
        return List.copyOf(sorted);
    }
}
