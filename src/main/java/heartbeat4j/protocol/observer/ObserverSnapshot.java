package heartbeat4j.protocol.observer;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Builds the {@link Observation} of an observer. */
final class ObserverSnapshot {
  private ObserverSnapshot() {}

  static Observation of(
      Moment now,
      Policy policy,
      Map<NodeName, ObservedPeer> nodes,
      List<ObservedResourceSet> resourceSets,
      String handover,
      List<Status.Decision> decisions) {
    List<StatusDocument.Node> seen = new ArrayList<>();
    policy.nodes().forEach(name -> seen.add(toNodeStatus(now, policy, nodes.get(name))));
    List<Observation.GroupView> groups = new ArrayList<>();
    for (Group group : policy.groups()) {
      resourceSets.stream()
          .filter(resourceSet -> resourceSet.preferred().equals(group.preferredNode()))
          .forEach(resourceSet -> groups.add(toGroupView(group, resourceSet.expected())));
    }
    return new Observation(
        policy.failback(),
        handover,
        seen,
        groups,
        decisions,
        resourceSets.stream()
            .flatMap(resourceSet -> resourceSet.describeLastingDifference().stream())
            .toList());
  }

  private static Observation.GroupView toGroupView(Group group, Expected expected) {
    return new Observation.GroupView(
        group.name(), group.preferredNode(), expected.owner(), expected.reason());
  }

  private static StatusDocument.Node toNodeStatus(Moment now, Policy policy, ObservedPeer node) {
    List<StatusDocument.Link> links = new ArrayList<>();
    for (LinkName link : policy.links()) {
      Peer.LinkState linkState = node.peer().links().get(link);
      boolean up = linkState != null && !linkState.isSilentFor(now, node.peer().deadtime());
      links.add(new StatusDocument.Link(link.text(), up));
    }
    OptionalLong silentMillis =
        node.peer().hasBeenSeen()
            ? OptionalLong.of(now.since(node.peer().lastHeartbeatAt()).toMillis())
            : OptionalLong.empty();
    return StatusDocument.Node.of(
        node.name(),
        Status.Kind.NORMAL,
        node.stateText(),
        node.peer().generation(),
        silentMillis,
        node.holdings(),
        links);
  }
}
