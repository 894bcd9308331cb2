package heartbeat4j.tools.migrate;

import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.ShellText;
import heartbeat4j.tools.migrate.keepalived.TrackReference;
import heartbeat4j.tools.migrate.keepalived.TrackedItem;
import heartbeat4j.tools.migrate.keepalived.VirtualAddress;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the health check directives of ha.cf: scripts, processes, files and interfaces. */
final class HealthDirectiveWriter {
  static final String TRACKING_OFF = "track_interface off";

  private final KeepalivedConfig host;
  private final List<ImportedGroup> importedGroups;
  private final Remarks remarks;

  /** Each distinct health check, with the groups that depend on it. */
  private final Map<Line, Set<ImportedGroup>> lines = new LinkedHashMap<>();

  /** For each check name, the different checks that want it; equal items share one. */
  private final Map<String, Map<Definition, NamedItem>> checksByName = new HashMap<>();

  /** The tracked processes, files and interfaces, whose checks cannot have another name. */
  private final Set<String> fixedNames;

  /** The titles of the items that some instance tracks. */
  private final Set<String> trackedTitles = new HashSet<>();

  private Optional<OutputLine> trackingOffLine = Optional.empty();

  private HealthDirectiveWriter(
      KeepalivedConfig host, List<ImportedGroup> importedGroups, Remarks remarks) {
    this.host = host;
    this.importedGroups = importedGroups;
    this.remarks = remarks;
    this.fixedNames =
        host.instances.stream()
            .flatMap(instance -> instance.checks.values().stream())
            .filter(check -> check.kind() != TrackedItem.Kind.SCRIPT)
            .flatMap(check -> check.item().target().stream())
            .collect(Collectors.toSet());
  }

  /** What an item checks, and how. */
  private record Definition(TrackedItem.Kind kind, String target, String settings) {}

  /** An item with the unique name of its check. */
  private record NamedItem(TrackedItem item, String checkName) {}

  /** One health check directive, without its groups option. */
  private record Line(TrackedItem tracked, String checkName, int weight) {
    private String render(String name, String groups) {
      String weightOption = weight == 0 ? " required=yes" : " weight=-" + weight;
      String settings = tracked.settings() + weightOption + groups;
      return tracked.kind() == TrackedItem.Kind.SCRIPT
          ? "track_script " + name + settings + " " + tracked.target().orElseThrow()
          : tracked.kind().keyword() + " " + name + settings;
    }
  }

  static List<OutputLine> of(
      KeepalivedConfig host, List<ImportedGroup> importedGroups, Remarks remarks) {
    HealthDirectiveWriter health = new HealthDirectiveWriter(host, importedGroups, remarks);
    importedGroups.forEach(health::addGroupChecks);
    host.trackedItems().forEach(health::reportUnused);
    List<OutputLine> texts = health.renderLines();
    health.trackingOffLine.ifPresent(texts::add);
    return texts;
  }

  private void reportUnused(TrackedItem tracked) {
    if (!trackedTitles.contains(tracked.title())) {
      markReported(tracked);
      remarks.note(tracked.place(), "%s: no vrrp_instance tracks it", tracked.name());
    } else if (!host.withDefaultWeight.contains(tracked.title())) {
      tracked
          .weightPlace()
          .ifPresent(place ->
              remarks.note(
                  place,
                  "weight %d: every reference to %s overrides this weight",
                  tracked.weight(),
                  tracked.name()));
    }
  }

  private static void markReported(TrackedItem tracked) {
    tracked.block().ifPresent(Statement::markReported);
  }

  private void addGroupChecks(ImportedGroup group) {
    for (VrrpInstance member : group.members()) {
      Optional<VrrpInstance> own = host.sameInstanceAs(member);
      own.ifPresent(it -> it.checks.values().forEach(check -> addCheck(group, it, check)));
      // A host without this instance can now run the group too, so it needs the link check.
      if (own.isEmpty() && tracksInterface(member, member.device)) {
        addCheck(group, member, TrackReference.toInterface(member.place, member.device));
      }
      VrrpInstance instance = own.orElse(member);
      if (trackingOffLine.isEmpty() && hasUntrackedInterface(instance)) {
        // Disable automatic tracking; every tracked interface has an explicit line.
        trackingOffLine = Optional.of(new OutputLine(instance.place, TRACKING_OFF));
      }
    }
  }

  private static boolean hasUntrackedInterface(VrrpInstance instance) {
    return Stream.concat(
            Stream.of(instance.device), instance.addresses.stream().map(VirtualAddress::device))
        .anyMatch(device -> !device.equals("lo") && !tracksInterface(instance, device));
  }

  private static boolean tracksInterface(VrrpInstance instance, String device) {
    return instance.checks.containsKey(TrackReference.toInterface(instance.place, device).title());
  }

  private void addCheck(ImportedGroup group, VrrpInstance instance, TrackReference check) {
    trackedTitles.add(check.title());
    if (!check.isImportable()) {
      reportNotImportable(check);
      return;
    }
    Optional<NamedItem> named = assignName(check);
    if (named.isEmpty()) {
      return;
    }
    IneffectiveSettings.checkWeight(remarks, group, instance, check);
    // With this weight, any positive value in a file is a fault.
    boolean required =
        check.kind() == TrackedItem.Kind.FILE
            && -check.weight() > TrackReference.FILE_ADJUSTMENT_MAX;
    int weight = required ? 0 : Math.min(Math.abs(check.weight()), Check.WEIGHT_MAX);
    Line line = new Line(named.get().item(), named.get().checkName(), weight);
    lines.computeIfAbsent(line, _ -> new LinkedHashSet<>()).add(group);
  }

  /**
   * A script whose name is taken gets a number. Any other check is named after its target, so a
   * second definition is reported, and the result is empty.
   */
  private Optional<NamedItem> assignName(TrackReference check) {
    TrackedItem item = check.item();
    Definition definition =
        new Definition(item.kind(), item.target().orElseThrow(), item.settings());
    boolean script = item.kind() == TrackedItem.Kind.SCRIPT;
    String name = script ? ShellText.sanitizeName(item.name()) : definition.target();
    // No sanitized name contains "@", so a numbered one is unique.
    boolean yields = script && fixedNames.contains(name);
    Map<Definition, NamedItem> known =
        checksByName.computeIfAbsent(yields ? name + "@" : name, _ -> new HashMap<>());
    if (!script && !known.isEmpty() && !known.containsKey(definition)) {
      markReported(item);
      remarks.reportOmitted(
          check.place(),
          "%s: %s is already tracked with other settings, and can have only one line in"
              + " ha.cf; write a track_script that checks it",
          check.title(),
          name);
      return Optional.empty();
    }
    int number = known.size() + (yields ? 2 : 1);
    known.putIfAbsent(definition, new NamedItem(item, number == 1 ? name : name + "@" + number));
    return Optional.of(known.get(definition));
  }

  private void reportNotImportable(TrackReference check) {
    TrackedItem item = check.item();
    markReported(item);
    if (item.target().isEmpty()) {
      remarks.reportOmitted(
          check.place(),
          "%s: not tracked, because its definition on line %d was not imported",
          check.title(),
          item.place().line());
    } else if (check.reverse()) {
      remarks.reportOmitted(
          check.place(),
          "%s: reverse is not supported; use a script with the opposite exit status",
          check.title());
    } else {
      remarks.reportOmitted(
          check.place(),
          "%s: keepalived adds the file's value to the priority, but heartbeat has no"
              + " priorities; \"track_file %s\" makes a node unhealthy while the"
              + " value is not 0",
          check.title(),
          item.target().get());
    }
  }

  private List<OutputLine> renderLines() {
    List<OutputLine> texts = new ArrayList<>();
    Map<String, Line> named = new LinkedHashMap<>();
    // A check without a weight, which is required, keeps the plain name.
    List<Line> order = new ArrayList<>(lines.keySet());
    order.sort(Comparator.comparing(line -> line.weight() != 0));
    order.forEach(line -> named.putIfAbsent(line.checkName(), line));
    lines.forEach((line, dependentGroups) -> {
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
                place, line.render(name, groupsOption(dependentGroups, importedGroups))));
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
                place, carrierScriptLine(line, groupsOption(remainingGroups, importedGroups))));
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
  static String groupsOption(Collection<ImportedGroup> dependentGroups, List<ImportedGroup> all) {
    return dependentGroups.size() == all.size()
        ? ""
        : dependentGroups.stream()
            .map(ImportedGroup::haresourcesName)
            .collect(Collectors.joining(",", " groups=", ""));
  }
}
