package heartbeat4j.config;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.diagnostics.Problem;
import heartbeat4j.diagnostics.Severity;

import java.util.List;

/** The result of validating a configuration, with all problems by file and line. */
public sealed interface ConfigResult {
    List<Problem> problems();

    /** The configuration is usable; its problems are warnings and notes. */
    record Accepted(Configuration configuration, List<Problem> problems) implements ConfigResult {
        public Accepted {
            problems = List.copyOf(problems);
            check(
                    problems.stream().noneMatch(p -> p.severity() == Severity.ERROR),
                    "accepted with an error: %s",
                    problems);
        }
    }

    /** The configuration is unusable; at least one problem is an error. */
    record Rejected(List<Problem> problems) implements ConfigResult {
        public Rejected {
            problems = List.copyOf(problems);
            check(
                    problems.stream().anyMatch(p -> p.severity() == Severity.ERROR),
                    "rejected without an error: %s",
                    problems);
        }
    }
}
