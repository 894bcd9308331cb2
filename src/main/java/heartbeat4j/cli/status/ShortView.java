package heartbeat4j.cli.status;

import heartbeat4j.control.status.AdminView;
import heartbeat4j.control.status.GroupStatus;
import heartbeat4j.control.status.GroupSummary;
import heartbeat4j.control.status.NodeStatus;
import heartbeat4j.control.status.OpenEnum;
import heartbeat4j.control.status.SettingKind;
import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.control.status.StatusDocument.GroupView;
import heartbeat4j.control.status.StatusDocument.Node;
import heartbeat4j.control.status.StatusProblem;
import heartbeat4j.control.status.StatusProblems;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Formats the default output of {@code ha status}: verdict, problems, nodes and groups. */
final class ShortView {
    /** Further groups are only counted; those that are not running are listed first then. */
    static final int GROUPS_MAX = 20;

    /** Of more problems with one code, only the first is shown. */
    private static final int ALIKE_MAX = 2;

    /** Further settings, and further waits, are only counted. */
    private static final int NOTES_MAX = 3;

    /** Script output in a problem's text is shortened to about three lines. */
    private static final int TEXT_CHARS_MAX = 220;

    private final StatusDocument document;
    private final StatusProblems problems;
    private final StatusView style;
    private final List<GroupSummary> groups;

    ShortView(StatusDocument document, StatusProblems problems, boolean coloured) {
        this.document = document;
        this.problems = problems;
        this.style = new StatusView(document, coloured);
        this.groups = GroupSummary.of(document);
    }

    /** The whole cluster; ends without a newline. */
    String text() {
        StringJoiner lines = new StringJoiner("\n");
        String counts = ClusterCounts.of(document, groups).describe();
        lines.add(verdict(counts + (document.settled() ? "" : ", in transition")));
        notes(SettingsView.lines(document), lines);
        notes(document.condition().waits(), lines);
        notes(document.notes(), lines);
        problems(lines);
        lines.add("");
        nodes(lines);
        lines.add("");
        groups(lines);
        return lines.toString();
    }

    /** One group in detail; ends without a newline. */
    String text(GroupView group) {
        StringJoiner lines = new StringJoiner("\n");
        if (document.observed().isPresent()) {
            lines.add(verdict(document.self() + " is observing"));
        } else {
            lines.add(verdict(describe(groups.get(document.groups().indexOf(group)))));
        }
        problems(lines);
        lines.add("");
        lines.add(new ExplainView(document, List.of()).group(group));
        List<StatusDocument.Address> addresses =
                document.addresses().stream()
                        .filter(it -> it.group().equals(group.name()))
                        .toList();
        style.optionalTable(AddressTable.addresses(addresses), lines);
        return lines.toString();
    }

    private static String describe(GroupSummary it) {
        String state =
                it.state().constant().map(ShortView::describeState).orElse("is " + it.state());
        String nodes = it.nodes().isEmpty() ? "" : " on " + String.join(" and ", it.nodes());
        String age =
                it.group().ageMillis().isEmpty()
                        ? ""
                        : ", age " + GroupTable.age(it.group().ageMillis());
        return "group " + it.group().name() + " " + state + nodes + age;
    }

    private static String describeState(GroupStatus state) {
        return switch (state) {
            case MAINTENANCE -> "is in maintenance";
            case UNKNOWN -> "is in an unknown state";
            case PARTIAL -> "is only partly running";
            case FAILED -> "has failed";
            case STOPPED, STARTING, RUNNING, STOPPING, BLOCKED, OBSERVED, DISABLED ->
                    "is " + OpenEnum.textOf(state);
        };
    }

    private String verdict(String summary) {
        String colour =
                switch (problems.verdict()) {
                    case OK -> StatusView.GREEN;
                    case WARNING -> StatusView.YELLOW;
                    case CRITICAL -> StatusView.RED;
                };
        return style.paint(colour, problems.verdict().name()) + ": " + summary;
    }

    private void notes(List<String> notes, StringJoiner lines) {
        notes.stream()
                .limit(NOTES_MAX)
                .flatMap(
                        it ->
                                TextLayout.wrap("", "  ", TextLayout.shorten(it, TEXT_CHARS_MAX))
                                        .stream())
                .forEach(line -> lines.add(style.paint(StatusView.YELLOW, line)));
        if (notes.size() > NOTES_MAX) {
            lines.add("  " + more(notes.size() - NOTES_MAX));
        }
    }

    private static String more(int count) {
        return "and " + count + " more; see ha status --verbose";
    }

    private void problems(StringJoiner lines) {
        if (problems.list().isEmpty()) {
            return;
        }
        lines.add("");
        lines.add(style.paint(StatusView.RED, "Needs attention"));
        Map<StatusProblem.Code, List<StatusProblem>> byCode =
                problems.list().stream()
                        .collect(
                                Collectors.groupingBy(
                                        StatusProblem::code,
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        for (List<StatusProblem> alike : byCode.values()) {
            boolean many = alike.size() > ALIKE_MAX;
            for (StatusProblem problem : many ? alike.subList(0, 1) : alike) {
                String text = TextLayout.shorten(problem.text(), TEXT_CHARS_MAX);
                String others = many ? " (" + more(alike.size() - 1) + ")" : "";
                TextLayout.wrap("  ", "    ", text + others).forEach(lines::add);
                nextStep(problem.nextStep(), lines);
            }
        }
    }

    /** A command that does not fit the line starts a new one, so that it can be copied. */
    private static void nextStep(String step, StringJoiner lines) {
        List<String> wrapped = TextLayout.wrap("    next: ", "      ", step);
        int command = step.indexOf(" ha ");
        if (wrapped.size() == 1 || command < 0) {
            wrapped.forEach(lines::add);
        } else {
            TextLayout.wrap("    next: ", "      ", step.substring(0, command)).forEach(lines::add);
            TextLayout.wrap("      ", "      ", step.substring(command)).forEach(lines::add);
        }
    }

    private void nodes(StringJoiner lines) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NODE", "STATE", "GROUPS", "LAST SEEN", "LINKS"));
        for (Node node : document.nodes()) {
            String started =
                    node.ping() ? "-" : Long.toString(ClusterCounts.startedOn(node.name(), groups));
            rows.add(
                    List.of(
                            node.name(),
                            state(node),
                            started,
                            StatusView.lastSeen(node),
                            StatusView.linksOf(node)));
        }
        style.table(TextLayout.fit(rows), lines);
    }

    private String state(Node node) {
        for (AdminView.Setting setting : document.admin().settings()) {
            boolean standby =
                    setting.kind().is(SettingKind.STANDBY)
                            && setting.target().equals(Optional.of(node.name()));
            if (standby && node.state().is(NodeStatus.ACTIVE)) {
                return OpenEnum.textOf(SettingKind.STANDBY);
            }
        }
        return node.state().text();
    }

    private void groups(StringJoiner lines) {
        if (groups.isEmpty()) {
            lines.add("No resource groups are configured in haresources.");
        } else if (groups.size() <= GROUPS_MAX) {
            style.table(GroupTable.rows(groups), lines);
        } else {
            List<GroupSummary> sorted =
                    groups.stream().sorted(Comparator.comparing(GroupSummary::started)).toList();
            style.table(GroupTable.rows(sorted.subList(0, GROUPS_MAX)), lines);
            lines.add(more(groups.size() - GROUPS_MAX));
        }
    }
}
