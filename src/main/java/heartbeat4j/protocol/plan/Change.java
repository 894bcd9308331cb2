package heartbeat4j.protocol.plan;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Policy;

/** A hypothetical event whose effect is to be planned. */
public sealed interface Change {
  /** The node loses power and stays down. */
  record Kill(NodeName node) implements Change {}

  /** An operator runs {@code ha standby} for the node. */
  record Standby(NodeName node) implements Change {}

  /** All live nodes reload this configuration, which must have the same nodes. */
  record Reload(Policy policy) implements Change {}
}
