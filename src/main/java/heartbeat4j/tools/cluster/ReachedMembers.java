package heartbeat4j.tools.cluster;

import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Connects to the members that answer and locks them, and keeps the failures of the others. */
final class ReachedMembers {
  private final Coordinator coordinator;
  private final Map<String, ClusterNode> reached = new LinkedHashMap<>();
  private final Map<String, NodeException> failures = new LinkedHashMap<>();

  ReachedMembers(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  /** Tries each node only once. */
  void connect(List<String> names) {
    List<String> untried =
        names.stream().filter(it -> !reached.containsKey(it) && !failures.containsKey(it)).toList();
    if (untried.isEmpty()) {
      return;
    }
    coordinator.print("Connecting to " + String.join(", ", untried));
    List<ClusterNode> added = new ArrayList<>();
    for (String name : untried) {
      try {
        added.add(coordinator.connect(name));
      } catch (NodeException e) {
        failures.put(name, e);
      }
    }
    added.stream().sorted(Comparator.comparing(it -> it.name)).forEach(coordinator::lock);
    added.forEach(it -> reached.put(it.name, it));
  }

  /** Also reaches the members that only a peer's daemon knows, since this node may be outdated. */
  void connectToPeersOfPeers() {
    connect(
        all().stream()
            .flatMap(it -> it.daemon.stream())
            .filter(it -> it.members().contains(coordinator.localName()))
            .flatMap(it -> it.silentMillis().keySet().stream())
            .distinct()
            .toList());
  }

  List<ClusterNode> all() {
    return List.copyOf(reached.values());
  }

  List<ClusterNode> among(List<String> names) {
    return names.stream().filter(reached::containsKey).map(reached::get).toList();
  }

  /** Why these nodes could not be reached, by name. */
  Map<String, NodeException> failuresAmong(Collection<String> names) {
    Map<String, NodeException> selected = new LinkedHashMap<>(failures);
    selected.keySet().retainAll(names);
    return selected;
  }

  /**
   * How many members run with the same member list as the node's daemon. A member that sends
   * heartbeats but cannot be queried is assumed to.
   */
  private long supportOf(DaemonView daemon) {
    return 1
        + daemon.silentMillis().keySet().stream()
            .filter(it -> !reached.containsKey(it) || reached.get(it).runsWith(daemon.members()))
            .count();
  }

  /** Whether more than half of the members that its daemon lists are in contact and agree. */
  boolean hasMajority(ClusterNode node) {
    return node.daemon.filter(it -> 2 * supportOf(it) > it.members().size()).isPresent();
  }

  /** As {@link #hasMajority}, but one node of a pair is enough. */
  boolean hasHalf(ClusterNode node) {
    return node.daemon.filter(it -> 2 * supportOf(it) >= it.members().size()).isPresent();
  }
}
