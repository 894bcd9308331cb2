package heartbeat4j.protocol.safety.fencing;

import heartbeat4j.protocol.membership.LocalHealth;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.FenceDevice;
import heartbeat4j.protocol.safety.voting.OnlyPeer;
import java.time.Duration;

/**
 * Computes the fencing delay that keeps two disconnected nodes from fencing each other at once.
 * Both use what they knew before they lost contact. If both have current reports, the node with
 * more groups fences immediately and the other later; ha.cf order breaks a tie. A node that lacks
 * the peer's report, or its acknowledgement, comes after that. A node that has seen signs of a
 * local fault since its last acknowledged heartbeat comes last.
 *
 * <p>A delayed node also allows for the time at which the peer declares it dead. That is later if
 * the peer has advertised poor local health, or if this node has requested a longer deadtime, as
 * before a planned restart. Unknown values are assumed to be the worst case.
 */
final class FenceDelay {
  /** The rank offset for a suspected local fault; healthy nodes have ranks 0 to 3. */
  private static final int LOCAL_FAULT_RANK_OFFSET = 4;

  private final boolean first;
  private final LocalHealth health;
  private Moment groupsChangedAt;
  private Duration advertisedDeadtime = Duration.ZERO;
  private Duration earlierDeadtimeMax = Duration.ZERO;
  private Moment shortenedAt = Moment.NEVER;

  /** Updated while the peer is alive: both nodes have the same haresources. */
  private boolean sameHaresources = true;

  /**
   * Created once per generation.
   *
   * @param first this node precedes the peer in ha.cf
   */
  FenceDelay(boolean first, LocalHealth health, Moment now) {
    this.first = first;
    this.health = health;
    this.groupsChangedAt = now;
  }

  /** Records that this node's heartbeats report different groups from now on. */
  void onGroupsChanged(Moment now) {
    groupsChangedAt = now;
  }

  /** With different haresources, each node can count more groups for itself than for its peer. */
  void setSameHaresources(boolean same) {
    sameHaresources = same;
  }

  /** Records the deadtime that this node's heartbeats advertise from now on. */
  void onDeadtimeAdvertised(Moment now, Duration deadtime) {
    if (deadtime.compareTo(advertisedDeadtime) < 0) {
      earlierDeadtimeMax = Durations.longer(earlierDeadtimeMax, advertisedDeadtime);
      shortenedAt = now;
    }
    advertisedDeadtime = deadtime;
  }

  /**
   * The delay before this node fences the peer, whose heartbeats have stopped.
   *
   * @param ours the number of groups that this node has reported
   * @param theirs the number that the peer has reported
   */
  Duration compute(Moment now, FenceDevice device, OnlyPeer other, int ours, int theirs) {
    int rank = fencingOrderRank(other, ours, theirs);
    if (rank == 0 || device.delay().isZero()) {
      return Duration.ZERO;
    }
    return Durations.multiply(device.delay(), rank).plus(detectionLag(now, other, rank));
  }

  /** With incomplete knowledge, both count from the latest time either could declare a death. */
  private Duration detectionLag(Moment now, OnlyPeer other, int rank) {
    Duration deadtimeHere = other.peer().deadtime();
    Duration deadtimeOnPeer = deadtimeAppliedByPeer(now, other);
    return rank == 1
        ? health.detectionLag(
            now, other.peer(), deadtimeOnPeer, other.peer().healthReport().health())
        : health.detectionLag(
            now, other.peer(), Durations.longer(deadtimeHere, deadtimeOnPeer), LocalHealth.WORST);
  }

  /** The deadtime that the peer may apply to this node, before its local health extends it. */
  private Duration deadtimeAppliedByPeer(Moment now, OnlyPeer other) {
    // A peer that has missed every heartbeat since then has declared this node dead by now.
    boolean earlierHasExpired =
        earlierDeadtimeMax.isPositive()
            && now.hasReached(shortenedAt.plus(LocalHealth.longestTimeout(earlierDeadtimeMax)));
    return earlierHasExpired || other.hasAcknowledgedSince(shortenedAt)
        ? advertisedDeadtime
        : Durations.longer(advertisedDeadtime, earlierDeadtimeMax);
  }

  private int fencingOrderRank(OnlyPeer other, int ours, int theirs) {
    boolean reportsCurrent =
        sameHaresources
            && other.hasReportedToThisGeneration()
            && other.hasAcknowledgedSince(groupsChangedAt);
    if (!reportsCurrent) {
      return first ? 2 : 3;
    }
    boolean goesFirst = ours == theirs ? first : ours > theirs;
    return (goesFirst ? 0 : 1) + (isLocalFaultSuspected(other) ? LOCAL_FAULT_RANK_OFFSET : 0);
  }

  /** Whether the peer is unaware of this node's latest sign of a local fault. */
  private boolean isLocalFaultSuspected(OnlyPeer other) {
    return !other.hasAcknowledgedSince(health.lastFaultAt());
  }
}
