package heartbeat4j.migrate;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.SourcePosition;
import heartbeat4j.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.migrate.keepalived.ShellText;
import heartbeat4j.migrate.keepalived.TrackReference;
import heartbeat4j.migrate.keepalived.TrackedItem;
import heartbeat4j.migrate.keepalived.VrrpInstance;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the health check directives of ha.cf: scripts, processes, files and interfaces. */
final class HealthDirectiveWriter {
    private final KeepalivedConfig host;
    private final List<ImportedGroup> units;
    private final Remarks remarks;

    /** Each distinct health check, with the groups that depend on it. */
    private final Map<Line, List<ImportedGroup>> lines = new LinkedHashMap<>();

    private Optional<OutputLine> untracked = Optional.empty();

    private HealthDirectiveWriter(
            KeepalivedConfig host, List<ImportedGroup> units, Remarks remarks) {
        this.host = host;
        this.units = units;
        this.remarks = remarks;
    }

    /** One health check directive, without its groups option. */
    private record Line(TrackedItem tracked, int weight) {
        /** Check names must be unique; a process, file or interface is named after its target. */
        private String name() {
            return tracked.kind() == TrackedItem.Kind.SCRIPT
                    ? ShellText.word(tracked.name())
                    : tracked.target();
        }

        private String text(String name, String groups) {
            String points = weight == 0 ? "" : " weight=-" + weight;
            String settings = tracked.settings() + points + groups;
            return tracked.kind() == TrackedItem.Kind.SCRIPT
                    ? "track_script " + name + settings + " " + tracked.target()
                    : tracked.kind().keyword() + " " + name + settings;
        }
    }

    static List<OutputLine> of(KeepalivedConfig host, List<ImportedGroup> units, Remarks remarks) {
        HealthDirectiveWriter health = new HealthDirectiveWriter(host, units, remarks);
        units.forEach(health::add);
        Stream.of(host.scripts, host.processes, host.files)
                .flatMap(all -> all.values().stream())
                .forEach(health::reportUnused);
        List<OutputLine> texts = health.texts();
        health.untracked.ifPresent(texts::add);
        return texts;
    }

    private void reportUnused(TrackedItem tracked) {
        List<TrackReference> tracks =
                Stream.concat(host.instances.stream(), host.syncGroups.stream())
                        .flatMap(instance -> instance.tracks.stream())
                        .filter(t -> t.kind() == tracked.kind() && t.name().equals(tracked.name()))
                        .toList();
        if (tracks.isEmpty()) {
            leftOut(tracked);
            remarks.leftOut(tracked.place(), "%s: no vrrp_instance tracks it", tracked.name());
        } else if (tracks.stream().allMatch(track -> track.weight().isPresent())) {
            tracked.weightPlace()
                    .ifPresent(
                            place ->
                                    remarks.leftOut(
                                            place,
                                            "weight %d: every reference to %s overrides this"
                                                    + " weight",
                                            tracked.weight(),
                                            tracked.name()));
        }
    }

    private static void leftOut(TrackedItem tracked) {
        tracked.block().ifPresent(Statement::markReported);
    }

    private void add(ImportedGroup unit) {
        ImportedGroups.syncGroup(unit, host).ifPresent(group -> addTracks(unit, group));
        for (VrrpInstance member : unit.members()) {
            Optional<VrrpInstance> own = ImportedGroups.counterpart(member, host);
            // A host without this instance can now run the group too, so it needs the link check.
            addLink(unit, own.orElse(member));
            own.ifPresent(instance -> addTracks(unit, instance));
        }
    }

    private void addLink(ImportedGroup unit, VrrpInstance instance) {
        if (instance.tracksOwnInterface) {
            put(unit, new Line(link(instance.place, instance.device), 0));
        } else if (untracked.isEmpty()) {
            // Disable automatic tracking; every tracked interface has an explicit line.
            untracked = Optional.of(new OutputLine(instance.place, "track_interface off"));
        }
    }

    private void addTracks(ImportedGroup unit, VrrpInstance instance) {
        for (TrackReference track : instance.tracks) {
            find(track).ifPresent(tracked -> weigh(unit, instance, track, tracked));
        }
    }

    private static TrackedItem link(SourcePosition place, String device) {
        return new TrackedItem(
                place,
                Optional.empty(),
                TrackedItem.Kind.INTERFACE,
                device,
                device,
                "",
                0,
                Optional.empty(),
                false);
    }

    private Optional<TrackedItem> find(TrackReference track) {
        Map<String, TrackedItem> known =
                switch (track.kind()) {
                    case SCRIPT -> host.scripts;
                    case PROCESS -> host.processes;
                    case FILE -> host.files;
                    case INTERFACE -> Map.of(track.name(), link(track.place(), track.name()));
                };
        Optional<TrackedItem> found = Optional.ofNullable(known.get(track.name()));
        String title = track.kind().keyword() + " " + track.name();
        if (host.unusable.containsKey(title)) {
            remarks.leftOut(
                    track.place(),
                    "%s: not tracked, because its definition on line %d was not imported",
                    title,
                    host.unusable.get(title).line());
        } else if (found.isEmpty()) {
            remarks.leftOut(
                    track.place(),
                    "%s %s: no block of that name is defined%s",
                    track.kind().keyword(),
                    track.name(),
                    ConfigText.didYouMean(track.name(), known.keySet()));
        }
        return found;
    }

    private void weigh(
            ImportedGroup unit, VrrpInstance instance, TrackReference track, TrackedItem tracked) {
        int weight = track.weight().orElse(tracked.weight());
        String what = track.kind().keyword() + " " + track.name();
        if (track.reverse() || tracked.reverse()) {
            leftOut(tracked);
            remarks.leftOut(
                    track.place(),
                    "%s: reverse is not supported; use a script with the opposite exit status",
                    what);
            return;
        }
        if (track.kind() == TrackedItem.Kind.FILE && weight > 0) {
            leftOut(tracked);
            remarks.leftOut(
                    track.place(),
                    "%s: keepalived adds the file's value to the priority, but heartbeat has no"
                            + " priorities; \"track_file %s\" makes a node unhealthy while the"
                            + " value is not 0",
                    what,
                    tracked.target());
            return;
        }
        boolean own = instance.tracksOwnInterface && track.name().equals(instance.device);
        if (own && track.kind() == TrackedItem.Kind.INTERFACE && weight != 0) {
            remarks.leftOut(
                    track.place(),
                    "%s weight %d: the weight has no effect, because %s cannot run without this"
                            + " interface",
                    track.name(),
                    weight,
                    instance.name);
            return;
        }
        IneffectiveSettings.weight(remarks, unit, instance, track, weight);
        put(unit, new Line(tracked, Math.min(Math.abs(weight), 253)));
    }

    private void put(ImportedGroup unit, Line line) {
        for (Line other : lines.keySet()) {
            boolean same = other.tracked().kind() == line.tracked().kind();
            if (same && other.name().equals(line.name()) && other.weight() == line.weight()) {
                List<ImportedGroup> known = lines.get(other);
                if (!known.contains(unit)) {
                    known.add(unit);
                }
                return;
            }
        }
        lines.put(line, new ArrayList<>(List.of(unit)));
    }

    private List<OutputLine> texts() {
        List<OutputLine> texts = new ArrayList<>();
        Map<String, Line> named = new LinkedHashMap<>();
        // A check without a weight, which makes the node unhealthy, keeps the plain name.
        List<Line> order = new ArrayList<>(lines.keySet());
        order.sort(Comparator.comparing(line -> line.weight() != 0));
        order.forEach(line -> named.putIfAbsent(line.name(), line));
        lines.forEach(
                (line, needing) -> {
                    Line main = named.get(line.name());
                    List<ImportedGroup> left = new ArrayList<>(needing);
                    if (!main.equals(line) && main.weight() == 0) {
                        left.removeAll(lines.get(main));
                    }
                    SourcePosition place = line.tracked().place();
                    if (main.equals(line) || line.tracked().kind() == TrackedItem.Kind.SCRIPT) {
                        String name = main.equals(line) ? line.name() : weightedName(line);
                        texts.add(new OutputLine(place, line.text(name, groups(needing, units))));
                    } else if (left.isEmpty()) {
                        remarks.leftOut(
                                place,
                                "%s weight %d: the weight has no effect, because the group cannot"
                                        + " run at all while this check fails",
                                line.name(),
                                line.weight());
                    } else if (line.tracked().kind() == TrackedItem.Kind.INTERFACE) {
                        texts.add(new OutputLine(place, carrier(line, groups(left, units))));
                    } else {
                        remarks.leftOut(
                                place,
                                "%s is tracked with two weights, but only one is supported; for"
                                        + " %s, write a track_script that checks it",
                                line.name(),
                                left.stream()
                                        .map(ImportedGroup::title)
                                        .collect(Collectors.joining(", ")));
                    }
                });
        return texts;
    }

    private static String weightedName(Line line) {
        return line.name() + "-" + line.weight();
    }

    /** An interface can have only one track_interface line, so a script checks its carrier. */
    private static String carrier(Line line, String groups) {
        return "track_script %s interval=1s fall=1 weight=-%d%s grep -q 1 /sys/class/net/%s/carrier"
                .formatted(weightedName(line), line.weight(), groups, line.name());
    }

    /** Returns the groups option; empty if the line applies to all groups. */
    static String groups(List<ImportedGroup> needing, List<ImportedGroup> all) {
        return needing.size() == all.size()
                ? ""
                : needing.stream()
                        .map(ImportedGroup::key)
                        .collect(Collectors.joining(",", " groups=", ""));
    }
}
