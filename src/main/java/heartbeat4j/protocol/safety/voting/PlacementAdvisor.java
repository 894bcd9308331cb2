package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.step.OwnershipReason;
import java.util.List;
import java.util.Optional;

/**
 * Everything that voting asks of placement, for one bundle. The answers are only advice: a wrong
 * one can leave the bundle stopped or on an unsuitable node, but cannot start it twice. Advice that
 * names other nodes than the allowed owners, or that keeps the election from converging, stops the
 * daemon.
 */
public interface PlacementAdvisor {
  /** What the owner should do with the bundle. */
  sealed interface Advice {
    record Keep() implements Advice {}

    /** Release it, and name the node that should take it. */
    record HandOver(NodeName to, OwnershipReason reason, String detail) implements Advice {}

    /** Release it after a failed start, and do not request it until a retry is advised. */
    record LeaveToOthers() implements Advice {}
  }

  // ---- advice ----

  /** All allowed owners, in the order in which competing candidates get this node's vote. */
  List<NodeName> ownersByPriority();

  /** Whether it is this node's turn to request the unowned bundle. */
  boolean shouldRequestVotes(Moment now);

  /** Whether this node should leave the election to another candidate. */
  boolean shouldYieldToBetterNode(Moment now);

  /** Called in each evaluation in which this node owns the bundle and may keep it. */
  Advice adviseOwner(Moment now);

  /** The node to name as the next owner when this one must release the bundle. */
  Optional<NodeName> successor(Moment now);

  /** Whether the wait after a failed start is over. */
  boolean shouldRetryFailedStart(Moment now);

  /** Whether any heartbeat of a peer can change the advice, even one with unchanged content. */
  boolean mayChangeOnAnyHeartbeat();

  /** When the advice may change by time alone. */
  Moment wakeAt(Moment now);

  // ---- notifications ----

  /**
   * Called at the start of each evaluation.
   *
   * @param mayRunOnPeer whether a peer may run the bundle
   */
  void beginEvaluation(Moment now, boolean mayRunOnPeer);

  /** Called after the {@link ClaimState} has entered a new stance. */
  void onStanceChanged(Moment now, Stance previous);

  /** Called after a reload has given the {@link ClaimState} a new definition of its bundle. */
  void onBundleRedefined(Bundle previous);

  void onRequestTimedOut(Moment now);
}
