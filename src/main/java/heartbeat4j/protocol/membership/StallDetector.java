package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Timing;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * Detects stalls of this node, so that one is never mistaken for a peer's death, and after a long
 * one the peers are assumed to have taken over.
 */
public final class StallDetector {
  /** How late the event loop was for its requested wake-up time. */
  public enum Lateness {
    /** Within the tolerance of peers and address leases. */
    PUNCTUAL,
    /** Input may be queued: process the backlog before declaring a peer dead. */
    STALLED,
    /** Silent for deadtime: peers have taken over, so release everything before rejoining. */
    PAST_DEADTIME
  }

  /**
   * A delay is a stall if it exceeds this fraction of the time after which peers take over or the
   * address lease expires. Three such delays in a row would use up that time.
   */
  private static final int STALL_DIVISOR = 3;

  private Moment expectedWakeAt = Moment.NEVER;
  private Moment lastHeartbeatAt = Moment.NEVER;
  private Moment detectionResumesAt;
  private Moment stallFreeSince;
  private Duration lastStallDuration = Duration.ZERO;
  private final LocalHealth health = new LocalHealth();

  public StallDetector(Moment now) {
    detectionResumesAt = now;
    stallFreeSince = now;
  }

  /**
   * As {@link #detectStall(Moment, Policy)}, and defers failure detection while input is ignored.
   *
   * @param ignoringInput this node ignores all messages while it releases groups that peers have
   *     taken over
   */
  public Lateness detectStall(Moment now, Policy policy, boolean ignoringInput) {
    if (ignoringInput) {
      // After a shutdown request it would otherwise declare the ignored peers dead.
      Duration deadtime = health.extendTimeout(policy.timing().deadtime());
      detectionResumesAt = Moment.later(detectionResumesAt, now.plus(deadtime));
    }
    return detectStall(now, policy);
  }

  /** Called first in each step; {@link #expectWakeAt} was called last in the step before. */
  public Lateness detectStall(Moment now, Policy policy) {
    if (expectedWakeAt.equals(Moment.NEVER) || !now.hasReached(expectedWakeAt)) {
      return Lateness.PUNCTUAL;
    }
    Duration delay = now.since(expectedWakeAt);
    expectedWakeAt = Moment.NEVER;
    if (delay.compareTo(toleratedDelay(policy, policy.timing().deadtime())) <= 0) {
      return Lateness.PUNCTUAL;
    }
    health.prolongWarmUp(now);
    Duration deadtime = health.deadtimeWithWarmUp(policy.timing().deadtime());
    if (delay.compareTo(toleratedDelay(policy, deadtime)) <= 0) {
      return Lateness.PUNCTUAL;
    }
    lastStallDuration = delay;
    Timing timing = policy.timing();
    detectionResumesAt = Moment.later(detectionResumesAt, now.plus(timing.keepalive()));
    // Before its first heartbeat a daemon is still starting.
    if (!lastHeartbeatAt.equals(Moment.NEVER)) {
      health.recordStall(now, lastStallDuration);
    }
    stallFreeSince = now;
    // Peers count from the last heartbeat, not from the missed wake-up time.
    Duration silence =
        lastHeartbeatAt.equals(Moment.NEVER) ? lastStallDuration : now.since(lastHeartbeatAt);
    return silence.compareTo(deadtime) >= 0 ? Lateness.PAST_DEADTIME : Lateness.STALLED;
  }

  /** The longest harmless delay. It ignores keepalive: at a high rate, some may be missed. */
  public static Duration toleratedDelay(Policy policy, Duration deadtime) {
    OptionalInt lease = policy.lease().effectiveSeconds(policy.timing());
    Duration limit =
        lease.isPresent()
            ? Durations.shorter(deadtime, Duration.ofSeconds(lease.getAsInt()))
            : deadtime;
    return Durations.divide(limit, STALL_DIVISOR);
  }

  /** The length of the last stall. */
  public Duration lastStallDuration() {
    return lastStallDuration;
  }

  /** The reliability of this node's failure detection. */
  public LocalHealth localHealth() {
    return health;
  }

  /** Records that a heartbeat was sent. */
  public void onHeartbeatSent(Moment now) {
    lastHeartbeatAt = now;
  }

  public void expectWakeAt(Moment wakeAt) {
    expectedWakeAt = wakeAt;
  }

  /** The end of the last stall, or the start time if there was none. */
  public Moment stallFreeSince() {
    return stallFreeSince;
  }

  /** No peer is declared dead before this moment. */
  public Moment detectionResumesAt() {
    return detectionResumesAt;
  }
}
