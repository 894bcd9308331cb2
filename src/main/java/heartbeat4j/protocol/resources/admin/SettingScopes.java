package heartbeat4j.protocol.resources.admin;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.AdminSetting.Kind;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides what maintenance and disable settings cover in this node's haresources. A setting lists
 * resources, so the result does not depend on which reloads a node has seen, nor on their order.
 *
 * <ul>
 *   <li>A line that names a resource in maintenance is in maintenance. The operator may then move
 *       its other resources too, so they join the setting, and stay in it if the line is split.
 *   <li>A line runs up to its first disabled resource. Resources of other lines never join the
 *       setting, so a merge does not stop what is to the left.
 * </ul>
 */
record SettingScopes(GroupTargets targets, SettingStore store) {
  /** The groups of these maintenance targets, whether their maintenance is on or ending. */
  SortedSet<GroupName> affectedGroups(Collection<String> ids) {
    List<Group> lines = new ArrayList<>();
    for (String id : ids) {
      targets.findGroup(id).ifPresent(lines::add);
      store.findMaintenance(id).ifPresent(it -> lines.addAll(targets.linesCoveredBy(it)));
    }
    SortedSet<GroupName> names = new TreeSet<>();
    if (ids.contains(GroupTargets.CLUSTER_ID)) {
      targets.groups().forEach(it -> names.add(it.name()));
    } else if (!lines.isEmpty()) {
      targets.withLinesSharingResources(lines).forEach(it -> names.add(it.name()));
    }
    return names;
  }

  /**
   * The resources that join a setting that is on. One from an earlier release has none yet.
   *
   * @param known the resources of the previous haresources; a new one is disabled with its line
   */
  SortedSet<String> resourcesToAdd(AdminSetting setting, Set<String> known) {
    Kind kind = setting.key().kind();
    SortedSet<String> joining = new TreeSet<>();
    for (Group line : targets.linesCoveredBy(setting)) {
      SortedSet<String> own = resourcesInScope(kind, line);
      if (kind == Kind.MAINTENANCE
          || setting.resources().isEmpty()
          || own.stream().filter(known::contains).allMatch(setting.resources()::contains)) {
        joining.addAll(own);
      }
    }
    return joining;
  }

  /** The resources that a command for this line refers to. */
  SortedSet<String> resourcesInScope(Kind kind, Group line) {
    SortedSet<String> resources = new TreeSet<>();
    linesInScope(kind, line).forEach(it -> resources.addAll(targets.trackedResources(kind, it)));
    return resources;
  }

  /** The lines that a command for this line refers to. */
  List<Group> linesInScope(Kind kind, Group line) {
    return kind == Kind.MAINTENANCE
        ? targets.withLinesSharingResources(List.of(line))
        : List.of(line);
  }

  /** One line for each part of the setting that an operator can end separately. */
  List<Group> independentLines(AdminSetting setting) {
    List<Group> parts = new ArrayList<>();
    Set<GroupName> included = new TreeSet<>();
    for (Group line : targets.linesCoveredBy(setting)) {
      if (!included.contains(line.name())) {
        parts.add(line);
        linesInScope(setting.key().kind(), line).forEach(it -> included.add(it.name()));
      }
    }
    return parts;
  }

  /**
   * Where one of the setting's lines ends: at its first disabled resource. Empty if the setting
   * covers the whole line, as it does if only shared or stateless resources would be left.
   */
  Optional<Resource> firstDisabledResource(AdminSetting setting, Group line) {
    if (setting.key().kind() != Kind.DISABLED
        || targets.findGroup(setting.key()).equals(Optional.of(line))) {
      return Optional.empty();
    }
    List<String> sums = line.resources().stream().map(targets::resourceChecksum).toList();
    int at = 0;
    while (!setting.resources().contains(sums.get(at))) {
      at++;
    }
    return Collections.disjoint(sums.subList(0, at), targets.trackedResources(Kind.DISABLED, line))
        ? Optional.empty()
        : Optional.of(line.resources().get(at));
  }

  /**
   * What is left of a setting when it is ended for one line: the other lines with its resources,
   * under the target of the first.
   */
  Optional<AdminSetting> settingWithoutLine(AdminSetting setting, Group ended) {
    Kind kind = setting.key().kind();
    List<Group> unit = linesInScope(kind, ended);
    Set<String> rest = new TreeSet<>(setting.resources());
    unit.forEach(line -> line.resources().forEach(it -> rest.remove(targets.resourceChecksum(it))));
    AdminSetting reduced = setting.withResources(rest);
    return targets.linesCoveredBy(reduced).stream()
        .filter(line -> !unit.contains(line))
        .findFirst()
        .map(line ->
            firstDisabledResource(reduced, line)
                .map(GroupTargets::targetOf)
                .orElseGet(() -> targets.targetOf(line.name())))
        .map(target -> reduced.withKey(new AdminSetting.SettingKey(kind, target)));
  }
}
