package heartbeat4j.sim;

import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.control.status.StatusProblems;
import heartbeat4j.core.status.Finding;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Derives what {@code ha status} would report on a simulated machine. */
final class Verdicts {
    static final StatusDocument.DaemonState DAEMON =
            new StatusDocument.DaemonState(
                    "",
                    1,
                    new TreeMap<>(),
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    List.of(),
                    _ -> OptionalLong.empty(),
                    List.of(),
                    new TreeMap<>(),
                    new TreeMap<>(),
                    Optional.empty());

    private Verdicts() {}

    /** The verdict, the problems and the notes, as lines of a scenario's transcript. */
    static List<String> describe(Machine machine) {
        return document(machine).stream()
                .flatMap(Verdicts::describe)
                .map(line -> "      %s says %s".formatted(machine.name(), line))
                .toList();
    }

    private static Stream<String> describe(StatusDocument document) {
        StatusProblems problems = StatusProblems.of(document);
        List<String> lines = new ArrayList<>(List.of(problems.verdict().name()));
        problems.list().forEach(it -> lines.add(it.code().id() + ": " + it.text()));
        for (Finding.Kind kind :
                List.of(Finding.Kind.TRANSITION, Finding.Kind.PARTIAL, Finding.Kind.RESTARTED)) {
            document.findings(kind).forEach(it -> lines.add("note: " + it.text()));
        }
        return lines.stream();
    }

    /** Empty without a daemon, and for Heartbeat 3. */
    static Optional<StatusDocument> document(Machine machine) {
        return machine.status().map(it -> StatusDocument.of(it, machine.moment(), DAEMON));
    }
}
