package heartbeat4j.tools.status;

import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** Formats an observer's status: what the cluster does, compared with what heartbeat4j would do. */
record ObserverView(StatusDocument document, StatusDocument.Observed observed, boolean coloured) {
  /** Renders the status, without a trailing newline. */
  String render() {
    StatusView statusView = new StatusView(document, coloured);
    StringJoiner lines = new StringJoiner("\n");
    lines.add(
        statusView.colourize(StatusView.BOLD, document.self())
            + " is observing (sends no packets, starts no resources), "
            + document.phase());
    lines.add(
        "heartbeat "
            + document.version()
            + ", pid "
            + document.pid()
            + ", auto_failback "
            + document.failback());
    lines.add("");
    statusView.addNodes(lines);
    lines.add("");
    addGroups(statusView, lines);
    statusView.addDecisions(lines);
    if (!observed.differences().isEmpty()) {
      lines.add("");
      lines.add(statusView.colourize(StatusView.RED, "Different from heartbeat4j"));
      observed.differences().forEach(problem -> lines.add("  " + problem));
    }
    return lines.toString();
  }

  private void addGroups(StatusView statusView, StringJoiner lines) {
    List<List<Cell>> rows = new ArrayList<>();
    rows.add(Cell.row("GROUP", "ANNOUNCED BY", "PREFERS", "HEARTBEAT4J WOULD", "REASON"));
    for (GroupView group : document.groups()) {
      String wanted = observed.wanted().get(group.name());
      rows.add(
          Cell.row(
              group.displayName(),
              describeAnnouncedOwners(group),
              group.preferred(),
              wanted == null ? "wait" : "run it on " + wanted,
              group.reason()));
    }
    statusView.addTable(rows, lines);
  }

  /** Heartbeat 3 announces only changes, so the owner is unknown at first. */
  Cell describeAnnouncedOwners(GroupView group) {
    List<String> owners = group.cluster().owners();
    if (!owners.isEmpty()) {
      return Cell.of(String.join(", ", owners));
    }
    boolean unknown =
        document.nodes().stream()
            .anyMatch(node -> node.holdings().isEmpty() && node.state().is(NodeStatus.ACTIVE));
    return unknown ? Cell.of(GroupStatus.UNKNOWN) : Cell.NOBODY;
  }
}
