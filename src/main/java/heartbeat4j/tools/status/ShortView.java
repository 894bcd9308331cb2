package heartbeat4j.tools.status;

import heartbeat4j.protocol.model.ControlCharacters;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.ClusterCounts;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.GroupSummary;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusDocument.Node;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblems;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Formats the default output of {@code ha status}: verdict, problems, nodes and groups. */
final class ShortView {
  /**
   * The number of groups that are listed. If there are more, those that are not running come first
   * and the rest are only counted.
   */
  static final int GROUPS_MAX = 20;

  /** If more problems than this have the same code, only the first is shown. */
  private static final int PROBLEMS_PER_CODE_MAX = 2;

  /**
   * The number of settings, of waits and of notes that are printed; further ones are only counted.
   */
  private static final int NOTES_MAX = 3;

  /** A text that is longer than any ordinary cause loses its end; --verbose shows it whole. */
  private static final int TEXT_CHARS_MAX = 560;

  private final StatusDocument document;
  private final StatusProblems problems;
  private final StatusView statusView;
  private final List<GroupView> groups;

  ShortView(StatusDocument document, StatusProblems problems, boolean coloured) {
    this.document = document;
    this.problems = problems;
    this.statusView = new StatusView(document, coloured);
    this.groups = document.groups();
  }

  /** The whole cluster; ends without a newline. */
  String render() {
    StringJoiner lines = new StringJoiner("\n");
    String counts = ClusterCounts.of(document, groups).describe();
    lines.add(verdictLine(counts + (document.settled() ? "" : ", in transition")));
    addNotes(SettingsView.lines(document), lines);
    addNotes(document.condition().waits(), lines);
    addNotes(document.transitionAndRestartNotes(), lines);
    addProblems(lines);
    lines.add("");
    addNodes(lines);
    lines.add("");
    addGroups(lines);
    new DatabaseView(document, statusView.coloured()).addSummaries(lines);
    return lines.toString();
  }

  /** One group in detail; ends without a newline. */
  String render(GroupView group) {
    StringJoiner lines = new StringJoiner("\n");
    if (document.observed().isPresent()) {
      lines.add(verdictLine(document.self() + " is observing"));
    } else {
      lines.add(verdictLine(describeGroup(group)));
    }
    addProblems(lines);
    lines.add("");
    lines.add(document.labels().applyTo(new ExplainView(document, List.of()).explainGroup(group)));
    List<StatusDocument.Address> addresses =
        document.addresses().stream().filter(it -> it.group().equals(group.name())).toList();
    statusView.addTableIfNotEmpty(AddressTable.addressRows(addresses, document.labels()), lines);
    return lines.toString();
  }

  private static String describeGroup(GroupView group) {
    GroupSummary summary = group.cluster();
    String state =
        summary.state().constant().map(ShortView::describeState).orElse("is " + summary.state());
    String nodes = summary.nodes().isEmpty() ? "" : " on " + String.join(" and ", summary.nodes());
    String age =
        group.ageMillis().isEmpty() ? "" : ", age " + GroupTable.formatAge(group.ageMillis());
    return "group " + group.displayName() + " " + state + nodes + age;
  }

  private static String describeState(GroupStatus state) {
    return switch (state) {
      case MAINTENANCE -> "is in maintenance";
      case UNKNOWN -> "is in an unknown state";
      case PARTIAL -> "is only partly running";
      case FAILED -> "has failed";
      case STOPPED, STARTING, RUNNING, STOPPING, BLOCKED, OBSERVED, DISABLED, FAILING ->
          "is " + OpenEnum.textOf(state);
    };
  }

  private String verdictLine(String summary) {
    String colour =
        switch (problems.verdict()) {
          case OK -> StatusView.GREEN;
          case WARNING -> StatusView.YELLOW;
          case CRITICAL -> StatusView.RED;
        };
    return statusView.colourize(colour, problems.verdict().name()) + ": " + summary;
  }

  private void addNotes(List<String> notes, StringJoiner lines) {
    notes.stream()
        .limit(NOTES_MAX)
        .map(document.labels()::applyTo)
        .flatMap(it -> TextLayout.wrap("", "  ", it).stream())
        .forEach(line -> lines.add(statusView.colourize(StatusView.YELLOW, line)));
    if (notes.size() > NOTES_MAX) {
      lines.add("  " + omittedHint(notes.size() - NOTES_MAX));
    }
  }

  private static String omittedHint(int count) {
    return "and " + count + " more; see ha status --verbose";
  }

  void addProblems(StringJoiner lines) {
    if (problems.list().isEmpty()) {
      return;
    }
    lines.add("");
    lines.add(statusView.colourize(StatusView.RED, "Needs attention"));
    Map<StatusProblem.Code, List<StatusProblem>> byCode =
        problems.withoutRepetitions().stream()
            .collect(
                Collectors.groupingBy(
                    StatusProblem::code, LinkedHashMap::new, Collectors.toList()));
    for (List<StatusProblem> sameCode : byCode.values()) {
      boolean collapsed = sameCode.size() > PROBLEMS_PER_CODE_MAX;
      for (StatusProblem problem : collapsed ? sameCode.subList(0, 1) : sameCode) {
        String others = collapsed ? " (" + omittedHint(sameCode.size() - 1) + ")" : "";
        String text = ScriptText.truncate(problem.text(), TEXT_CHARS_MAX);
        TextLayout.wrap("  ", "    ", text + others).forEach(lines::add);
        addNextStep(problem.remedy(), lines);
      }
    }
  }

  /** A command that does not fit the line starts a new one, so that it can be copied. */
  static void addNextStep(NextStep step, StringJoiner lines) {
    String indent = "      ";
    List<String> whole = TextLayout.wrap("    next: ", indent, step.text());
    if (whole.size() == 1 || step.command().isEmpty()) {
      whole.forEach(lines::add);
      return;
    }
    TextLayout.wrap("    next: ", indent, step.advice()).forEach(lines::add);
    if (step.rest().isEmpty()) {
      // A shell would end the command at a line break.
      lines.add(indent + Resource.shortenDatabases(ControlCharacters.toSpaces(step.command())));
    } else {
      TextLayout.wrap(indent, indent, step.command() + step.rest()).forEach(lines::add);
    }
  }

  private void addNodes(StringJoiner lines) {
    List<List<Cell>> rows = new ArrayList<>();
    rows.add(Cell.row("NODE", "STATE", "GROUPS", "LAST SEEN", "LINKS"));
    for (Node node : document.nodes()) {
      String started =
          node.isPingNode()
              ? "-"
              : Long.toString(ClusterCounts.countStartedOn(node.name(), groups));
      rows.add(
          Cell.row(
              node.name(),
              stateCell(node),
              node.witness() ? StatusView.WITNESS : started,
              StatusView.formatLastSeen(node),
              StatusView.formatLinks(node)));
    }
    statusView.addTable(TextLayout.fitTableToWidth(rows), lines);
  }

  private Cell stateCell(Node node) {
    boolean standby =
        node.effectiveState().is(NodeStatus.ACTIVE)
            && document.admin().standbySetting(node.name()).isPresent();
    return Cell.of(standby ? SettingKind.STANDBY : node.effectiveState());
  }

  private void addGroups(StringJoiner lines) {
    if (groups.isEmpty()) {
      lines.add("No resource groups are configured in haresources.");
    } else if (groups.size() <= GROUPS_MAX) {
      statusView.addTable(GroupTable.rows(groups), lines);
    } else {
      List<GroupView> sorted =
          groups.stream().sorted(Comparator.comparing(it -> it.cluster().isStarted())).toList();
      statusView.addTable(GroupTable.rows(sorted.subList(0, GROUPS_MAX)), lines);
      lines.add(omittedHint(groups.size() - GROUPS_MAX));
    }
  }
}
