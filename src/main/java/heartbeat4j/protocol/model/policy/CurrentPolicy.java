package heartbeat4j.protocol.model.policy;

/**
 * The policy of one generation, which all of its rules share and read whenever they decide. Only a
 * class that derives state from the policy needs an {@code onPolicyChanged} method. The node calls
 * those after it has replaced the policy.
 */
public final class CurrentPolicy {
  private Policy configured;
  private Policy effective;

  public CurrentPolicy(Policy configured) {
    this.configured = configured;
    this.effective = configured;
  }

  /** The policy in effect. In a pair, its groups may move in the mode that the peer requires. */
  public Policy get() {
    return effective;
  }

  /** The policy as this node's files define it, which peers compare with their own. */
  public Policy configured() {
    return configured;
  }

  /** Applies a reload, after which the groups move in the given mode. */
  public void replace(Policy changed, GroupMoves effectiveMoves) {
    configured = changed;
    setEffectiveMoves(effectiveMoves);
  }

  /** Applies the mode on which the nodes of a pair have settled. */
  public void setEffectiveMoves(GroupMoves moves) {
    effective = configured.withMoves(moves);
  }
}
