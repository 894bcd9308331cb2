package heartbeat4j.tools.cluster;

import heartbeat4j.tools.agent.NodeLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Finds running nodes that would no longer receive each other's heartbeats with the new files. */
final class LinkChange {
  private final List<ClusterNode> nodes;

  /** The links before the change. This node's are unknown, because its file has the edit. */
  private final Map<String, List<NodeLink>> before = new TreeMap<>();

  LinkChange(Coordinator coordinator, List<ClusterNode> nodes) {
    this.nodes = nodes;
    for (ClusterNode node : nodes) {
      if (node.daemon.isPresent() && !coordinator.holdsEdit(node)) {
        before.put(
            node.name,
            node.changedFiles().isEmpty() ? node.links : node.files.validate(Map.of()).links());
      }
    }
    // Invalid files do not show what a daemon has loaded.
    before.values().removeIf(List::isEmpty);
  }

  List<String> findRisks() {
    List<String> risks = new ArrayList<>();
    for (ClusterNode from : nodes) {
      for (ClusterNode to : nodes) {
        if (from.daemon.isPresent()
            && to.daemon.filter(it -> it.silentMillis().containsKey(from.name)).isPresent()
            && from.links.stream().noneMatch(it -> reaches(it, from, to))) {
          risks.add(
              ("%s: its heartbeats may no longer reach %s, which would split the"
                      + " cluster; check the addresses and ports in ha.cf,"
                      + " and keep one old link until the new one is up")
                  .formatted(from.name, to.name));
        }
      }
    }
    return risks;
  }

  private boolean reaches(NodeLink link, ClusterNode from, ClusterNode to) {
    Predicate<NodeLink> samePort = it -> it.port() == link.port();
    if (to.links.stream().noneMatch(samePort) || !(before.isEmpty() || anyOldLink(samePort))) {
      return false;
    }
    boolean unchanged =
        before.containsKey(from.name)
            ? before.get(from.name).contains(link)
            : before.isEmpty() || anyOldLink(link::hasDestinationOf);
    if (link.kind() != NodeLink.Kind.UNICAST) {
      return unchanged;
    }
    if (nodes.stream().anyMatch(it -> link.isAddressedTo(it.network))) {
      return link.isAddressedTo(to.network);
    }
    // An address that no node has is plausible only if the cluster already uses such addresses,
    // as it does behind NAT.
    return !before.isEmpty()
        && !wasAddressedDirectly(to)
        && (unchanged || (!before.containsKey(from.name) && !wasAddressedDirectly(from)));
  }

  private boolean wasAddressedDirectly(ClusterNode node) {
    return anyOldLink(it -> it.isAddressedTo(node.network));
  }

  private boolean anyOldLink(Predicate<NodeLink> condition) {
    return before.values().stream().flatMap(List::stream).anyMatch(condition);
  }
}
