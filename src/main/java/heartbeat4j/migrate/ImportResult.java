package heartbeat4j.migrate;

import heartbeat4j.diagnostics.Problem;
import heartbeat4j.migrate.syntax.Remark;
import heartbeat4j.migrate.syntax.SyntaxProblem;

import java.util.List;
import java.util.Map;

/** The result of an import. */
public sealed interface ImportResult {
    /** Something could not be read, so that nothing is to be written. */
    record Refused(List<SyntaxProblem> mistakes) implements ImportResult {
        public Refused {
            mistakes = List.copyOf(mistakes);
        }
    }

    /**
     * It could be read, and yet heartbeat would not start with what comes of it.
     *
     * @param problems of the new files, which are not to be written either
     */
    record Unusable(List<Problem> problems) implements ImportResult {
        public Unusable {
            problems = List.copyOf(problems);
        }
    }

    /**
     * New files, by name and in the order in which people read them.
     *
     * @param remarks what acts in another way now, or is left out
     * @param toDo what is left to the operator, in order
     */
    record Ready(Map<String, String> files, List<Remark> remarks, List<String> toDo)
            implements ImportResult {
        public Ready {
            remarks = List.copyOf(remarks);
            toDo = List.copyOf(toDo);
        }

        /** The names only: one of the files holds a key. */
        @Override
        public String toString() {
            return "Ready" + files.keySet();
        }
    }
}
