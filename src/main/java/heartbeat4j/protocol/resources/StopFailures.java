package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Notice.Level.CRIT;
import static heartbeat4j.protocol.model.Notice.Level.ERROR;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.StopFailure;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Applies {@code on_stop_failure} when a resource fails to stop on this node. Its group is blocked
 * in any case: no peer takes it over until it has stopped or this machine is off.
 */
public final class StopFailures {
  private final CurrentPolicy policy;
  private final ResourceTable resources;
  private final Collection<Peer> peers;
  private final Outbox outbox;
  private final SortedSet<GroupName> blocked = new TreeSet<>();
  private final SortedSet<GroupName> stuck = new TreeSet<>();

  public StopFailures(
      CurrentPolicy policy, ResourceTable resources, Collection<Peer> peers, Outbox outbox) {
    this.policy = policy;
    this.resources = resources;
    this.peers = peers;
    this.outbox = outbox;
  }

  /** Acts on each group that has become blocked since the last call. */
  public void evaluate() {
    List<GroupName> found = resources.groupsInState(GroupState.BLOCKED);
    blocked.retainAll(found);
    stuck.removeIf(resources::isReleased);
    stuck.addAll(found);
    for (GroupName group : found) {
      if (blocked.add(group)) {
        onStopFailed(group);
      }
    }
  }

  private void onStopFailed(GroupName group) {
    switch (configuredAction()) {
      case BLOCK -> {}
      case REBOOT -> {
        outbox.logDecision(
            CRIT,
            "Resource STOP failure. Reboot required!",
            "group %s failed to stop, and on_stop_failure is reboot".formatted(group),
            "Rebooting this node");
        outbox.log(CRIT, "Killing heartbeat ungracefully!");
        outbox.add(new Action.Reboot("group %s failed to stop".formatted(group)));
      }
      case FENCE_ME ->
          outbox.logDecision(
              ERROR,
              "This node requests to be fenced",
              "group %s failed to stop, and on_stop_failure is fence-me; %s"
                  .formatted(group, describeFencer()));
    }
  }

  private StopFailure configuredAction() {
    return policy.get().fencing().stopFailure();
  }

  /** Advertised in each heartbeat until the groups that failed to stop are released. */
  public boolean requestsOwnFencing() {
    return configuredAction() == StopFailure.FENCE_ME && !stuck.isEmpty();
  }

  private String describeFencer() {
    Optional<Peer> fencer =
        peers.stream()
            .filter(peer -> peer.isAlive() && peer.fencingState().hasDevice())
            .findFirst();
    return fencer
        .map(peer -> "%s can fence it".formatted(peer.name()))
        .orElse("no live peer has a fence device, so the group stays blocked");
  }

  /** Adds the stop failure's consequence to a group's reason. */
  public Status.GroupView withFailureActionInReason(Status.GroupView view) {
    if (!stuck.contains(view.name())) {
      return view;
    }
    return view.withReason(
        switch (configuredAction()) {
          case BLOCK -> view.reason();
          case REBOOT -> view.reason() + "; a reboot of this machine was initiated";
          case FENCE_ME -> view.reason() + "; this node requests to be fenced: " + describeFencer();
        });
  }
}
