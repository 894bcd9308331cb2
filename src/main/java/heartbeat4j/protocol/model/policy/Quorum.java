package heartbeat4j.protocol.model.policy;

import heartbeat4j.protocol.model.NodeName;
import java.util.List;

/**
 * The quorum settings of a cluster with more than two members.
 *
 * @param required an owner needs a majority of all members; otherwise only the reachable ones count
 * @param witnesses members that vote and never own anything
 * @param selfFence {@code self_fence watchdog}: an owner without a majority is reset by its
 *     watchdog
 */
public record Quorum(boolean required, List<NodeName> witnesses, boolean selfFence) {
  /** A majority is required, and every member may own something. */
  public static final Quorum OF_ALL = new Quorum(/* required= */ true, List.of());

  public Quorum {
    witnesses = List.copyOf(witnesses);
  }

  /** Without self-fencing. */
  public Quorum(boolean required, List<NodeName> witnesses) {
    this(required, witnesses, /* selfFence= */ false);
  }

  public boolean isWitness(NodeName node) {
    return witnesses.contains(node);
  }

  /** The smallest number that is more than half of the members. */
  public static int majoritySize(int members) {
    return members / 2 + 1;
  }
}
