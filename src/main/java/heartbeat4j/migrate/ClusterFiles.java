package heartbeat4j.migrate;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.Problem;
import heartbeat4j.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.migrate.keepalived.TimeFormat;
import heartbeat4j.migrate.keepalived.VrrpInstance;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.SourcePosition;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes ha.cf and haresources, and what is left to the operator. */
final class ClusterFiles {
    private static final int COLUMNS_MAX = 100;

    /** So many resources stay on one line, however long it is. */
    private static final int ON_ONE_LINE_MAX = 20;

    private final List<KeepalivedConfig> hosts;
    private final List<String> nodes;
    private final List<ImportedGroup> units;
    private final Remarks notes;
    private final TimingDirectives timings;
    private final LinkDirectiveWriter links;

    /** Lines of checks and commands, by their text; what is written is one of these. */
    private final Map<String, SourcePosition> places = new HashMap<>();

    /** Those that heartbeat would refuse. */
    private final Set<String> refused = new HashSet<>();

    ClusterFiles(
            List<KeepalivedConfig> hosts,
            List<String> nodes,
            List<ImportedGroup> units,
            Remarks notes) {
        this.hosts = hosts;
        this.nodes = nodes;
        this.units = units;
        this.notes = notes;
        this.timings = TimingDirectives.of(hosts, notes);
        this.links = LinkDirectiveWriter.of(hosts, notes);
    }

    private String origin() {
        return hosts.stream()
                .map(KeepalivedConfig::shortFile)
                .distinct()
                .collect(Collectors.joining(" and "));
    }

    String haCf() {
        List<String> text = new ArrayList<>();
        text.add(
                "# Made by \"ha import\" from " + ConfigText.visible(origin()) + " of keepalived.");
        text.add("# The same file serves all nodes.");
        text.add("node " + String.join(" ", nodes));
        text.add("");
        text.add("# How the nodes hear each other; each ignores the line with its own address.");
        text.addAll(links.lines());
        links.unknown()
                .forEach(
                        device -> text.add("#ucast " + device + " ADDRESS-OF-" + nodes.getFirst()));
        text.add("");
        text.add(
                "# A dead node is found after the time that keepalived took with advert_int "
                        + TimeFormat.seconds(timings.advertMillis())
                        + ".");
        text.add("keepalive " + TimeFormat.plain(timings.keepaliveMillis()));
        text.add("deadtime " + TimeFormat.plain(timings.deadMillis()));
        text.add("");
        text.addAll(failback());
        text.add("# As in keepalived, a group that moves often is not held back.");
        text.add("flap_damping off");
        text.add("");
        text.add("logfacility daemon");
        section(text, "# A node is unfit for a group while one of these is bad.", health());
        section(text, "# Run when a group comes, goes, or cannot run here.", notifies());
        return String.join("\n", text) + "\n";
    }

    private static void section(List<String> text, String title, List<String> lines) {
        if (!lines.isEmpty()) {
            text.add("");
            text.add(title);
            text.addAll(lines);
        }
    }

    private List<VrrpInstance> instances() {
        return hosts.stream().flatMap(host -> host.instances.stream()).toList();
    }

    private List<String> failback() {
        instances().forEach(instance -> IneffectiveSettings.nopreempt(notes, instance));
        List<VrrpInstance> stay =
                instances().stream().filter(i -> i.nopreempt.isPresent()).toList();
        if (!stay.isEmpty()) {
            units.stream()
                    .filter(unit -> hosts.stream().noneMatch(host -> stays(unit, host)))
                    .forEach(
                            unit ->
                                    notes.different(
                                            unit.first().place,
                                            "%s has no nopreempt, but others have; auto_failback"
                                                    + " is for all, so it stays too",
                                            unit.title()));
            instances().forEach(i -> delay(i, "with nopreempt nothing goes back"));
            return List.of("# As nopreempt: a group stays where it is.", "auto_failback off");
        }
        List<String> lines = new ArrayList<>();
        lines.add("# A group goes back to its own node.");
        lines.add("auto_failback on");
        long delay =
                instances().stream()
                        .flatMap(instance -> instance.preemptDelayMillis.stream())
                        .max(Long::compare)
                        .orElse(0L);
        if (delay > 0) {
            lines.add("preempt_delay " + TimeFormat.shown(delay));
        }
        instances().stream()
                .filter(instance -> !instance.preemptDelayMillis.equals(Optional.of(delay)))
                .forEach(i -> delay(i, "all groups wait for the longest one, " + shown(delay)));
        return lines;
    }

    private static String shown(long millis) {
        return TimeFormat.seconds(millis);
    }

    private void delay(VrrpInstance instance, String reason) {
        instance.delayPlace.ifPresent(place -> notes.different(place, "preempt_delay: %s", reason));
    }

    private static boolean stays(ImportedGroup unit, KeepalivedConfig host) {
        return unit.members().stream()
                .map(member -> ImportedGroups.counterpart(member, host))
                .flatMap(Optional::stream)
                .anyMatch(instance -> instance.nopreempt.isPresent());
    }

    private List<String> health() {
        return merged(
                hosts.stream().map(host -> HealthDirectiveWriter.of(host, units, notes)).toList());
    }

    private List<String> notifies() {
        return merged(
                hosts.stream().map(host -> NotifyDirectiveWriter.of(host, units, notes)).toList());
    }

    /** ha.cf may differ between the nodes, so an operator can have both ways. */
    private List<String> merged(List<List<OutputLine>> all) {
        List<String> written = all.getFirst().stream().map(OutputLine::text).toList();
        all.getFirst().forEach(line -> places.putIfAbsent(line.text(), line.place()));
        for (int i = 1; i < all.size(); i++) {
            String node = hosts.get(i).node;
            List<String> own = all.get(i).stream().map(OutputLine::text).toList();
            all.get(i).stream()
                    .filter(line -> !written.contains(line.text()))
                    .forEach(line -> only(line, node));
            all.getFirst().stream()
                    .filter(line -> !own.contains(line.text()))
                    // Where an interface has another name, that is told already.
                    .filter(line -> !line.text().startsWith("track_interface"))
                    .forEach(line -> without(line, node));
        }
        return written.stream().filter(line -> !refused.contains(line)).toList();
    }

    /**
     * One command that heartbeat would not take is no reason to take nothing over.
     *
     * @return whether there is such a line, so that ha.cf is another one now
     */
    boolean leaveOut(List<Problem> errors, String haCf) {
        List<String> lines = haCf.lines().toList();
        boolean changed = false;
        for (Problem error : errors) {
            if (error.file().equals(ConfigFiles.HA_CF) && error.line() > 0) {
                String line = lines.get(error.line() - 1);
                if (places.containsKey(line) && refused.add(line)) {
                    changed = true;
                    notes.leftOut(
                            places.get(line),
                            "heartbeat would not take \"%s\": %s",
                            ConfigText.visible(line),
                            error.text());
                }
            }
        }
        return changed;
    }

    private void only(OutputLine line, String node) {
        notes.leftOut(
                line.place(),
                "only %s has this; write it into ha.cf there if it is meant: %s",
                node,
                ConfigText.visible(line.text()));
    }

    private void without(OutputLine line, String node) {
        notes.different(
                line.place(),
                "%s does not have this, and gets it; take it out of ha.cf there if it is not"
                        + " meant: %s",
                node,
                ConfigText.visible(line.text()));
    }

    String haresources() {
        List<String> text = new ArrayList<>();
        text.add(
                "# Made by \"ha import\" from " + ConfigText.visible(origin()) + " of keepalived.");
        text.add("# The same file must be on all nodes. Services may follow the addresses.");
        for (ImportedGroup unit : units) {
            List<String> order = unit.rank().nodes();
            String owner = nodes.size() > 2 ? String.join(",", order) : order.getFirst();
            text.add("");
            text.add("# " + ConfigText.visible(unit.title()));
            text.add(continued(owner, unit.resources()));
        }
        return String.join("\n", text) + "\n";
    }

    /** Heartbeat reads lines of 5,119 bytes; a long one goes on behind a backslash. */
    private static String continued(String owner, List<String> resources) {
        StringBuilder text = new StringBuilder(owner);
        int line = text.length();
        for (String resource : resources) {
            if (line + resource.length() > COLUMNS_MAX && resources.size() > ON_ONE_LINE_MAX) {
                text.append(" \\\n   ");
                line = 0;
            }
            text.append(' ').append(resource);
            line += resource.length() + 1;
        }
        return text.toString();
    }

    List<String> toDo() {
        return OperatorTasks.of(hosts, nodes, units, links, timings);
    }
}
