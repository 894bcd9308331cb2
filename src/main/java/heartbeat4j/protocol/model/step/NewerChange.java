package heartbeat4j.protocol.model.step;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ChangeSummary;

/**
 * A change in which this node took no part, as a peer has reported it.
 *
 * @param base the last change in which this node took part; a later one voids this record
 * @param caughtUp this node has had the same configuration since, so it counts as having the change
 */
public record NewerChange(String base, NodeName peer, ChangeSummary summary, boolean caughtUp) {}
