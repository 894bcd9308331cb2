package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.safety.voting.OnlyPeer;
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

  /** Why no new resource could start here after a change of haresources now, as a clause. */
  Optional<String> findStartObstacleAfterReload();

  /** A dead peer that is no witness, and that is not known to be off. */
  Optional<NodeName> findUnconfirmedSilentPeer();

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
