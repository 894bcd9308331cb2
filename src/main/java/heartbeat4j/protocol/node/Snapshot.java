package heartbeat4j.protocol.node;

import heartbeat4j.protocol.heartbeat3.Ipfail;
import heartbeat4j.protocol.membership.LocalHealth;
import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PingMonitor;
import heartbeat4j.protocol.membership.SilentNodes;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.PingNodes;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.step.Wait;
import heartbeat4j.protocol.ownership.LocalCondition;
import heartbeat4j.protocol.ownership.OwnershipStatus;
import heartbeat4j.protocol.ownership.RuleContext;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.resources.StopFailures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Builds the {@link Status} of a node. */
final class Snapshot {
  private Snapshot() {}

  static Status of(
      Moment now,
      Policy policy,
      Membership membership,
      PingMonitor pings,
      Ipfail ipfail,
      StopFailures stopFailures,
      OwnershipStatus ownership,
      RuleContext context,
      List<Wait> waits,
      SilentNodes silentNodes,
      List<Finding> findings) {
    ResourceTable resources = context.resources();
    Transmitter transmitter = context.transmitter();
    LocalCondition condition = context.condition();
    LocalHealth health = condition.health();
    String state = ownership.hasJoined() ? Peer.ACTIVE : Peer.UP;
    StatusDocument.Node self = localNodeStatus(policy, state, ownership, transmitter);
    return new Status(
        policy.self(),
        state,
        ownership.phase().label(),
        ownership.isSettled(),
        ownership.ownHoldings(),
        policy.failback(),
        transmitter.generation(),
        nodeStatuses(now, policy, self, membership, pings, ownership),
        ownership.withExplanations(
            resources.groupViews().stream().map(stopFailures::withFailureActionInReason).toList()),
        ipfail.describePingStatus(),
        ownership.quorum(),
        ownership.fences().pendingFenceViews(now),
        Overlaps.of(policy, ownership.onlyPeer()),
        new Status.Condition(
            health.score(),
            health.describe(now, policy.timing()),
            ownership.describeTiebreakers(),
            Stream.concat(
                    waits.stream().map(it -> it.what() + " yet: " + it.describe(now)),
                    context.mismatches().describe().stream())
                .toList(),
            waits.stream().map(it -> it.what() + " yet: " + it.reason()).toList(),
            silentNodes.diagnoses(),
            Stream.concat(
                    condition.memberChange().startObstacles().stream(),
                    ownership.takeoverObstacles().stream())
                .toList(),
            findings),
        Stream.concat(condition.checks().views(now).stream(), resources.monitorViews(now).stream())
            .toList(),
        condition.admin().status(now),
        context.outbox().recentDecisions());
  }

  private static List<StatusDocument.Node> nodeStatuses(
      Moment now,
      Policy policy,
      StatusDocument.Node self,
      Membership membership,
      PingMonitor pings,
      OwnershipStatus ownership) {
    List<StatusDocument.Node> nodes = new ArrayList<>();
    addPingNodes(now, policy, pings, nodes, 0);
    for (NodeName name : policy.nodes()) {
      nodes.add(
          name.equals(policy.self())
              ? self
              : peerStatus(now, policy, findPeer(membership, name), ownership));
      addPingNodes(now, policy, pings, nodes, policy.nodes().indexOf(name) + 1);
    }
    membership.peers().stream()
        .filter(peer -> !policy.nodes().contains(peer.name()))
        .forEach(peer -> nodes.add(peerStatus(now, policy, peer, ownership)));
    return nodes;
  }

  /** Adds the ping nodes that follow that many cluster members in ha.cf. */
  private static void addPingNodes(
      Moment now, Policy policy, PingMonitor pings, List<StatusDocument.Node> nodes, int members) {
    for (PingNodes.PingNode ping : policy.pings().nodes()) {
      if (ping.nodesBefore() == members) {
        nodes.add(pings.view(now, ping.name()));
      }
    }
  }

  private static Peer findPeer(Membership membership, NodeName name) {
    return membership.peers().stream()
        .filter(peer -> peer.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static StatusDocument.Node localNodeStatus(
      Policy policy, String state, OwnershipStatus ownership, Transmitter transmitter) {
    return new StatusDocument.Node(
        policy.self().text(),
        OpenEnum.of(Status.Kind.NORMAL),
        /* self= */ true,
        OpenEnum.parse(NodeStatus.values(), state),
        transmitter.generation().number(),
        OptionalLong.empty(),
        Optional.of(OpenEnum.of(ownership.ownHoldings())),
        policy.links().stream().map(it -> new StatusDocument.Link(it.text(), true)).toList(),
        /* version= */ Optional.empty(),
        policy.quorum().isWitness(policy.self()),
        /* shutDown= */ false);
  }

  private static StatusDocument.Node peerStatus(
      Moment now, Policy policy, Peer peer, OwnershipStatus ownership) {
    List<StatusDocument.Link> links = new ArrayList<>();
    for (LinkName link : policy.links()) {
      Peer.LinkState linkState = peer.links().get(link);
      links.add(new StatusDocument.Link(link.text(), linkState != null && linkState.isUp()));
    }
    OptionalLong silentMillis =
        peer.lastSeenAt().stream().mapToLong(it -> now.since(it).toMillis()).findFirst();
    return new StatusDocument.Node(
        peer.name().text(),
        OpenEnum.of(Status.Kind.NORMAL),
        /* self= */ false,
        OpenEnum.parse(NodeStatus.values(), peer.state()),
        peer.generation().number(),
        silentMillis,
        ownership.holdingsOf(peer).map(OpenEnum::of),
        links,
        Optional.of(peer.version()).filter(it -> !it.isEmpty()),
        policy.quorum().isWitness(peer.name()),
        peer.wasLastSeenShuttingDown());
  }
}
