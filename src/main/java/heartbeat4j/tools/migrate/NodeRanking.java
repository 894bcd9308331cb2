package heartbeat4j.tools.migrate;

import java.util.List;
import java.util.Optional;

/**
 * The nodes that may own a group, in order of priority.
 *
 * @param nodes all nodes, most preferred first
 * @param priorityGap the priority difference between the first two nodes; empty if only one
 *     priority is known
 */
record NodeRanking(List<String> nodes, Optional<Integer> priorityGap) {
  NodeRanking {
    nodes = List.copyOf(nodes);
  }
}
