package heartbeat4j.protocol.resources.admin;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.AdminSetting.Kind;
import heartbeat4j.protocol.model.ControlCharacters;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.safety.resourcechange.ConfigChecksums;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Maps the targets and resources of settings to the lines of one haresources file. */
final class GroupTargets {
  static final String CLUSTER_ID = targetId(AdminSetting.CLUSTER);

  private final List<Group> groups;

  // Filled on first use, since most clusters have no settings.
  private final Map<GroupName, String> targets = new TreeMap<>();
  private final Map<String, Group> byId = new TreeMap<>();
  private final Map<Resource, String> checksums = new LinkedHashMap<>();
  private final Map<String, Set<Group>> byResource = new TreeMap<>();
  private final Map<String, List<Group>> byExclusiveKey = new TreeMap<>();

  GroupTargets(List<Group> groups) {
    this.groups = groups;
  }

  List<Group> groups() {
    return groups;
  }

  /** See {@link AdminSetting.SettingKey#target}. */
  String targetOf(GroupName group) {
    if (targets.isEmpty()) {
      Map<String, Integer> uses = new TreeMap<>();
      groups.forEach(it -> uses.merge(firstResourceKey(it), 1, Integer::sum));
      for (Group it : groups) {
        String target =
            uses.get(firstResourceKey(it)) == 1 ? firstResourceKey(it) : "=" + it.name();
        targets.put(it.name(), ControlCharacters.asciiToQuestionMarks(target));
      }
    }
    return targets.getOrDefault(group, "=" + group);
  }

  /** The target of a line that would begin with this resource. */
  static String targetOf(Resource resource) {
    return ControlCharacters.asciiToQuestionMarks(resource.key().what());
  }

  private static String firstResourceKey(Group group) {
    return group.resources().getFirst().key().what();
  }

  /** The target as written in the group's haresources line. */
  static String displayName(String target) {
    return target.replaceAll("^=|::$", "");
  }

  static String targetId(String target) {
    return ConfigChecksums.checksum(target);
  }

  Optional<Group> findGroup(String id) {
    if (byId.isEmpty()) {
      groups.forEach(it -> byId.put(targetId(targetOf(it.name())), it));
    }
    return Optional.ofNullable(byId.get(id));
  }

  /** The line that a setting's target names; never one for the cluster or a node. */
  Optional<Group> findGroup(AdminSetting.SettingKey key) {
    return key.isForGroup() ? findGroup(targetId(key.target())) : Optional.empty();
  }

  /** See {@link AdminSetting#resources}. */
  String resourceChecksum(Resource resource) {
    return checksums.computeIfAbsent(resource, it -> targetId(ResourceIdentity.of(it).name()));
  }

  /** The checksums of all resources in the file. */
  Set<String> allResourceChecksums() {
    return linesByResource().keySet();
  }

  private Map<String, Set<Group>> linesByResource() {
    if (byResource.isEmpty()) {
      for (Group line : groups) {
        for (Resource it : line.resources()) {
          byResource.computeIfAbsent(resourceChecksum(it), _ -> new LinkedHashSet<>()).add(line);
        }
      }
    }
    return byResource;
  }

  /**
   * The resources of a line that a setting follows. Maintenance leaves out a service that runs on
   * several nodes, and a disabled group leaves every shared resource running.
   */
  SortedSet<String> trackedResources(Kind kind, Group line) {
    SortedSet<String> tracked = new TreeSet<>();
    for (Resource resource : line.resources()) {
      Set<Group> users = linesByResource().get(resourceChecksum(resource));
      boolean oneNode =
          users.stream().allMatch(it -> it.preferredNode().equals(line.preferredNode()));
      boolean exclusive = ResourceIdentity.of(resource).kind().isExclusive(oneNode);
      if (exclusive && (kind == Kind.MAINTENANCE || users.size() == 1)) {
        tracked.add(resourceChecksum(resource));
      }
    }
    return tracked;
  }

  /** The line of the setting's target first, then the lines that name one of its resources. */
  List<Group> linesCoveredBy(AdminSetting setting) {
    Set<Group> lines = new LinkedHashSet<>();
    findGroup(setting.key()).ifPresent(lines::add);
    setting
        .resources()
        .forEach(it -> lines.addAll(linesByResource().getOrDefault(it, Collections.emptySet())));
    return List.copyOf(lines);
  }

  /** These lines, and those whose scripts would touch their resources, directly or in a chain. */
  List<Group> withLinesSharingResources(Collection<Group> lines) {
    if (byExclusiveKey.isEmpty()) {
      for (Group line : groups) {
        for (String key : ResourceIdentity.colocationKeys(line)) {
          byExclusiveKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(line);
        }
      }
    }
    Set<Group> found = new LinkedHashSet<>(lines);
    List<Group> all = new ArrayList<>(found);
    for (int i = 0; i < all.size(); i++) {
      for (String key : ResourceIdentity.colocationKeys(all.get(i))) {
        byExclusiveKey.get(key).stream().filter(found::add).forEach(all::add);
      }
    }
    return all;
  }
}
