package heartbeat4j.protocol.model.policy;

/** The strongest means by which a node keeps its groups from running twice, weakest first. */
public enum ProtectionLevel {
  NONE("no protection"),
  /** A tie-breaker, or the majority that replaces it in a larger cluster. */
  TIEBREAKER("a tie-breaker"),
  SELF_FENCE(Protection.SELF_FENCE.description()),
  FENCE_DEVICE(Protection.FENCE_DEVICE.description());

  private final String description;

  ProtectionLevel(String description) {
    this.description = description;
  }

  public static ProtectionLevel of(Policy policy) {
    return of(
        policy.fenceDevice().isPresent(),
        policy.quorum().selfFence(),
        policy.tiebreaker().isConfigured() || policy.nodes().size() > 2);
  }

  public static ProtectionLevel of(boolean fenceDevice, boolean selfFence, boolean tiebreaker) {
    if (fenceDevice) {
      return FENCE_DEVICE;
    }
    if (selfFence) {
      return SELF_FENCE;
    }
    return tiebreaker ? TIEBREAKER : NONE;
  }

  public boolean exceeds(ProtectionLevel other) {
    return compareTo(other) > 0;
  }

  /** The name in messages, as in "bob relied on a fence device". */
  public String description() {
    return description;
  }
}
