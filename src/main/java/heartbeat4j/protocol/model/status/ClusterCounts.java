package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusDocument.Node;
import java.util.List;

/**
 * The numbers in the first line of a status. Ping nodes are not counted.
 *
 * @param startedLocally the groups that are started on this node
 * @param starting the groups that are starting, or have yet to pass their first check
 */
public record ClusterCounts(
    long online,
    long nodes,
    long started,
    long startedLocally,
    long starting,
    long disabled,
    long groups) {
  public static ClusterCounts of(StatusDocument document, List<GroupView> groups) {
    List<Node> members = document.nodes().stream().filter(node -> !node.isPingNode()).toList();
    return new ClusterCounts(
        members.stream().filter(node -> node.effectiveState().is(NodeStatus.ACTIVE)).count(),
        members.size(),
        groups.stream().filter(it -> it.cluster().isStarted()).count(),
        countStartedOn(document.self(), groups),
        groups.stream().filter(it -> it.cluster().state().is(GroupStatus.STARTING)).count(),
        groups.stream().filter(document::isDisabled).count(),
        groups.size());
  }

  public static long countStartedOn(String node, List<GroupView> groups) {
    return groups.stream()
        .map(GroupView::cluster)
        .filter(it -> it.isStarted() && it.nodes().contains(node))
        .count();
  }

  public String describe() {
    return "%d of %d %s online, %d of %d %s started%s%s"
        .formatted(
            online,
            nodes,
            nodes == 1 ? "node" : "nodes",
            started,
            groups,
            groups == 1 ? "group" : "groups",
            starting == 0 ? "" : ", " + starting + " starting",
            disabled == 0 ? "" : ", " + disabled + " disabled");
  }
}
