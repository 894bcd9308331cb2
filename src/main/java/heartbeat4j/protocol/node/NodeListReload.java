package heartbeat4j.protocol.node;

import heartbeat4j.protocol.model.CommandResult;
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
final class NodeListReload {
  private static final List<GroupState> BUSY =
      List.of(GroupState.UNKNOWN, GroupState.STARTING, GroupState.STOPPING);

  private NodeListReload() {}

  static Optional<CommandResult> refusal(
      Policy before,
      Policy after,
      PhaseView ownership,
      ResourceTable resources,
      SelfFence selfFence) {
    if (ownership.isLeaving()) {
      return Optional.of(refuseWhile("this node is stopping its groups"));
    }
    // Only the generation that has armed the watchdog knows when it may be disarmed.
    if (usesSelfFence(before) != usesSelfFence(after)
        || (selfFence.mustStayArmed() && !usesSelfFence(after))) {
      return Optional.of(
          CommandResult.refused(
              "the node list and self_fence changed together; change "
                  + "and reload them one after the other"));
    }
    return resources.groupViews().stream()
        .filter(it -> BUSY.contains(it.state()) || resources.isReclaiming(it.name()))
        .findFirst()
        .map(it -> refuseWhile("group " + it.name() + " is being probed, started or stopped"));
  }

  private static CommandResult refuseWhile(String activity) {
    return new CommandResult.Refused(
        "the node list changed while " + activity + "; repeat the reload afterwards",
        /* temporary= */ true);
  }

  private static boolean usesSelfFence(Policy policy) {
    return policy.quorum().selfFence() && MemberList.of(policy).mayOwnGroups(policy.self());
  }
}
