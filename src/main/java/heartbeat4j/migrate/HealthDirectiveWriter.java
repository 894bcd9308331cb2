package heartbeat4j.migrate;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.migrate.keepalived.ShellText;
import heartbeat4j.migrate.keepalived.TrackReference;
import heartbeat4j.migrate.keepalived.TrackedItem;
import heartbeat4j.migrate.keepalived.VrrpInstance;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.SourcePosition;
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
    private final Remarks notes;

    /** What is watched, by what makes two of them one line, with the groups that need it. */
    private final Map<Line, List<ImportedGroup>> lines = new LinkedHashMap<>();

    private Optional<OutputLine> untracked = Optional.empty();

    private HealthDirectiveWriter(KeepalivedConfig host, List<ImportedGroup> units, Remarks notes) {
        this.host = host;
        this.units = units;
        this.notes = notes;
    }

    /** One line, without its groups. */
    private record Line(TrackedItem watched, int weight) {
        /** Names of checks must differ; a process, file or interface is its own name. */
        private String name() {
            return watched.kind() == TrackedItem.Kind.SCRIPT
                    ? ShellText.word(watched.name())
                    : watched.target();
        }

        private String text(String name, String groups) {
            String points = weight == 0 ? "" : " weight=-" + weight;
            String settings = watched.settings() + points + groups;
            return watched.kind() == TrackedItem.Kind.SCRIPT
                    ? "track_script " + name + settings + " " + watched.target()
                    : watched.kind().word() + " " + name + settings;
        }
    }

    static List<OutputLine> of(KeepalivedConfig host, List<ImportedGroup> units, Remarks notes) {
        HealthDirectiveWriter health = new HealthDirectiveWriter(host, units, notes);
        units.forEach(health::add);
        Stream.of(host.scripts, host.processes, host.files)
                .flatMap(all -> all.values().stream())
                .forEach(health::nameUnused);
        List<OutputLine> texts = health.texts();
        health.untracked.ifPresent(texts::add);
        return texts;
    }

    private void nameUnused(TrackedItem watched) {
        List<TrackReference> tracks =
                Stream.concat(host.instances.stream(), host.syncGroups.stream())
                        .flatMap(instance -> instance.tracks.stream())
                        .filter(t -> t.kind() == watched.kind() && t.name().equals(watched.name()))
                        .toList();
        if (tracks.isEmpty()) {
            leftOut(watched);
            notes.leftOut(watched.place(), "%s: no vrrp_instance looks at it", watched.name());
        } else if (tracks.stream().allMatch(track -> track.weight().isPresent())) {
            watched.weightPlace()
                    .ifPresent(
                            place ->
                                    notes.leftOut(
                                            place,
                                            "weight %d: whoever looks at %s has another one",
                                            watched.weight(),
                                            watched.name()));
        }
    }

    private static void leftOut(TrackedItem watched) {
        watched.block().ifPresent(Statement::named);
    }

    private void add(ImportedGroup unit) {
        ImportedGroups.syncGroup(unit, host).ifPresent(group -> addTracks(unit, group));
        for (VrrpInstance member : unit.members()) {
            Optional<VrrpInstance> own = ImportedGroups.counterpart(member, host);
            // Where it has no part in keepalived, it can run too from now on.
            addLink(unit, own.orElse(member));
            own.ifPresent(instance -> addTracks(unit, instance));
        }
    }

    private void addLink(ImportedGroup unit, VrrpInstance instance) {
        if (instance.tracksOwnInterface) {
            put(unit, new Line(link(instance.place, instance.device), 0));
        } else if (untracked.isEmpty()) {
            // All others have a line of their own.
            untracked = Optional.of(new OutputLine(instance.place, "track_interface off"));
        }
    }

    private void addTracks(ImportedGroup unit, VrrpInstance instance) {
        for (TrackReference track : instance.tracks) {
            find(track).ifPresent(watched -> weigh(unit, instance, track, watched));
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
        String title = track.kind().word() + " " + track.name();
        if (host.unusable.containsKey(title)) {
            notes.leftOut(
                    track.place(),
                    "%s: nothing looks at this, since what line %d says is left out",
                    title,
                    host.unusable.get(title).line());
        } else if (found.isEmpty()) {
            notes.leftOut(
                    track.place(),
                    "%s %s: no block of that name says what to look at%s",
                    track.kind().word(),
                    track.name(),
                    ConfigText.didYouMean(track.name(), known.keySet()));
        }
        return found;
    }

    private void weigh(
            ImportedGroup unit, VrrpInstance instance, TrackReference track, TrackedItem watched) {
        int weight = track.weight().orElse(watched.weight());
        String what = track.kind().word() + " " + track.name();
        if (track.reverse() || watched.reverse()) {
            leftOut(watched);
            notes.leftOut(
                    track.place(),
                    "%s: reverse makes a node better while something is bad; write a script that"
                            + " fails in the other case",
                    what);
            return;
        }
        if (track.kind() == TrackedItem.Kind.FILE && weight > 0) {
            leftOut(watched);
            notes.leftOut(
                    track.place(),
                    "%s: its number is added to the priority, and there are no priorities here;"
                            + " \"track_file %s\" makes a node unfit while it is not 0",
                    what,
                    watched.target());
            return;
        }
        boolean own = instance.tracksOwnInterface && track.name().equals(instance.device);
        if (own && track.kind() == TrackedItem.Kind.INTERFACE && weight != 0) {
            notes.leftOut(
                    track.place(),
                    "%s weight %d: %s runs on this interface and not without it, so that its weight"
                            + " says nothing",
                    track.name(),
                    weight,
                    instance.name);
            return;
        }
        IneffectiveSettings.weight(notes, unit, instance, track, weight);
        put(unit, new Line(watched, Math.min(Math.abs(weight), 253)));
    }

    private void put(ImportedGroup unit, Line line) {
        for (Line other : lines.keySet()) {
            boolean same = other.watched().kind() == line.watched().kind();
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
        // A check that makes a node unfit goes before one that only counts points.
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
                    SourcePosition place = line.watched().place();
                    if (main.equals(line) || line.watched().kind() == TrackedItem.Kind.SCRIPT) {
                        String name = main.equals(line) ? line.name() : second(line);
                        texts.add(new OutputLine(place, line.text(name, groups(needing, units))));
                    } else if (left.isEmpty()) {
                        notes.leftOut(
                                place,
                                "%s weight %d: without it the group cannot run here at all, so"
                                        + " that its weight says nothing",
                                line.name(),
                                line.weight());
                    } else if (line.watched().kind() == TrackedItem.Kind.INTERFACE) {
                        texts.add(new OutputLine(place, carrier(line, groups(left, units))));
                    } else {
                        notes.leftOut(
                                place,
                                "%s has two weights, and one line for each is not possible; for %s"
                                        + " write a track_script that looks at it",
                                line.name(),
                                left.stream()
                                        .map(ImportedGroup::title)
                                        .collect(Collectors.joining(", ")));
                    }
                });
        return texts;
    }

    private static String second(Line line) {
        return line.name() + "-" + line.weight();
    }

    /** An interface has one track_interface line, and a script can look at its carrier too. */
    private static String carrier(Line line, String groups) {
        return "track_script %s interval=1s fall=1 weight=-%d%s grep -q 1 /sys/class/net/%s/carrier"
                .formatted(second(line), line.weight(), groups, line.name());
    }

    /** Nothing when all groups are meant. */
    static String groups(List<ImportedGroup> needing, List<ImportedGroup> all) {
        return needing.size() == all.size()
                ? ""
                : needing.stream()
                        .map(ImportedGroup::key)
                        .collect(Collectors.joining(",", " groups=", ""));
    }
}
