package heartbeat4j.migrate;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.SourcePosition;
import heartbeat4j.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.migrate.keepalived.ShellText;
import heartbeat4j.migrate.keepalived.TrackReference;
import heartbeat4j.migrate.keepalived.TrackedItem;
import heartbeat4j.migrate.keepalived.VirtualAddress;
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
    static final String TRACKING_OFF = "track_interface off";

    private final KeepalivedConfig host;
    private final List<ImportedGroup> importedGroups;
    private final Remarks remarks;

    /** Each distinct health check, with the groups that depend on it. */
    private final Map<Line, List<ImportedGroup>> lines = new LinkedHashMap<>();

    private Optional<OutputLine> trackingOffLine = Optional.empty();

    private HealthDirectiveWriter(
            KeepalivedConfig host, List<ImportedGroup> importedGroups, Remarks remarks) {
        this.host = host;
        this.importedGroups = importedGroups;
        this.remarks = remarks;
    }

    /** One health check directive, without its groups option. */
    private record Line(TrackedItem tracked, int weight) {
        /** Check names must be unique; a process, file or interface is named after its target. */
        private String checkName() {
            return tracked.kind() == TrackedItem.Kind.SCRIPT
                    ? ShellText.sanitizeName(tracked.name())
                    : tracked.target();
        }

        private String render(String name, String groups) {
            String weightOption = weight == 0 ? " required=yes" : " weight=-" + weight;
            String settings = tracked.settings() + weightOption + groups;
            return tracked.kind() == TrackedItem.Kind.SCRIPT
                    ? "track_script " + name + settings + " " + tracked.target()
                    : tracked.kind().keyword() + " " + name + settings;
        }
    }

    static List<OutputLine> of(
            KeepalivedConfig host, List<ImportedGroup> importedGroups, Remarks remarks) {
        HealthDirectiveWriter health = new HealthDirectiveWriter(host, importedGroups, remarks);
        importedGroups.forEach(health::addGroupChecks);
        Stream.of(host.scripts, host.processes, host.files)
                .flatMap(all -> all.values().stream())
                .forEach(health::reportUnused);
        List<OutputLine> texts = health.renderLines();
        health.trackingOffLine.ifPresent(texts::add);
        return texts;
    }

    private void reportUnused(TrackedItem tracked) {
        List<TrackReference> tracks =
                Stream.concat(host.instances.stream(), host.syncGroups.stream())
                        .flatMap(instance -> instance.tracks.stream())
                        .filter(t -> t.kind() == tracked.kind() && t.name().equals(tracked.name()))
                        .toList();
        if (tracks.isEmpty()) {
            markReported(tracked);
            remarks.note(tracked.place(), "%s: no vrrp_instance tracks it", tracked.name());
        } else if (tracks.stream().allMatch(track -> track.weight().isPresent())) {
            tracked.weightPlace()
                    .ifPresent(
                            place ->
                                    remarks.note(
                                            place,
                                            "weight %d: every reference to %s overrides this"
                                                    + " weight",
                                            tracked.weight(),
                                            tracked.name()));
        }
    }

    private static void markReported(TrackedItem tracked) {
        tracked.block().ifPresent(Statement::markReported);
    }

    private void addGroupChecks(ImportedGroup importedGroup) {
        ImportedGroups.syncGroupOn(importedGroup.members(), host)
                .ifPresent(group -> addTrackedChecks(importedGroup, group));
        for (VrrpInstance member : importedGroup.members()) {
            Optional<VrrpInstance> hostInstance = ImportedGroups.sameInstanceOn(member, host);
            // A host without this instance can now run the group too, so it needs the link check.
            addOwnInterfaceCheck(importedGroup, hostInstance.orElse(member));
            hostInstance.ifPresent(instance -> addTrackedChecks(importedGroup, instance));
            hostInstance.ifPresent(instance -> addOtherInterfaceChecks(importedGroup, instance));
        }
    }

    /** keepalived also tracks the interfaces of an instance's addresses and routes. */
    private void addOtherInterfaceChecks(ImportedGroup importedGroup, VrrpInstance instance) {
        Stream.concat(
                        instance.addresses.stream()
                                .filter(VirtualAddress::tracked)
                                .map(VirtualAddress::device),
                        instance.routes.stream().flatMap(route -> route.trackedDevices().stream()))
                .filter(device -> !device.equals(instance.device) && !device.equals("lo"))
                .map(device -> new Line(interfaceItem(instance.place, device), 0))
                .forEach(line -> assignCheckToGroup(importedGroup, line));
    }

    private void addOwnInterfaceCheck(ImportedGroup importedGroup, VrrpInstance instance) {
        if (instance.tracksOwnInterface) {
            assignCheckToGroup(
                    importedGroup, new Line(interfaceItem(instance.place, instance.device), 0));
        } else if (trackingOffLine.isEmpty()) {
            // Disable automatic tracking; every tracked interface has an explicit line.
            trackingOffLine = Optional.of(new OutputLine(instance.place, TRACKING_OFF));
        }
    }

    private void addTrackedChecks(ImportedGroup importedGroup, VrrpInstance instance) {
        for (TrackReference track : instance.tracks) {
            resolveTrackedItem(track)
                    .ifPresent(
                            tracked -> addWeightedCheck(importedGroup, instance, track, tracked));
        }
    }

    private static TrackedItem interfaceItem(SourcePosition place, String device) {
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

    private Optional<TrackedItem> resolveTrackedItem(TrackReference track) {
        Map<String, TrackedItem> known =
                switch (track.kind()) {
                    case SCRIPT -> host.scripts;
                    case PROCESS -> host.processes;
                    case FILE -> host.files;
                    case INTERFACE ->
                            Map.of(track.name(), interfaceItem(track.place(), track.name()));
                };
        Optional<TrackedItem> found = Optional.ofNullable(known.get(track.name()));
        String title = track.kind().keyword() + " " + track.name();
        if (host.unusable.containsKey(title)) {
            remarks.reportOmitted(
                    track.place(),
                    "%s: not tracked, because its definition on line %d was not imported",
                    title,
                    host.unusable.get(title).line());
        } else if (found.isEmpty()) {
            remarks.reportOmitted(
                    track.place(),
                    "%s %s: no block of that name is defined%s",
                    track.kind().keyword(),
                    track.name(),
                    ConfigText.didYouMean(track.name(), known.keySet()));
        }
        return found;
    }

    private void addWeightedCheck(
            ImportedGroup importedGroup,
            VrrpInstance instance,
            TrackReference track,
            TrackedItem tracked) {
        int weight = track.weight().orElse(tracked.weight());
        String subject = track.kind().keyword() + " " + track.name();
        if (track.reverse() || tracked.reverse()) {
            markReported(tracked);
            remarks.reportOmitted(
                    track.place(),
                    "%s: reverse is not supported; use a script with the opposite exit status",
                    subject);
            return;
        }
        if (track.kind() == TrackedItem.Kind.FILE && weight > 0) {
            markReported(tracked);
            remarks.reportOmitted(
                    track.place(),
                    "%s: keepalived adds the file's value to the priority, but heartbeat has no"
                            + " priorities; \"track_file %s\" makes a node unhealthy while the"
                            + " value is not 0",
                    subject,
                    tracked.target());
            return;
        }
        boolean isOwnInterface =
                instance.tracksOwnInterface && track.name().equals(instance.device);
        if (isOwnInterface && track.kind() == TrackedItem.Kind.INTERFACE && weight != 0) {
            remarks.note(
                    track.place(),
                    "%s weight %d: the weight has no effect, because %s cannot run without this"
                            + " interface",
                    track.name(),
                    weight,
                    instance.name);
            return;
        }
        IneffectiveSettings.checkWeight(remarks, importedGroup, instance, track, weight);
        assignCheckToGroup(importedGroup, new Line(tracked, Math.min(Math.abs(weight), 253)));
    }

    private void assignCheckToGroup(ImportedGroup importedGroup, Line line) {
        for (Line other : lines.keySet()) {
            boolean same = other.tracked().kind() == line.tracked().kind();
            if (same
                    && other.checkName().equals(line.checkName())
                    && other.weight() == line.weight()) {
                List<ImportedGroup> known = lines.get(other);
                if (!known.contains(importedGroup)) {
                    known.add(importedGroup);
                }
                return;
            }
        }
        lines.put(line, new ArrayList<>(List.of(importedGroup)));
    }

    private List<OutputLine> renderLines() {
        List<OutputLine> texts = new ArrayList<>();
        Map<String, Line> named = new LinkedHashMap<>();
        // A check without a weight, which is required, keeps the plain name.
        List<Line> order = new ArrayList<>(lines.keySet());
        order.sort(Comparator.comparing(line -> line.weight() != 0));
        order.forEach(line -> named.putIfAbsent(line.checkName(), line));
        lines.forEach(
                (line, dependentGroups) -> {
                    Line main = named.get(line.checkName());
                    List<ImportedGroup> remainingGroups = new ArrayList<>(dependentGroups);
                    if (!main.equals(line) && main.weight() == 0) {
                        remainingGroups.removeAll(lines.get(main));
                    }
                    SourcePosition place = line.tracked().place();
                    if (main.equals(line) || line.tracked().kind() == TrackedItem.Kind.SCRIPT) {
                        String name = main.equals(line) ? line.checkName() : weightedName(line);
                        texts.add(
                                new OutputLine(
                                        place,
                                        line.render(
                                                name,
                                                groupsOption(dependentGroups, importedGroups))));
                    } else if (remainingGroups.isEmpty()) {
                        remarks.note(
                                place,
                                "%s weight %d: the weight has no effect, because the group cannot"
                                        + " run at all while this check fails",
                                line.checkName(),
                                line.weight());
                    } else if (line.tracked().kind() == TrackedItem.Kind.INTERFACE) {
                        texts.add(
                                new OutputLine(
                                        place,
                                        carrierScriptLine(
                                                line,
                                                groupsOption(remainingGroups, importedGroups))));
                    } else {
                        remarks.reportOmitted(
                                place,
                                "%s is tracked with two weights, but only one is supported; for"
                                        + " %s, write a track_script that checks it",
                                line.checkName(),
                                remainingGroups.stream()
                                        .map(ImportedGroup::keepalivedName)
                                        .collect(Collectors.joining(", ")));
                    }
                });
        return texts;
    }

    private static String weightedName(Line line) {
        return line.checkName() + "-" + line.weight();
    }

    /** An interface can have only one track_interface line, so a script checks its carrier. */
    private static String carrierScriptLine(Line line, String groups) {
        return "track_script %s interval=1s fall=1 weight=-%d%s grep -q 1 /sys/class/net/%s/carrier"
                .formatted(weightedName(line), line.weight(), groups, line.checkName());
    }

    /** Returns the groups option; empty if the line applies to all groups. */
    static String groupsOption(List<ImportedGroup> dependentGroups, List<ImportedGroup> all) {
        return dependentGroups.size() == all.size()
                ? ""
                : dependentGroups.stream()
                        .map(ImportedGroup::haresourcesName)
                        .collect(Collectors.joining(",", " groups=", ""));
    }
}
