package heartbeat4j.migrate;

import java.util.List;
import java.util.Optional;

/**
 * The nodes that may own a group, in order of priority.
 *
 * @param nodes all of them, best first
 * @param lead by how much the priority of the first is higher than that of the second; absent when
 *     only one is known
 */
record NodeRanking(List<String> nodes, Optional<Integer> lead) {
    NodeRanking {
        nodes = List.copyOf(nodes);
    }
}
