package heartbeat4j.migrate;

import java.util.List;
import java.util.Optional;

/**
 * Who is to have something.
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
