package heartbeat4j.protocol.model.policy;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Two lines of haresources that damage each other's storage, whatever protection the cluster has.
 *
 * @param subject the name of the shared resource, or the outer mount point
 */
public record StorageConflict(Kind kind, GroupName group, GroupName other, String subject) {
  /** How the lines conflict. */
  public enum Kind {
    /** Lines of different nodes name one exclusive resource, so both nodes start it. */
    ON_TWO_NODES,
    /** The stop of the other group unmounts this group's file system too. */
    MOUNTED_BELOW
  }

  public static List<StorageConflict> of(Policy policy) {
    return of(policy.groups(), policy.fencing().exclusivity());
  }

  public static List<StorageConflict> of(List<Group> groups, Exclusivity exclusivity) {
    List<StorageConflict> conflicts = new ArrayList<>();
    Map<String, Group> firstUsers = new LinkedHashMap<>();
    Map<String, Group> byMountPoint = new LinkedHashMap<>();
    groups.forEach(group -> mountPoints(group).forEach(it -> byMountPoint.put(it, group)));
    for (Group group : groups) {
      for (Resource resource : group.resources().stream().filter(exclusivity::includes).toList()) {
        String name = ResourceIdentity.of(resource).name();
        Group first = firstUsers.computeIfAbsent(name, _ -> group);
        if (!first.preferredNode().equals(group.preferredNode())) {
          conflicts.add(new StorageConflict(Kind.ON_TWO_NODES, group.name(), first.name(), name));
        }
      }
      for (String directory : directoriesAbove(mountPoints(group))) {
        if (byMountPoint.containsKey(directory)) {
          GroupName outer = byMountPoint.get(directory).name();
          conflicts.add(new StorageConflict(Kind.MOUNTED_BELOW, group.name(), outer, directory));
        }
      }
    }
    return conflicts;
  }

  private static List<String> mountPoints(Group group) {
    return group.resources().stream()
        .flatMap(it -> ResourceIdentity.withMountPoint(it).stream().skip(1))
        .map(ResourceIdentity::name)
        .toList();
  }

  /** Without the group's own mount points. */
  private static List<String> directoriesAbove(List<String> own) {
    List<String> above = new ArrayList<>();
    for (String path : own) {
      for (int end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
        above.add(path.substring(0, end));
      }
    }
    return above.stream().distinct().filter(it -> !own.contains(it)).toList();
  }
}
