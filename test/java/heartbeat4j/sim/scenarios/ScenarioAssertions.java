package heartbeat4j.sim.scenarios;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.sim.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Evaluates the "assert" commands of a scenario, as described in test/scenarios/README.md. They
 * concern what has happened on the simulated hosts, never what a daemon logs or believes.
 */
final class ScenarioAssertions {
  private static final String NONE = "none";

  private ScenarioAssertions() {}

  /** Returns what has happened instead, or empty if the assertion holds. */
  static Optional<String> findDeviation(World world, String... words) {
    String actual =
        switch (words[1]) {
          case "hosts" -> "hosts " + words[2] + " " + hostsOf(world, Resource.parse(words[2]));
          case "order" -> "order " + words[2] + " " + orderOn(world, words);
          case "fenced" -> "fenced " + names(world.hostHistory().fenced());
          case "self-fenced" -> "self-fenced " + names(world.hostHistory().selfFenced());
          default -> throw new IllegalArgumentException("no such assertion: " + words[1]);
        };
    String expected = String.join(" ", List.of(words).subList(1, words.length));
    return actual.equals(expected) ? Optional.empty() : Optional.of(actual);
  }

  private static String hostsOf(World world, Resource resource) {
    List<Set<NodeName>> history = world.hostHistory().hostsOf(resource);
    // A misspelled resource has never run either.
    if (history.isEmpty() && !isConfigured(world, resource)) {
      throw new IllegalArgumentException("no such resource: " + resource);
    }
    return join(history.stream().map(it -> join(it.stream().map(NodeName::text).sorted(), "+")));
  }

  /** The words are "assert order HOST start disk, start db"; other resources are left out. */
  private static String orderOn(World world, String... words) {
    Map<String, String> namesById = new HashMap<>();
    for (int i = 4; i < words.length; i += 2) {
      String name = words[i].replace(",", "");
      namesById.put(Resource.parse(name).key().what(), name);
    }
    if (namesById.isEmpty()) {
      throw new IllegalArgumentException("the order names no resource");
    }
    return join(
        world.hostHistory().changesOn(NodeName.of(words[2])).stream()
            .filter(it -> namesById.containsKey(it.id()))
            .map(it -> (it.runs() ? "start " : "stop ") + namesById.get(it.id())));
  }

  private static boolean isConfigured(World world, Resource resource) {
    return world.machines().stream()
        .flatMap(machine -> machine.groups().stream())
        .anyMatch(group -> group.resources().contains(resource));
  }

  private static String names(List<NodeName> hosts) {
    return join(hosts.stream().map(NodeName::text));
  }

  private static String join(Stream<String> items) {
    return join(items, ", ");
  }

  private static String join(Stream<String> items, String separator) {
    String text = items.collect(Collectors.joining(separator));
    return text.isEmpty() ? NONE : text;
  }
}
