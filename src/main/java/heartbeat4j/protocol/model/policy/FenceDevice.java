package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import java.time.Duration;

/**
 * The properties of this node's fence device that the protocol needs.
 *
 * @param name for display: the type of a stonith device, or the command
 * @param limit the timeout of one attempt, which is then aborted and counts as failed
 * @param delay how long the node of a pair that holds fewer resources lets its peer fence first;
 *     zero: a node that holds nothing is not fenced, and neither node waits
 */
public record FenceDevice(String name, Duration limit, Duration delay) {
  public FenceDevice {
    check(!name.isEmpty(), "a fence device without a name");
    check(limit.isPositive(), "limit %s of a fencing attempt", limit);
    check(!delay.isNegative(), "fence delay %s", delay);
  }
}
