package heartbeat4j.tools.status;

import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.ControlCharacters;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.status.ClusterCounts;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.RequestFailure;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * The output line and exit code of {@code ha status --nagios}, in the format of the Monitoring
 * Plugins guidelines. The line is mailed around, so it quotes no script output.
 */
record NagiosResult(ExitCode code, String line) {
  /** The number of problems that are printed; further ones are only counted. */
  private static final int PROBLEMS_MAX = 3;

  /** A longer text loses its end, so that the line fits NRPE's 1024 bytes. */
  private static final int TEXT_CHARS_MAX = 700;

  static NagiosResult of(ControlResult answer, Optional<String> group) {
    return switch (answer) {
      case ControlResult.Answered(List<String> lines) ->
          switch (StatusJson.read(String.join("", lines))) {
            case StatusJson.Read.Valid(StatusDocument document) -> of(document, group);
            case StatusJson.Read.Invalid(String reason) -> unknown(reason);
          };
      case ControlResult.NotRunning _ -> critical("heartbeat is not running on this machine");
      case ControlResult.Hung hung -> critical(RequestFailure.of(hung).reason());
      case ControlResult.Unanswered other -> unknown(RequestFailure.of(other).reason());
    };
  }

  private static NagiosResult critical(String reason) {
    return new NagiosResult(ExitCode.PLUGIN_CRITICAL, "HEARTBEAT CRITICAL - " + sanitize(reason));
  }

  private static NagiosResult unknown(String reason) {
    return new NagiosResult(ExitCode.PLUGIN_UNKNOWN, "HEARTBEAT UNKNOWN - " + sanitize(reason));
  }

  private static NagiosResult of(StatusDocument document, Optional<String> name) {
    Optional<GroupView> selectedGroup = name.flatMap(document::findGroup);
    if (name.isPresent() && selectedGroup.isEmpty()) {
      return unknown(StatusQuery.unknownGroupMessage(name.get()));
    }
    StatusProblems all = StatusProblems.of(document);
    StatusProblems problems = selectedGroup.map(group -> all.forGroup(document, group)).orElse(all);
    List<GroupView> groups = selectedGroup.map(List::of).orElse(document.groups());
    ClusterCounts counts = ClusterCounts.of(document, groups);
    StringJoiner text = new StringJoiner(", ");
    List<StatusProblem> shown = problems.withoutRepetitions();
    shown.stream().limit(PROBLEMS_MAX).forEach(it -> text.add(it.summary()));
    if (shown.size() > PROBLEMS_MAX) {
      text.add("and " + (shown.size() - PROBLEMS_MAX) + " more");
    }
    // An observer does not know which groups are started.
    boolean observer = document.observed().isPresent();
    text.setEmptyValue(observer ? "observing, no differences" : counts.describe());
    ExitCode code =
        switch (problems.verdict()) {
          case OK -> ExitCode.OK;
          case WARNING -> ExitCode.PLUGIN_WARNING;
          case CRITICAL -> ExitCode.PLUGIN_CRITICAL;
        };
    String data = performanceData(counts, problems, observer);
    return new NagiosResult(
        code,
        "HEARTBEAT %s - %s | %s".formatted(problems.verdict(), sanitize(text.toString()), data));
  }

  private static String performanceData(
      ClusterCounts counts, StatusProblems problems, boolean observer) {
    StringJoiner data = new StringJoiner(" ");
    data.add("nodes_online=" + counts.online() + ";;;0;" + counts.nodes());
    if (!observer) {
      data.add("groups_started=" + counts.started() + ";;;0;" + counts.groups());
      data.add("groups_here=" + counts.startedLocally() + ";;;0;" + counts.groups());
    }
    data.add("warnings=" + problems.count(StatusProblem.Severity.WARNING) + ";;;0");
    data.add("critical=" + problems.count(StatusProblem.Severity.CRITICAL) + ";;;0");
    return data.toString();
  }

  /**
   * Shortens the text, and replaces control characters and vertical bars. A vertical bar would
   * start the performance data.
   */
  private static String sanitize(String text) {
    return ScriptText.truncate(ControlCharacters.toSpaces(text).replace('|', '/'), TEXT_CHARS_MAX);
  }
}
