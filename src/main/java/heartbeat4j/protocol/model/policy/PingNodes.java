package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The ping nodes of ha.cf: hosts outside the cluster whose replies show whether the network works.
 *
 * @param nodes in ha.cf order
 * @param deadping the time without a reply after which a ping node is dead
 * @param ipfail groups move to the node that reaches more of them
 */
public record PingNodes(List<PingNode> nodes, Duration deadping, boolean ipfail) {
  public static final PingNodes NONE =
      new PingNodes(List.of(), Duration.ofSeconds(30), /* ipfail= */ false);

  /** The kind of a ping node, as named in Heartbeat's status messages. */
  public static final String HOST = "ping";

  public static final String GROUP = "ping_group";

  public PingNodes {
    nodes = List.copyOf(nodes);
    check(deadping.isPositive(), "deadping %s", deadping);
    check(
        nodes.stream().map(PingNode::name).distinct().count() == nodes.size(),
        "duplicate ping node in %s",
        nodes);
  }

  /**
   * One ping node or group.
   *
   * @param kind {@link #HOST} or {@link #GROUP}
   * @param nodesBefore the number of cluster members before it in ha.cf; listings keep that order
   */
  public record PingNode(NodeName name, String kind, int nodesBefore) {}

  public Optional<PingNode> find(NodeName name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
  }
}
