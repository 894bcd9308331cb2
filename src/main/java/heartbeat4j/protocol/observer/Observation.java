package heartbeat4j.protocol.observer;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import java.util.List;
import java.util.Optional;

/**
 * What an observer knows at one moment; {@code ha status} and {@code ha explain} show it.
 *
 * @param handOver the handover in progress, as text
 * @param decisions the observations and predictions, newest last
 * @param differences where the cluster currently differs from what heartbeat4j would do
 */
public record Observation(
    Failback failback,
    String handOver,
    List<StatusDocument.Node> nodes,
    List<GroupView> groups,
    List<Status.Decision> decisions,
    List<String> differences) {
  public Observation {
    nodes = List.copyOf(nodes);
    groups = List.copyOf(groups);
    decisions = List.copyOf(decisions);
    differences = List.copyOf(differences);
  }

  /**
   * A group and the node on which heartbeat4j would run it.
   *
   * @param wanted where heartbeat4j would run it; absent while it would wait or cannot know
   * @param reason the reason
   */
  public record GroupView(
      GroupName name, NodeName preferred, Optional<NodeName> wanted, String reason) {}
}
