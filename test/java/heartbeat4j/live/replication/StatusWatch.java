package heartbeat4j.live.replication;

import static java.util.stream.Collectors.joining;

import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads the status of all hosts that are on, and notes each new warning in the journal. */
final class StatusWatch {
  /** A problem, with the first host that reports it. */
  record Warning(LabHost reporter, StatusProblem problem) {
    /** Omits the text, whose numbers change while the problem lasts. */
    String key() {
      return problem.code() + " " + problem.subject() + " " + problem.nextStep();
    }

    String sentences() {
      return problem.text() + "; next: " + problem.nextStep();
    }
  }

  /** One reading; {@code ok} means that every host is on and reports OK. */
  record Reading(boolean ok, List<Warning> warnings) {}

  private final DatabaseLab cluster;
  private final FaultJournal journal;
  private Set<String> previousKeys = Set.of();

  StatusWatch(DatabaseLab cluster, FaultJournal journal) {
    this.cluster = cluster;
    this.journal = journal;
  }

  Reading read() {
    boolean ok = true;
    Map<String, Warning> warnings = new LinkedHashMap<>();
    for (LabHost host : cluster.lab.hosts()) {
      Shell.Output output = host.command("ha", "status", "--json");
      ok &= output.exit() == 0;
      if (StatusJson.read(output.text()) instanceof StatusJson.Read.Valid(var status)) {
        status.problems().stream()
            .map(it -> new Warning(host, it))
            .forEach(it -> warnings.putIfAbsent(it.key(), it));
      }
    }
    warnings.values().stream().filter(it -> !previousKeys.contains(it.key())).forEach(this::note);
    previousKeys = warnings.keySet();
    return new Reading(ok, List.copyOf(warnings.values()));
  }

  private void note(Warning warning) {
    journal.note(
        "  status on %s: %s: %s"
            .formatted(warning.reporter.name(), warning.problem.code().id(), warning.sentences()));
  }

  /** The status as an operator sees it, for failure messages. */
  String describe() {
    return cluster.lab.hosts().stream()
        .map(it -> it.name() + "# ha status\n" + it.command("ha", "status").text())
        .collect(joining("\n"));
  }
}
