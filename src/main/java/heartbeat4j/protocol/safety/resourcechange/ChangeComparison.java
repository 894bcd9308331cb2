package heartbeat4j.protocol.safety.resourcechange;

import static heartbeat4j.protocol.safety.resourcechange.ConfigChecksums.checksum;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ChangeSummary;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.step.LoadedChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Compares this node's configuration with that of a node that has another applied change. */
public record ChangeComparison(LoadedChange loaded) {
  /** Stands for the change of a node that has taken part in none. */
  public static String noChangeId(NodeName node) {
    return checksum("none " + node);
  }

  /** Describes this node's configuration as the result of that change. */
  public ChangeSummary summarize(String id, SortedSet<String> earlier, Collection<String> copied) {
    SortedMap<String, String> files = new TreeMap<>(loaded.files());
    files.keySet().retainAll(copied);
    if (files.size() > ChangeSummary.ENTRIES_MAX) {
      return new ChangeSummary(
          id, earlier, ChangeSummary.MANY, ChangeSummary.MANY, new TreeSet<>(), new TreeMap<>());
    }
    SortedSet<String> resources = new TreeSet<>();
    loaded.groups().forEach(line -> resources.addAll(definitionsOf(line)));
    if (resources.size() > ChangeSummary.ENTRIES_MAX) {
      resources.clear();
      resources.add(ChangeSummary.MANY);
    }
    return new ChangeSummary(id, earlier, linesChecksum(), loaded.settings(), resources, files);
  }

  /** Whether this node has everything that the summary describes. */
  public boolean matches(ChangeSummary other) {
    return other.lines().equals(linesChecksum())
        && other.settings().equals(loaded.settings())
        && other.files().keySet().stream().noneMatch(name -> differs(name, other));
  }

  /** The groups with a resource that the other node lacks, or defines in another way. */
  public SortedSet<GroupName> findRedefinedGroups(ChangeSummary other) {
    boolean sameLines = other.lines().equals(linesChecksum());
    SortedSet<GroupName> groups = new TreeSet<>();
    for (Group line : loaded.groups()) {
      List<String> files = loaded.definitions().getOrDefault(line.name(), List.of());
      if (!(sameLines || other.resources().containsAll(definitionsOf(line)))
          || files.stream().anyMatch(name -> differs(name, other))) {
        groups.add(line.name());
      }
    }
    return groups;
  }

  /** A file that was not copied, such as a package's script, may differ between the nodes. */
  private boolean differs(String name, ChangeSummary other) {
    return other.files().containsKey(name)
        && !other.files().get(name).equals(loaded.files().get(name));
  }

  /**
   * A service that gains storage to its left has other data, so that storage is a part of it. So is
   * its group: under a former name, it would compete with the present group, which has other votes.
   */
  private static List<String> definitionsOf(Group line) {
    List<String> definitions = new ArrayList<>();
    StringBuilder storage = new StringBuilder();
    for (Resource resource : line.resources()) {
      String below = ResourceIdentity.isDependency(resource) ? storage.toString() : "";
      definitions.add(checksum(line.resources().getFirst().key() + " " + below + resource.key()));
      if (ResourceIdentity.of(resource).kind() == ResourceIdentity.Kind.STORAGE) {
        storage.append(resource.key()).append(' ');
      }
    }
    return definitions;
  }

  private String linesChecksum() {
    return checksum(
        loaded.groups().stream()
            .map(it -> it.order() + " " + it.resources().stream().map(Resource::key).toList())
            .sorted()
            .toList()
            .toString());
  }
}
