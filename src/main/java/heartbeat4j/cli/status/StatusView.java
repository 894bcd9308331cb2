package heartbeat4j.cli.status;

import heartbeat4j.control.status.OpenEnum;
import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.control.status.StatusDocument.GroupView;
import heartbeat4j.control.status.StatusDocument.Node;
import heartbeat4j.control.status.StatusProblem;
import heartbeat4j.control.status.StatusProblems;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/** Formats the full detail of a status, for {@code ha status --verbose}. */
public record StatusView(StatusDocument document, boolean coloured) {
    private static final int DECISIONS = 5;
    static final String GREEN = "32";
    static final String YELLOW = "33";
    static final String RED = "31";
    static final String BOLD = "1";

    /** Ends without a newline. */
    public String text() {
        StringJoiner lines = new StringJoiner("\n");
        lines.add(headline());
        lines.add("");
        List<String> notes = new ArrayList<>(SettingsView.lines(document));
        notes.addAll(document.notes());
        notes.forEach(line -> lines.add(paint(YELLOW, line)));
        if (!notes.isEmpty()) {
            lines.add("");
        }
        nodes(lines);
        lines.add("");
        if (!document.pings().isEmpty()) {
            lines.add(document.pings());
            lines.add("");
        }
        condition(lines);
        document.quorum()
                .ifPresent(
                        quorum -> {
                            String word = quorum.present() ? "quorum: " : "no quorum: ";
                            lines.add(word + quorum.summary());
                            lines.add("");
                        });
        groups(lines);
        optionalTable(AddressTable.addresses(document.addresses()), lines);
        optionalTable(AddressTable.overlaps(document), lines);
        helpers(lines);
        balancer(lines);
        optionalTable(HealthView.checks(document), lines);
        optionalTable(HealthView.notified(document), lines);
        decisions(lines);
        dropped(lines);
        problems(lines);
        return lines.toString();
    }

    /** Adds the tie-breaker state, this node's health and what it is waiting for. */
    private void condition(StringJoiner lines) {
        var condition = document.condition();
        if (!condition.tiebreaker().isEmpty()) {
            lines.add(condition.tiebreaker());
            lines.add("");
        }
        if (condition.health() > 0) {
            lines.add(paint(YELLOW, condition.words()));
            lines.add("");
        }
        condition.waits().forEach(wait -> lines.add(paint(YELLOW, wait)));
        if (!condition.waits().isEmpty()) {
            lines.add("");
        }
    }

    private String headline() {
        return paint(BOLD, document.self())
                + " is "
                + document.state()
                + ", holds "
                + document.describeHoldings()
                + ", "
                + (document.settled()
                        ? paint(GREEN, "settled")
                        : paint(YELLOW, "in transition (" + document.phase() + ")"))
                + "\nheartbeat "
                + document.version()
                + ", pid "
                + document.pid()
                + ", auto_failback "
                + document.failback();
    }

    void nodes(StringJoiner lines) {
        List<List<String>> rows = new ArrayList<>();
        boolean versions = document.nodes().stream().anyMatch(it -> it.version().isPresent());
        int columns = versions ? 6 : 5;
        rows.add(
                List.of("NODE", "STATE", "HOLDS", "LAST SEEN", "LINKS", "VERSION")
                        .subList(0, columns));
        for (Node node : document.nodes()) {
            String version = node.self() ? document.version() : node.version().orElse("-");
            rows.add(
                    List.of(
                                    node.name(),
                                    node.state().text(),
                                    holds(node),
                                    lastSeen(node),
                                    linksOf(node),
                                    version)
                            .subList(0, columns));
        }
        table(rows, lines);
    }

    private String holds(Node node) {
        return node.self()
                ? document.holdings().text()
                : node.holdings().map(OpenEnum::text).orElse("-");
    }

    static String lastSeen(Node node) {
        if (node.self()) {
            return "this node";
        }
        return node.silentMillis().isPresent()
                ? ago(node.silentMillis().getAsLong())
                : CellColours.NEVER;
    }

    static String linksOf(Node node) {
        StringJoiner links = new StringJoiner(", ");
        links.setEmptyValue("-");
        node.links().forEach(link -> links.add(link.name() + " " + link.state()));
        return links.toString();
    }

    private void groups(StringJoiner lines) {
        if (document.groups().isEmpty()) {
            lines.add("No resource groups are configured in haresources.");
            return;
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "HERE", "RUNS ON", "PREFERS", "WANTED HERE", "REASON"));
        for (GroupView group : document.groups()) {
            List<String> owners = document.owners(group);
            rows.add(
                    List.of(
                            group.name(),
                            group.state().text(),
                            owners.isEmpty() ? CellColours.NOBODY : String.join(", ", owners),
                            group.preferred(),
                            group.claimed() ? "yes" : "no",
                            group.reason()));
        }
        table(rows, lines);
    }

    /** Adds a table unless it has only its heading. */
    void optionalTable(List<List<String>> rows, StringJoiner lines) {
        if (rows.size() > 1) {
            lines.add("");
            table(rows, lines);
        }
    }

    private void helpers(StringJoiner lines) {
        if (document.helpers().isEmpty()) {
            return;
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("HELPER", "STATE", "REASON"));
        document.helpers().forEach(h -> rows.add(List.of(h.name(), h.state().text(), h.reason())));
        lines.add("");
        table(rows, lines);
    }

    private void balancer(StringJoiner lines) {
        document.balancer()
                .ifPresent(
                        it -> {
                            String idle =
                                    it.idle().isEmpty()
                                            ? "all have servers"
                                            : it.idle().size() + " without a server";
                            lines.add("");
                            lines.add(
                                    paint(BOLD, "LOAD BALANCER")
                                            + "  %d services, %s".formatted(it.services(), idle));
                            it.notes().forEach(note -> lines.add("  note: " + note));
                        });
    }

    void table(List<List<String>> rows, StringJoiner lines) {
        int columns = rows.getFirst().size();
        int[] widths = new int[columns];
        for (List<String> row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                String cell = row.get(i);
                line.append(row == rows.getFirst() ? paint(BOLD, cell) : painted(cell));
                line.append(" ".repeat(i == columns - 1 ? 0 : widths[i] - cell.length() + 2));
            }
            lines.add(line.toString().stripTrailing());
        }
    }

    private String painted(String cell) {
        return CellColours.of(cell).map(colour -> paint(colour, cell)).orElse(cell);
    }

    void decisions(StringJoiner lines) {
        List<StatusDocument.Decision> newest = document.newestDecisions(DECISIONS);
        if (newest.isEmpty()) {
            return;
        }
        lines.add("");
        lines.add(paint(BOLD, "LAST DECISIONS"));
        for (StatusDocument.Decision decision : newest) {
            decision("  ", decision, lines);
        }
    }

    /** The decision is a log line, so its reason cannot continue the sentence. */
    static void decision(String indent, StatusDocument.Decision decision, StringJoiner lines) {
        lines.add(
                indent
                        + ago(decision.agoMillis())
                        + ": "
                        + TextLayout.controlsToSpaces(decision.what()));
        if (!decision.because().isEmpty()) {
            lines.add(indent + "  why: " + TextLayout.controlsToSpaces(decision.because()));
        }
    }

    private void dropped(StringJoiner lines) {
        StringJoiner counts = new StringJoiner(", ");
        document.dropped().forEach((reason, count) -> counts.add(count + " " + reason));
        if (counts.length() > 0) {
            lines.add("");
            lines.add(paint(BOLD, "DROPPED PACKETS") + "  " + counts);
        }
    }

    private void problems(StringJoiner lines) {
        List<StatusProblem> problems = StatusProblems.of(document).list();
        if (!problems.isEmpty()) {
            lines.add("");
            lines.add(paint(RED, "Needs attention"));
        }
        for (StatusProblem problem : problems) {
            lines.add("  " + problem.text());
            lines.add("    next: " + problem.nextStep());
        }
    }

    static String ago(long millis) {
        if (millis < 10_000) {
            return String.format(Locale.ROOT, "%.1f s ago", millis / 1000.0);
        }
        long seconds = millis / 1000;
        if (seconds < 120) {
            return seconds + " s ago";
        }
        return seconds < 7200 ? seconds / 60 + " min ago" : seconds / 3600 + " h ago";
    }

    String paint(String colour, String text) {
        return coloured ? "\033[" + colour + "m" + text + "\033[0m" : text;
    }
}
