package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The bundles of one haresources file. Lines that share a resource, directly or through other
 * lines, are merged into one bundle, so that the resource has one owner. Heartbeats and votes keep
 * the name of every part, because a peer with another file or release may own the parts separately.
 */
public final class Bundles {
  /** A peer's stance on a merged bundle is the first of these that it reports for any part. */
  private static final List<Stance> PRECEDENCE =
      List.of(
          Stance.OWNING, Stance.FOUND, Stance.RELEASING, Stance.ASKING, Stance.UNFIT, Stance.IDLE);

  private final Map<GroupName, Bundle> byName = new LinkedHashMap<>();
  private final Map<GroupName, GroupName> byGroup = new LinkedHashMap<>();
  private final Map<GroupName, GroupName> byPart = new LinkedHashMap<>();
  private final List<Bundle> merged;

  Bundles(Policy policy, List<Group> lines) {
    List<Bundle> parts = Bundle.of(policy, lines);
    // Heartbeat 3 takes its local resources whatever this node holds.
    boolean separate = policy.moves() == GroupMoves.AS_HEARTBEAT && policy.movesWholeResourceSets();
    for (Bundle bundle : separate ? parts : mergeBySharedResources(parts)) {
      byName.put(bundle.name(), bundle);
      bundle.groupNames().forEach(group -> byGroup.put(group, bundle.name()));
      bundle.parts().forEach(part -> byPart.put(part, bundle.name()));
    }
    merged = all().stream().filter(bundle -> bundle.parts().size() > 1).toList();
  }

  /** The connected components of the graph whose edges are shared resources. */
  private static List<Bundle> mergeBySharedResources(List<Bundle> parts) {
    Map<String, List<Bundle>> partsByKey = new TreeMap<>();
    for (Bundle part : parts) {
      colocationKeys(part)
          .forEach(key -> partsByKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(part));
    }
    Set<GroupName> seen = new LinkedHashSet<>();
    List<Bundle> bundles = new ArrayList<>();
    for (Bundle first : parts) {
      if (!seen.add(first.name())) {
        continue;
      }
      List<Bundle> component = new ArrayList<>(List.of(first));
      for (int i = 0; i < component.size(); i++) {
        colocationKeys(component.get(i)).stream()
            .map(partsByKey::remove)
            .filter(Objects::nonNull)
            .flatMap(List::stream)
            .filter(other -> seen.add(other.name()))
            .forEach(component::add);
      }
      bundles.add(Bundle.merge(component));
    }
    return bundles;
  }

  private static List<String> colocationKeys(Bundle part) {
    return part.groups().stream()
        .flatMap(line -> ResourceIdentity.colocationKeys(line).stream())
        .toList();
  }

  Collection<Bundle> all() {
    return byName.values();
  }

  boolean contains(GroupName bundle) {
    return byName.containsKey(bundle);
  }

  public boolean hasGroup(GroupName group) {
    return byGroup.containsKey(group);
  }

  boolean isMergedIntoAnother(GroupName part) {
    return byPart.containsKey(part) && !contains(part);
  }

  /** The name of the bundle with this group or part; an unknown name is returned unchanged. */
  public GroupName bundleNameOf(GroupName name) {
    return byGroup.getOrDefault(name, byPart.getOrDefault(name, name));
  }

  /** The groups in the bundles with these names. */
  public List<GroupName> groupsOf(List<GroupName> names) {
    List<GroupName> groups = new ArrayList<>();
    for (GroupName name : names) {
      if (byName.containsKey(name)) {
        groups.addAll(byName.get(name).groupNames());
      }
    }
    return groups;
  }

  /** The groups of the bundles whose reported stance matches the predicate. */
  public List<GroupName> groupsOf(List<OwnershipReport.Entry> entries, Predicate<Stance> stance) {
    return groupsOf(
        entries.stream()
            .filter(it -> stance.test(it.stance()))
            .map(OwnershipReport.Entry::group)
            .toList());
  }

  /** The candidacies by part name, since each part is voted on. */
  <T> Map<GroupName, T> indexByPart(Map<GroupName, T> candidacies) {
    if (merged.isEmpty()) {
      return candidacies;
    }
    Map<GroupName, T> all = new LinkedHashMap<>(candidacies);
    byPart.forEach((part, bundle) -> all.put(part, candidacies.get(bundle)));
    return all;
  }

  /** Summarizes a peer's reports on the parts of each merged bundle under the bundle's name. */
  public OwnershipReport withMergedBundleEntries(OwnershipReport report) {
    if (merged.isEmpty()) {
      return report;
    }
    Map<GroupName, OwnershipReport.Entry> entries = indexByGroup(report);
    for (Bundle bundle : merged) {
      List<OwnershipReport.Entry> parts = entriesOfParts(bundle, entries);
      if (!parts.isEmpty()) {
        entries.put(bundle.name(), mergePartEntries(bundle.name(), parts));
      }
    }
    return report.withEntries(
        entries.values().stream().limit(OwnershipReport.ENTRIES_MAX).toList());
  }

  private static OwnershipReport.Entry mergePartEntries(
      GroupName name, List<OwnershipReport.Entry> parts) {
    List<NodeName> votes = parts.stream().flatMap(it -> it.vote().stream()).distinct().toList();
    // A part without a vote is no objection: a reload may just have added it.
    boolean agreed = votes.size() == 1 && parts.getFirst().group().equals(name);
    return new OwnershipReport.Entry(
        name,
        parts.stream()
            .map(OwnershipReport.Entry::stance)
            .min(Comparator.comparingInt(PRECEDENCE::indexOf))
            .orElseThrow(),
        agreed ? parts.getFirst().vote() : Optional.empty(),
        prevailingHandover(parts));
  }

  /** An automatic move takes precedence: the other parts may only have been requested to follow. */
  private static Optional<Handover> prevailingHandover(List<OwnershipReport.Entry> parts) {
    return parts.stream()
        .flatMap(it -> it.handover().stream())
        .min(Comparator.comparing(Handover::manual));
  }

  /** The parts that a peer omits from a handover to this node, each mapped to that handover. */
  public Map<GroupName, Handover> partsOmittedFromHandover(OwnershipReport report, NodeName self) {
    Map<GroupName, Handover> missing = new TreeMap<>();
    if (merged.isEmpty()) {
      return missing;
    }
    Map<GroupName, OwnershipReport.Entry> entries = indexByGroup(report);
    for (Bundle bundle : merged) {
      List<OwnershipReport.Entry> parts = entriesOfParts(bundle, entries);
      Optional<Handover> handover = prevailingHandover(parts).filter(it -> it.to().equals(self));
      for (OwnershipReport.Entry part : parts) {
        if (handover.isPresent() && part.handover().isEmpty()) {
          missing.put(part.group(), handover.get());
        }
      }
    }
    return missing;
  }

  private static Map<GroupName, OwnershipReport.Entry> indexByGroup(OwnershipReport report) {
    Map<GroupName, OwnershipReport.Entry> entries = new LinkedHashMap<>();
    report.entries().forEach(entry -> entries.putIfAbsent(entry.group(), entry));
    return entries;
  }

  private static List<OwnershipReport.Entry> entriesOfParts(
      Bundle bundle, Map<GroupName, OwnershipReport.Entry> entries) {
    return bundle.parts().stream().map(entries::get).filter(Objects::nonNull).toList();
  }
}
