package heartbeat4j.protocol.model.step;

import java.util.Locale;

/** Why a node acquires or releases a group. The codes are stored, so they never change. */
public enum OwnershipReason {
  /** Acquired: the owner was declared dead or was fenced. */
  NODE_FAILURE,
  /** Acquired: the owner handed it over, without an operator's request. */
  HANDOVER,
  /** Acquired: no node owned it. */
  UNOWNED,
  /** Acquired: a previous daemon or an operator had started it here. */
  ALREADY_RUNNING,
  /** Acquired or released at an operator's request. */
  OPERATOR,
  /** Acquired or released because the owner's daemon stops. */
  SHUTDOWN,
  STANDBY,
  FAILBACK,
  HEALTH,
  PING_NODES,
  FAILED_START,
  QUORUM,
  /** Another node owns it too, or has taken over. */
  CONFLICT,
  CONFIGURATION,
  MAINTENANCE,
  /** Self-fencing has no armed watchdog. */
  WATCHDOG,
  /** Released through Heartbeat 3's protocol, which carries no reason. */
  LEGACY_PEER;

  public String code() {
    return name().toLowerCase(Locale.ROOT);
  }
}
