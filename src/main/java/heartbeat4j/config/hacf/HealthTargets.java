package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.hacf.HealthDraft.Monitored;
import heartbeat4j.config.hacf.HealthDraft.NotifyLine;
import heartbeat4j.config.hacf.HealthDraft.Tracked;
import heartbeat4j.config.model.ApplicationCheck;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.HealthConfig.Notify;
import heartbeat4j.config.model.HealthConfig.Watch;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Resolves the group and resource names that ha.cf directives refer to. */
public final class HealthTargets {
  /** The most names that a message lists; further ones are elided. */
  private static final int LISTED_MAX = 20;

  private static final Pattern SCRIPT = Pattern.compile("^IP(v6)?addr2?::");

  private final ConfigDraft configDraft;
  private final HealthDraft healthDraft;
  private final List<Group> groups;
  private final GroupLabels labels;

  private final Map<String, Target> byName = new HashMap<>();

  /** Indexed by the full text of a resource, and by its script name. */
  private final Map<String, List<Target>> byResource = new HashMap<>();

  /** Candidates for suggestions; filled at the first unknown name. */
  private final Map<String, String> byAddress = new LinkedHashMap<>();

  public HealthTargets(ConfigDraft configDraft, List<Group> groups, GroupLabels labels) {
    this.configDraft = configDraft;
    this.healthDraft = configDraft.health;
    this.groups = groups;
    this.labels = labels;
    for (Group group : groups) {
      Target groupTarget = new Target(group, Optional.empty());
      byName.put(group.name().text(), groupTarget);
      for (Resource resource : group.resources()) {
        Target resourceTarget = new Target(group, Optional.of(resource));
        Stream.of(resource.text(), resource.script(), Resource.shortenDatabases(resource.text()))
            .distinct()
            .forEach(reference ->
                byResource.computeIfAbsent(reference, _ -> new ArrayList<>()).add(resourceTarget));
      }
    }
  }

  public HealthConfig buildHealthConfig() {
    List<Monitor> monitors = new ArrayList<>();
    Map<Monitor, ApplicationCheck> applicationChecks = new HashMap<>();
    Set<Monitor> withTimeout = new HashSet<>();
    for (Map.Entry<Target, Monitored> line : resolveMonitorLines().entrySet()) {
      Monitor monitor = createMonitor(line.getValue(), line.getKey());
      monitors.add(monitor);
      if (line.getValue().options().has("timeout")) {
        withTimeout.add(monitor);
      }
      if (configDraft.mayRunHere(line.getKey().group())) {
        ApplicationCheckParser.parse(configDraft, line.getValue().options())
            .ifPresent(check -> applicationChecks.put(monitor, check));
      }
    }
    return new HealthConfig(
        resolveTrackedChecks(),
        healthDraft.trackAddressInterfaces,
        monitors,
        applicationChecks,
        withTimeout,
        healthDraft.failbackAfter.or(() -> healthDraft.preemptDelay).orElse(Duration.ZERO),
        healthDraft.failbackWindow,
        resolveNotifyCommands(),
        healthDraft.nodeSpecificChecks.stream().sorted().toList());
  }

  /** A group, or one resource of it. */
  record Target(Group group, Optional<Resource> resource) {
    private GroupName name() {
      return group.name();
    }
  }

  private List<Watch> resolveTrackedChecks() {
    List<Watch> watches = new ArrayList<>();
    Map<CheckName, Integer> lines = new HashMap<>();
    for (Tracked line : healthDraft.tracked) {
      Integer earlierLine = lines.putIfAbsent(line.name(), line.place().line());
      if (earlierLine != null) {
        line.place()
            .error(
                "line %d already defines a check named %s; choose another name,"
                    + " or list all groups in that line",
                earlierLine, ConfigText.quoted(line.name().text()));
        continue;
      }
      List<GroupName> names = resolveGroups(line.place(), line.groups());
      if (configDraft.nodes.size() > 1) {
        TrackedServiceWarning.report(line, names, groups);
      }
      watches.add(
          new Watch(
              line.probe(),
              new Check(
                  line.name(), line.fall(), line.rise(), line.weight(), names, line.required())));
    }
    return watches;
  }

  /** A line without options, as {@code ha init} writes it, yields to another for its target. */
  private Map<Target, Monitored> resolveMonitorLines() {
    Map<Target, Monitored> lines = new LinkedHashMap<>();
    for (Monitored line : healthDraft.monitored) {
      resolveOrReport(line.place(), line.target())
          .ifPresent(target -> lines.merge(target, line, HealthTargets::chooseLine));
    }
    return lines;
  }

  private static Monitored chooseLine(Monitored earlier, Monitored later) {
    if (later.options().isEmpty()) {
      return earlier;
    }
    if (!earlier.options().isEmpty()) {
      later
          .place()
          .error(
              "monitor %s: occurs twice; put all options in line %d",
              ConfigText.printable(later.target()), earlier.place().line());
    }
    return later;
  }

  private Monitor createMonitor(Monitored line, Target target) {
    Monitor monitor =
        new Monitor(
            target.name(),
            target.resource(),
            line.interval(),
            line.timeout(),
            line.fall(),
            line.rise(),
            line.restarts(),
            line.grace(),
            line.method());
    HealthConfigValidator.checkStatusAction(configDraft, line, target.group(), monitor);
    return monitor;
  }

  private List<Notify> resolveNotifyCommands() {
    List<Notify> notifies = new ArrayList<>();
    for (NotifyLine line : healthDraft.notifies) {
      List<Optional<GroupName>> names = new ArrayList<>();
      resolveGroups(line.place(), line.groups()).forEach(name -> names.add(Optional.of(name)));
      if (line.groups().isEmpty()) {
        names.add(Optional.empty());
      }
      names.forEach(name ->
          notifies.add(new Notify(line.role(), name, line.command(), line.user(), line.timeout())));
    }
    return notifies;
  }

  /** Resolves names to groups, without duplicates and in the order given. */
  private List<GroupName> resolveGroups(Place place, List<String> references) {
    Set<GroupName> names = new LinkedHashSet<>();
    references.forEach(
        reference -> resolveOrReport(place, reference).map(Target::name).ifPresent(names::add));
    return List.copyOf(names);
  }

  /**
   * Resolves a group name (its first resource), a resource, a resource's script name, or a label.
   * The label is last, so that {@code group_name nginx nginx} does not change what {@code monitor
   * nginx} checks.
   */
  Optional<Target> resolveOrReport(Place place, String reference) {
    if (byName.containsKey(reference)) {
      return Optional.of(byName.get(reference));
    }
    List<Target> found = byResource.getOrDefault(reference, List.of());
    if (found.size() == 1) {
      return Optional.of(found.getFirst());
    }
    Target labelled = byName.get(labels.resolve(reference));
    if (labelled != null) {
      return Optional.of(labelled);
    }
    reportUnresolved(place, reference, found);
    return Optional.empty();
  }

  private void reportUnresolved(Place place, String reference, List<Target> found) {
    String quotedName = ConfigText.quoted(reference);
    if (!found.isEmpty()) {
      List<String> texts =
          found.stream().map(t -> t.resource().orElseThrow().text()).distinct().toList();
      place.error(
          "%s occurs %d times in haresources; %s",
          quotedName,
          found.size(),
          texts.size() == 1
              ? "name one of its groups by the first resource of that line"
              : "write one of " + formatList(texts));
      return;
    }
    if (this.configDraft.problems.hasReachedErrorLimit()) {
      place.error("%s is not a group or resource in haresources", quotedName);
      return;
    }
    String suggestion = namesByAddress().get(addressOf(reference));
    String hint =
        suggestion == null
            ? ConfigText.didYouMean(reference, namesByAddress().values())
            : ", did you mean %s?".formatted(ConfigText.quoted(suggestion));
    place.error(
        "%s is not a group or resource in haresources%s",
        quotedName,
        hint.isEmpty()
            ? "; groups are named by their first resource: " + formatList(groupNamesToList())
            : hint);
  }

  /** The group names to list, plus one so that truncation can be detected. */
  private List<String> groupNamesToList() {
    return groups.stream().limit(LISTED_MAX + 1L).map(group -> group.name().text()).toList();
  }

  /** All known names by their bare address, for suggestions; built on first use. */
  private Map<String, String> namesByAddress() {
    if (byAddress.isEmpty()) {
      groups.forEach(group -> indexByAddress(group.name().text()));
      labels.byGroup().values().forEach(this::indexByAddress);
      for (Group group : groups) {
        for (Resource resource : group.resources()) {
          indexByAddress(resource.text());
          indexByAddress(resource.script());
        }
      }
    }
    return byAddress;
  }

  private void indexByAddress(String known) {
    byAddress.putIfAbsent(addressOf(known), known);
  }

  private static String formatList(List<String> names) {
    String listed = String.join(", ", names.subList(0, Math.min(LISTED_MAX, names.size())));
    return ConfigText.printable(listed) + (names.size() > LISTED_MAX ? ", ..." : "");
  }

  /** The address in {@code IPaddr::192.0.2.9/24/eth0}; operators often omit the rest. */
  private static String addressOf(String resource) {
    String argument = SCRIPT.matcher(resource).replaceFirst("");
    int network = argument.indexOf('/');
    return network < 0 ? argument : argument.substring(0, network);
  }
}
