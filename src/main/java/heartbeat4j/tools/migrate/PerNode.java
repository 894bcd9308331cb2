package heartbeat4j.tools.migrate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A setting and the nodes that have it, so that one file can serve hosts that differ.
 *
 * @param nodes empty if all nodes have it
 */
record PerNode<T>(T setting, List<String> nodes) {
  /**
   * Merges the settings of all hosts, and keeps the order of each. A node whose file was not given
   * gets those of the first host.
   *
   * @param ofHosts the settings of the first nodes, in the order of the nodes
   * @param key equal for the same setting on different hosts
   */
  static <T> List<PerNode<T>> merge(List<String> nodes, List<List<T>> ofHosts, Function<T, ?> key) {
    List<PerNode<T>> merged = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      merged = withNode(merged, nodes.get(i), ofHosts.get(i < ofHosts.size() ? i : 0), key);
    }
    return merged.stream()
        .map(it -> it.nodes.equals(nodes) ? new PerNode<>(it.setting, List.of()) : it)
        .toList();
  }

  private static <T> List<PerNode<T>> withNode(
      List<PerNode<T>> earlier, String node, List<T> settings, Function<T, ?> key) {
    Map<Object, TreeSet<Integer>> positions = new HashMap<>();
    for (int i = 0; i < earlier.size(); i++) {
      positions.computeIfAbsent(key.apply(earlier.get(i).setting), _ -> new TreeSet<>()).add(i);
    }
    List<PerNode<T>> merged = new ArrayList<>();
    List<PerNode<T>> unmatched = new ArrayList<>();
    int next = 0;
    for (T setting : settings) {
      Integer match = positions.getOrDefault(key.apply(setting), new TreeSet<>()).ceiling(next);
      if (match == null) {
        unmatched.add(new PerNode<>(setting, new ArrayList<>(List.of(node))));
      } else {
        earlier.get(match).nodes.add(node);
        merged.addAll(earlier.subList(next, match));
        merged.addAll(unmatched);
        merged.add(earlier.get(match));
        next = match + 1;
        unmatched.clear();
      }
    }
    merged.addAll(earlier.subList(next, earlier.size()));
    merged.addAll(unmatched);
    return merged;
  }

  /** The option that selects the nodes, after a separator; empty for all nodes. */
  String option(String separator) {
    return nodes.isEmpty() ? "" : separator + "nodes=" + String.join(",", nodes);
  }
}
