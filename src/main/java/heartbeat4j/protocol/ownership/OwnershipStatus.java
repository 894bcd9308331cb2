package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Wait;
import java.util.List;
import java.util.Optional;

/** Explains the ownership decisions, for status output and plans. */
public interface OwnershipStatus extends OwnershipView, FenceSource {
  /** Adds each group's owner, its target node and the reason to the status. */
  List<Status.GroupView> withExplanations(List<Status.GroupView> views);

  /** What prevents this node from taking the groups that it should own. */
  List<Wait> acquisitionWaits();

  /** The silent peers that block a takeover, and that no node is going to fence. */
  List<MemberObstacle> takeoverObstacles();

  /** The state of the tie-breakers, for status output; may be empty. */
  String describeTiebreakers();

  /** Absent with a peer that uses Heartbeat 3's protocol. */
  default Optional<OwnershipState> ownershipState() {
    return Optional.empty();
  }
}
