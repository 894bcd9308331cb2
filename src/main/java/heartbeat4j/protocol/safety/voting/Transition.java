package heartbeat4j.protocol.safety.voting;

import static heartbeat4j.protocol.model.Invariants.check;
import static heartbeat4j.protocol.model.message.OwnershipReport.Stance.ASKING;
import static heartbeat4j.protocol.model.message.OwnershipReport.Stance.FOUND;
import static heartbeat4j.protocol.model.message.OwnershipReport.Stance.IDLE;
import static heartbeat4j.protocol.model.message.OwnershipReport.Stance.OWNING;
import static heartbeat4j.protocol.model.message.OwnershipReport.Stance.RELEASING;
import static heartbeat4j.protocol.model.message.OwnershipReport.Stance.UNFIT;

import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.safety.memberchange.MemberChange;
import java.util.List;

/**
 * Every transition of a {@link Candidacy}: the stances that it may leave, and the one that it
 * enters. "The required votes" are a majority of the members or, in a pair and with {@code quorum
 * off}, the votes of all nodes that must agree; see {@link Majority}.
 */
public enum Transition {
  /** The bundle has no owner, and it is this node's turn to request votes. */
  REQUEST(List.of(IDLE), ASKING),

  /** The request has timed out, another node comes first, or this node may no longer own. */
  WITHDRAW(List.of(ASKING), IDLE),

  /** The required votes acknowledge the request, and no peer may run the bundle. */
  WIN(List.of(ASKING), OWNING),

  /** Resources run here unowned: after a daemon restart, a reload or maintenance. */
  FIND(List.of(IDLE, ASKING, UNFIT), FOUND),

  /** As {@link #WIN}, for a bundle that already runs here. */
  ADOPT(List.of(FOUND), OWNING),

  /**
   * Owns without an election, while the cluster settings differ between nodes: a majority of every
   * member list that needs one has promised to allow no start. Neither does this node start
   * anything, so the bundle only continues to run; see {@link MemberChange}.
   */
  ADOPT_BACKED(List.of(FOUND), OWNING),

  /**
   * Owns without a majority, and only where none is required: the vote timeout has passed, and no
   * peer claims the bundle or votes for an unreachable node. The bundle already runs here, so
   * stopping it would cause an outage without ending an overlap.
   */
  ADOPT_UNOPPOSED(List.of(FOUND), OWNING),

  /**
   * Owns without a majority, in a pair only: a reload has merged lines that run on both nodes. Each
   * node votes for itself, so the preferred node keeps its part and the peer releases. The other
   * part does not start here while the peer reports that it holds the bundle.
   */
  ADOPT_MERGED(List.of(FOUND), OWNING),

  /** The bundle moves, has lost its votes, conflicts with a peer's, or must stop here. */
  RELEASE(List.of(OWNING, FOUND), RELEASING),

  /** A start has failed, nothing of the bundle runs, and another node is eligible. */
  FAIL(List.of(OWNING), UNFIT),

  /** Without quorum: nothing has started yet, and a peer that may run the bundle returns. */
  DROP_UNSTARTED(List.of(OWNING), IDLE),

  /** Every resource has stopped. Only now do the voters learn that their votes are free. */
  FINISH_RELEASE(List.of(RELEASING), IDLE),

  /** As {@link #FINISH_RELEASE}, when a failed start was the reason for the release. */
  FINISH_FAILED_RELEASE(List.of(RELEASING), UNFIT),

  /**
   * Owns without a new election: a stop has failed during a handover. Where a majority is required,
   * the old votes must still be fresh. Elsewhere no vote is needed, because this node has reported
   * all along that it holds the bundle.
   */
  KEEP_BLOCKED(List.of(RELEASING), OWNING),

  /** The wait after a failed start is over, or a command has ended it. */
  RETRY(List.of(UNFIT), IDLE);

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<Stance> from;

  private final Stance to;

  Transition(List<Stance> from, Stance to) {
    this.from = from;
    this.to = to;
  }

  /** The stance after this transition; one that the table does not list stops the daemon. */
  Stance apply(Stance current) {
    check(from.contains(current), "transition %s leaves %s, not %s", this, from, current);
    return to;
  }
}
