package heartbeat4j.core.ownership;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.voting.OnlyPeer;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which nodes take part in ownership, and what they hold. */
public interface OwnershipView extends PhaseView {
    Holdings ownHoldings();

    boolean isHandoverIdle();

    /** Whether the peer takes part in ownership; only the nodes in ha.cf do. */
    boolean isMember(Peer peer);

    /** Whether that member has acknowledged a heartbeat that was sent at or after the moment. */
    boolean hasAcknowledgedSince(NodeName member, Moment moment);

    /** The peer, in a two-node cluster. */
    Optional<OnlyPeer> onlyPeer();

    /** The resource sets that the peer reports holding, in a two-node cluster. */
    Optional<Holdings> holdingsOf(Peer peer);

    /** The owners of each group, according to the nodes' reports. */
    Map<GroupName, List<NodeName>> ownersByGroup();

    CleanStops cleanStops();

    /** The quorum status; present only with more than two nodes. */
    Optional<Status.Quorate> quorum();
}
