package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.List;

/** Predicts which groups this node is about to take over, and when. */
public interface TakeoverForecast {
  /** The groups that peers are about to hand over to this node. */
  List<GroupName> incomingHandoverGroups();

  /** The groups that this node would take over if the peer were dead. */
  List<GroupName> groupsToTakeOverFrom(Peer silent);

  /**
   * The earliest time at which this node may take over from the peer.
   *
   * @param deadAt when the peer will be declared dead
   */
  Moment takeoverAt(Peer silent, Moment deadAt);
}
