package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.Optional;

/**
 * The conditions that self-fencing adds to the votes. Without self-fencing, all of them are met.
 */
public interface WatchdogGuard {
  /** Why this node may own nothing. */
  Optional<String> unarmedReason();

  /** Why the group may not be acquired yet, even with the votes of a majority. */
  Optional<String> acquisitionObstacle(Moment now, Electorate electorate, ClaimState claim);

  /**
   * Whether a group that was found running at {@code foundAt} may stay although this node's own
   * vote is missing. A restarted daemon may not vote until it has waited for every absent peer, and
   * meanwhile keeps the group if the others still vote for it.
   */
  boolean mayKeepWithoutOwnVote(
      Moment now, Moment foundAt, Electorate electorate, ClaimState claim);

  /** Whether the given peer, or this node if none is given, reports an unarmed watchdog. */
  boolean lacksWatchdog(Optional<PeerOwnershipState> member);

  /** Whether only an operator can confirm that this silent peer runs nothing. */
  boolean needsManualFenceConfirm(PeerOwnershipState member);

  /** How long voters must keep their votes for this node when it falls silent. */
  Duration advertisedTakeoverWait();

  /** The wait for a peer that has sent no heartbeat: it may still rely on a forgotten vote. */
  Duration initialTakeoverWait(NodeName peer);
}
