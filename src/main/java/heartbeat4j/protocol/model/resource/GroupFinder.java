package heartbeat4j.protocol.model.resource;

import java.util.List;
import java.util.function.Predicate;

/** Finds the group that an operator means: by its name, or by a resource, address or script. */
public final class GroupFinder {
  private GroupFinder() {}

  /** The name is usable if exactly one group matches. */
  public static List<Group> findMatches(List<Group> groups, String name) {
    List<Group> named = groups.stream().filter(it -> it.name().text().equals(name)).toList();
    if (!named.isEmpty() || name.replace(":", "").isEmpty()) {
      return named;
    }
    List<Group> exact = groupsWithResource(groups, it -> it.text().equals(name));
    if (!exact.isEmpty()) {
      return exact;
    }
    String asResource = Resource.parse(name).key().what();
    String asIpv6 = Resource.parse("IPv6addr::" + name).key().what();
    return groupsWithResource(
        groups,
        it ->
            it.script().equals(name)
                || it.isDatabaseCalled(name)
                || it.key().what().equals(asResource)
                || it.key().what().equals(asIpv6));
  }

  private static List<Group> groupsWithResource(List<Group> groups, Predicate<Resource> rule) {
    return groups.stream().filter(it -> it.resources().stream().anyMatch(rule)).toList();
  }

  /** The error message for a name that matches no group, or several. */
  public static String noUniqueMatchMessage(List<Group> groups, String name) {
    List<GroupName> found = findMatches(groups, name).stream().map(Group::name).toList();
    return found.isEmpty()
        ? new GroupName(name).notFoundMessage(groups.stream().map(Group::name).toList())
        : "%s occurs in %d groups; name one of %s".formatted(name, found.size(), found);
  }
}
