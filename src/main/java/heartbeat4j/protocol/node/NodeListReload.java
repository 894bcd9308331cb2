package heartbeat4j.protocol.node;

import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.ownership.PhaseView;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.fencing.SelfFence;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a reload may change the node list now. Such a reload begins a new generation,
 * which adopts the running groups as after a planned restart.
 */
public final class NodeListReload {
  /** Ends the reason for a temporary refusal. Other releases test for it, so it must not change. */
  public static final String REPEAT = "repeat the reload afterwards";

  private static final List<GroupState> BUSY =
      List.of(GroupState.UNKNOWN, GroupState.STARTING, GroupState.STOPPING);

  private static final String BUSY_TEXT =
      "the node list changed while group %s is being probed, started or stopped; " + REPEAT;

  private NodeListReload() {}

  static Optional<String> refusalReason(
      Policy before,
      Policy after,
      PhaseView ownership,
      ResourceTable resources,
      SelfFence selfFence) {
    if (ownership.isLeaving()) {
      return Optional.of("the node list changed while this node is stopping its groups; " + REPEAT);
    }
    // Only the generation that has armed the watchdog knows when it may be disarmed.
    if (usesSelfFence(before) != usesSelfFence(after)
        || (selfFence.mustStayArmed() && !usesSelfFence(after))) {
      return Optional.of(
          "the node list and self_fence changed together; change "
              + "and reload them one after the other");
    }
    return resources.groupViews().stream()
        .filter(it -> BUSY.contains(it.state()) || resources.isReclaiming(it.name()))
        .findFirst()
        .map(it -> BUSY_TEXT.formatted(it.name()));
  }

  private static boolean usesSelfFence(Policy policy) {
    return policy.quorum().selfFence() && MemberList.of(policy).mayOwnGroups(policy.self());
  }
}
