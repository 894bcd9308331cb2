package heartbeat4j.daemon.storage;

import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.DrbdState;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads the output of {@code drbdsetup events2 --now}, which DRBD 8.4 and 9 have in common. */
public final class DrbdStates {
  private static final String ALL = "all";

  private DrbdStates() {}

  /** The argument of each {@code drbddisk} that may run here, with its groups. */
  public static Map<String, Set<GroupName>> findNames(Policy policy) {
    Map<String, Set<GroupName>> names = new TreeMap<>();
    for (Group group : policy.groups()) {
      for (Resource resource : group.resources()) {
        if (resource.script().equals(DrbdState.SCRIPT)
            && policy.allowedOwners(group).contains(policy.self())) {
          String name = resource.arguments().stream().findFirst().orElse(ALL).split("/", 2)[0];
          // Any other name could be taken for an option, and could not be part of a check's name.
          if (name.matches("\\w[!-~]*")) {
            names.computeIfAbsent(name, _ -> new TreeSet<>()).add(group.name());
          }
        }
      }
    }
    return names;
  }

  /** A name that the output lacks is down, and so is "all" if no resource is up. */
  public static List<DrbdState> parse(String output, Map<String, Set<GroupName>> names) {
    List<List<String>> lines = output.lines().map(it -> List.of(it.split(" "))).toList();
    Map<String, Set<GroupName>> resources = new TreeMap<>();
    names.forEach((name, groups) -> {
      List<String> found = name.equals(ALL) ? values(lines, "resource", "name:") : List.of();
      for (String resource : found.isEmpty() ? List.of(name) : found) {
        resources.computeIfAbsent(resource, _ -> new TreeSet<>()).addAll(groups);
      }
    });
    List<DrbdState> states = new ArrayList<>();
    resources.forEach((name, groups) -> {
      List<List<String>> own = lines.stream().filter(it -> it.contains("name:" + name)).toList();
      states.add(
          new DrbdState(
              name,
              List.copyOf(groups),
              values(own, "resource", "role:").stream().findFirst().orElse(DrbdState.DOWN),
              values(own, "device", "disk:"),
              values(own, "peer-device", "peer-disk:"),
              values(own, "connection", "role:").contains("Primary")));
    });
    return states;
  }

  /** A line has the form "exists OBJECT KEY:VALUE ...". A client is meant to have no disk. */
  private static List<String> values(List<List<String>> lines, String object, String key) {
    return lines.stream()
        .filter(it -> it.indexOf(object) == 1)
        .filter(it -> Stream.of("client:yes", "peer-client:yes").noneMatch(it::contains))
        .flatMap(List::stream)
        .filter(it -> it.startsWith(key))
        .map(it -> it.substring(key.length()))
        .toList();
  }
}
