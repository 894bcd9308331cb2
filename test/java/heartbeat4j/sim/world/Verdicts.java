package heartbeat4j.sim.world;

import heartbeat4j.protocol.assessment.StatusDocuments;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.protocol.replication.status.ReplicatedStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Derives what {@code ha status} would report on a simulated machine. */
public final class Verdicts {
  public static final StatusDocuments.DaemonState DAEMON =
      StatusDocuments.DaemonState.passive("", 1, new TreeMap<>(), new TreeMap<>());

  private Verdicts() {}

  /** The nodes or groups for which the machine's daemon reports the problem with this code. */
  public static List<String> subjectsOf(Machine machine, String code) {
    return document(machine).stream()
        .flatMap(it -> StatusProblems.of(it).list().stream())
        .filter(it -> it.code().id().equals(code))
        .map(StatusProblem::subject)
        .toList();
  }

  /** The verdict, the problems and the notes, as lines of a scenario's transcript. */
  public static List<String> describe(Machine machine) {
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
    for (Finding it : document.findings(Finding.Kind.UNANSWERED)) {
      lines.add(
          document.findGroup(it.subject()).orElseThrow().cluster().state() + ": " + it.text());
    }
    return lines.stream();
  }

  /** Empty without a daemon, and for Heartbeat 3. */
  public static Optional<StatusDocument> document(Machine machine) {
    return machine
        .status()
        .map(it -> StatusDocuments.of(it, machine.moment(), DAEMON, (_, _) -> OptionalLong.empty()))
        .map(it -> ReplicatedStatus.addTo(it, machine.replicationViews(), Long::toString));
  }
}
