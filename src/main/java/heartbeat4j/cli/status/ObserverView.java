package heartbeat4j.cli.status;

import heartbeat4j.control.status.NodeStatus;
import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.control.status.StatusDocument.GroupView;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** Formats an observer's status: what the cluster does, compared with what heartbeat4j would do. */
record ObserverView(StatusDocument document, StatusDocument.Observed observed, boolean coloured) {
    /** Ends without a newline. */
    String text() {
        StatusView parts = new StatusView(document, coloured);
        StringJoiner lines = new StringJoiner("\n");
        lines.add(
                parts.paint(StatusView.BOLD, document.self())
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
        parts.nodes(lines);
        lines.add("");
        groups(parts, lines);
        parts.decisions(lines);
        if (!observed.differences().isEmpty()) {
            lines.add("");
            lines.add(parts.paint(StatusView.RED, "Different from heartbeat4j"));
            observed.differences().forEach(problem -> lines.add("  " + problem));
        }
        return lines.toString();
    }

    private void groups(StatusView parts, StringJoiner lines) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "ANNOUNCED BY", "PREFERS", "HEARTBEAT4J WOULD", "REASON"));
        for (GroupView group : document.groups()) {
            String wanted = observed.wanted().get(group.name());
            rows.add(
                    List.of(
                            group.name(),
                            announcedBy(group),
                            group.preferred(),
                            wanted == null ? "wait" : "run it on " + wanted,
                            group.reason()));
        }
        parts.table(rows, lines);
    }

    /** Heartbeat 3 announces only changes, so the owner is unknown at first. */
    String announcedBy(GroupView group) {
        List<String> owners = document.owners(group);
        if (!owners.isEmpty()) {
            return String.join(", ", owners);
        }
        boolean unknown =
                document.nodes().stream()
                        .anyMatch(
                                node ->
                                        node.holdings().isEmpty()
                                                && node.state().is(NodeStatus.ACTIVE));
        return unknown ? "unknown" : "nobody";
    }
}
