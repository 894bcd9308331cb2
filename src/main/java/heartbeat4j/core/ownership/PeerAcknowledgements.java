package heartbeat4j.core.ownership;

import heartbeat4j.core.NodeName;

import java.util.Optional;

/**
 * Which of this node's heartbeats the live peers have acknowledged.
 *
 * @param heardBeat the number of our newest heartbeat that all of them have heard; 0 for none
 * @param hasty one that takes over after its own deadtime, whatever we ask for: a Heartbeat 3
 */
public record PeerAcknowledgements(long heardBeat, Optional<NodeName> hasty) {
    /** As a number of a heartbeat: nobody else lives. */
    public static final long NOBODY = Long.MAX_VALUE;

    public static final PeerAcknowledgements NONE =
            new PeerAcknowledgements(NOBODY, Optional.empty());
}
