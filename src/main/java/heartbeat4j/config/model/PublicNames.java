package heartbeat4j.config.model;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Assigns unique names that contain no resource arguments, which can hold passwords.
 *
 * <p>A name that is already taken gets a number: {@code Svc}, {@code Svc-2}. So appending a line to
 * haresources renames no group. A digest of the arguments would not depend on the order, but it
 * would change with a password and allow guessing it offline.
 */
public final class PublicNames {
  /** For each assigned name, the last number that was appended to it; 1 for none. */
  private final Map<String, Integer> taken = new HashMap<>();

  /** The public name of each group by its internal name, in the given order. */
  public static Map<String, String> ofGroups(List<Group> groups) {
    PublicNames names = new PublicNames();
    Map<String, String> all = new LinkedHashMap<>();
    groups.forEach(group -> all.put(group.name().text(), names.assignUnique(preferredName(group))));
    return all;
  }

  /** The first virtual IP, else the first resource without arguments, else the first script. */
  public static String preferredName(Group group) {
    Optional<Resource> withoutArguments = Optional.empty();
    for (Resource resource : group.resources()) {
      if (resource.isVirtualIp()) {
        return resource.publicName();
      }
      if (withoutArguments.isEmpty() && resource.arguments().isEmpty()) {
        withoutArguments = Optional.of(resource);
      }
    }
    return ConfigText.printable(withoutArguments.orElse(group.resources().getFirst()).script());
  }

  /** The address of a virtual IP, else the script. */
  public static String ofResource(Resource resource) {
    return ConfigText.printable(resource.publicName());
  }

  /** For text that may be a truncated resource, such as the name of a monitor. */
  public static String withoutArguments(String text) {
    int arguments = text.indexOf("::");
    return ConfigText.printable(arguments < 0 ? text : text.substring(0, arguments));
  }

  /** Returns that name, with a number if this instance has already assigned it. */
  public String assignUnique(String name) {
    String unique = name;
    while (taken.putIfAbsent(unique, 1) != null) {
      unique = name + "-" + taken.merge(name, 1, Integer::sum);
    }
    return unique;
  }
}
