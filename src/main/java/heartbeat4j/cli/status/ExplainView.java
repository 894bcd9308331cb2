package heartbeat4j.cli.status;

import heartbeat4j.control.status.OpenEnum;
import heartbeat4j.control.status.PendingFence;
import heartbeat4j.control.status.SettingKind;
import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.control.status.StatusDocument.Decision;
import heartbeat4j.control.status.StatusDocument.GroupView;
import heartbeat4j.control.status.StatusDocument.Node;
import heartbeat4j.control.status.StatusDocument.ResourceView;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Formats the explanation of one group or node, from a daemon's or an observer's status.
 *
 * @param scriptErrors the output of failed scripts; each line has a group, a tab and a text
 */
record ExplainView(StatusDocument document, List<String> scriptErrors) {
    private static final int DECISIONS = 10;

    /** The names of all groups and nodes. */
    List<String> names() {
        return Stream.concat(
                        document.groups().stream().map(GroupView::name),
                        document.nodes().stream().map(Node::name))
                .toList();
    }

    /** Explains all groups, or all nodes if there are no groups. */
    Optional<String> all() {
        Stream<String> parts =
                document.groups().isEmpty()
                        ? document.nodes().stream().map(this::node)
                        : document.groups().stream().map(this::group);
        return Optional.of(String.join("\n\n", parts.toList()));
    }

    /** Explains one group or node; empty if the name is unknown. */
    Optional<String> of(String name) {
        return findGroup(name).map(this::group).or(() -> document.node(name).map(this::node));
    }

    /** A node takes precedence over a group that matches only by a script or another spelling. */
    Optional<GroupView> findGroup(String name) {
        return document.groups().stream()
                .filter(group -> group.name().equals(name))
                .findFirst()
                .or(() -> document.groups().stream().filter(it -> named(it, name)).findFirst())
                .or(() -> document.group(name).filter(_ -> document.node(name).isEmpty()));
    }

    /** Matches the group's name without netmask and interface, or a resource. */
    private static boolean named(GroupView group, String name) {
        return group.name().startsWith(name + "/")
                || group.resources().stream().map(ResourceView::text).anyMatch(name::equals);
    }

    String group(GroupView group) {
        StringJoiner lines = new StringJoiner("\n");
        lines.add("group " + group.name() + ", which prefers " + group.preferred());
        document.observed()
                .ifPresentOrElse(
                        observed -> observedGroup(group, observed, lines),
                        () -> ownGroup(group, lines));
        decisions(lines, decision -> concerns(text(decision), group));
        return lines.toString();
    }

    private void observedGroup(
            GroupView group, StatusDocument.Observed observed, StringJoiner lines) {
        String wanted = observed.wanted().get(group.name());
        String would = wanted == null ? "would wait" : "would run it on " + wanted;
        lines.add("  heartbeat4j   " + would + ": " + group.reason());
        String announced = new ObserverView(document, observed, false).announcedBy(group);
        lines.add("  announced by  " + announced);
    }

    private void ownGroup(GroupView group, StringJoiner lines) {
        List<String> owners = document.owners(group);
        group.wanted()
                .map(it -> it.node() + ": " + it.because())
                .or(
                        () ->
                                Optional.of("no node: none is eligible now")
                                        .filter(_ -> owners.isEmpty()))
                .ifPresent(text -> lines.add("  wanted on     " + text));
        lines.add("  runs on       " + (owners.isEmpty() ? "nobody" : String.join(", ", owners)));
        document.fences()
                .forEach(
                        fence ->
                                lines.add(
                                        "  waits for     fencing of %s %s"
                                                .formatted(fence.node(), fencing(fence))));
        document.condition().waits().stream()
                .filter(wait -> concerns(wait, group))
                .forEach(wait -> lines.add("  waits         " + wait));
        document.describeFindings(group).forEach(text -> lines.add("  note          " + text));
        lines.add("  on this node  " + group.state() + ": " + group.reason());
        for (ResourceView resource : group.resources()) {
            String lastRun = resource.lastRun().isEmpty() ? "not run yet" : resource.lastRun();
            lines.add("    " + resource.text() + "  " + lastRun);
        }
        document.addresses().stream()
                .filter(address -> address.attention() && address.group().equals(group.name()))
                .map(a -> "    address %s %s: %s".formatted(a.address(), a.state(), a.reason()))
                .forEach(lines::add);
        HealthView.of(document, group.name()).forEach(lines::add);
        String prefix = group.name() + "\t";
        scriptErrors.stream()
                .filter(line -> line.startsWith(prefix))
                .forEach(line -> lines.add("  " + line.substring(prefix.length())));
    }

    private String node(Node node) {
        StringJoiner lines = new StringJoiner("\n");
        lines.add("node " + node.name() + (node.self() ? " (this node)" : ""));
        String heard =
                node.silentMillis().isPresent()
                        ? ", last heartbeat " + StatusView.ago(node.silentMillis().getAsLong())
                        : node.self() ? "" : ", no heartbeat received";
        lines.add("  state         " + node.state() + heard);
        String unheard = document.condition().diagnoses().get(node.name());
        if (unheard != null) {
            lines.add("  because       " + unheard);
        }
        node.version().ifPresent(version -> lines.add("  version       " + version));
        document.admin().settings().stream()
                .filter(
                        it ->
                                it.kind().is(SettingKind.STANDBY)
                                        && it.target().equals(Optional.of(node.name())))
                .forEach(it -> lines.add("  standby       " + SettingsView.origin(it)));
        lines.add("  holds         " + node.holdings().map(OpenEnum::text).orElse("unknown"));
        if (node.self() && document.condition().health() > 0) {
            lines.add("  condition     " + document.condition().words());
        }
        if (node.self() && !document.condition().tiebreaker().isEmpty()) {
            lines.add("  tie-breaker   " + document.condition().tiebreaker());
        }
        List<String> links = new ArrayList<>();
        node.links().forEach(link -> links.add(link.name() + " " + link.state()));
        lines.add("  links         " + (links.isEmpty() ? "-" : String.join(", ", links)));
        document.fences().stream()
                .filter(fence -> fence.node().equals(node.name()))
                .forEach(fence -> lines.add("  fencing       " + fencing(fence)));
        decisions(lines, decision -> Mentions.in(text(decision)).node(node.name()));
        return lines.toString();
    }

    private static String fencing(PendingFence fence) {
        return "by " + fence.device() + ": " + fence.describe();
    }

    private void decisions(StringJoiner lines, Predicate<Decision> concerned) {
        List<Decision> newest =
                document.newestDecisions(Integer.MAX_VALUE).stream()
                        .filter(concerned)
                        .limit(DECISIONS)
                        .toList();
        lines.add(newest.isEmpty() ? "  no decisions yet" : "  last decisions");
        for (Decision decision : newest) {
            StatusView.decision("    ", decision, lines);
        }
    }

    /**
     * True unless the text names only other groups. Most decisions name none, because they move a
     * whole local or foreign resource set.
     */
    private boolean concerns(String text, GroupView group) {
        Mentions mentions = Mentions.in(text);
        return mentions.group(group.name())
                || document.groups().stream().map(GroupView::name).noneMatch(mentions::group);
    }

    private static String text(Decision decision) {
        return decision.what() + " " + decision.because();
    }
}
