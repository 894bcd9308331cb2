package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The validated cluster configuration that the core works with, from this node's viewpoint.
 *
 * @param nodes all cluster members in ha.cf order, this one included
 * @param pings known only to this node; they never own resources
 * @param links this node's heartbeat links
 * @param quorum applies to clusters of more than two nodes
 * @param fencing how the cluster ensures that a dead node runs nothing
 * @param lease how long addresses remain when the daemon stops renewing them
 * @param flaps how often a group may move before optional moves are suppressed
 * @param tiebreaker decides between two nodes that have lost contact
 * @param health this node's health checks and monitors
 * @param probesAddresses this node probes for conflicts before it acquires an address
 * @param moves whether the groups of a node stay together
 */
public record Policy(
    NodeName self,
    List<NodeName> nodes,
    List<LinkName> links,
    List<Group> groups,
    Timing timing,
    Failback failback,
    ScriptLimits limits,
    int hopfudge,
    PingNodes pings,
    Quorum quorum,
    FenceRules fencing,
    AddressLease lease,
    FlapLimit flaps,
    Tiebreaker tiebreaker,
    HealthRules health,
    boolean probesAddresses,
    GroupMoves moves) {
  public Policy {
    nodes = List.copyOf(nodes);
    links = List.copyOf(links);
    groups = List.copyOf(groups);
    check(nodes.contains(self), "node %s is not in %s", self, nodes);
    check(nodes.stream().distinct().count() == nodes.size(), "duplicate node in %s", nodes);
    for (PingNodes.PingNode ping : pings.nodes()) {
      check(!nodes.contains(ping.name()), "ping node %s is a cluster node too", ping);
    }
    for (NodeName witness : quorum.witnesses()) {
      check(nodes.contains(witness), "witness %s is not in %s", witness, nodes);
    }
    check(
        groups.stream().map(Group::name).distinct().count() == groups.size(),
        "duplicate group in %s",
        groups);
  }

  /** The device that fences dead nodes. */
  public Optional<FenceDevice> fenceDevice() {
    return fencing.device();
  }

  public List<NodeName> peers() {
    return nodes.stream().filter(node -> !node.equals(self)).toList();
  }

  /** With a tie-breaker: how long an isolated node keeps its groups running. */
  public Duration voteHoldTime() {
    return VoteLease.holdTimeOf(VoteLease.timeoutOf(timing));
  }

  /** With a tie-breaker: the time from a node's last heartbeat to the takeover of its groups. */
  public Duration enforcedVoteTimeout() {
    return VoteLease.timeoutOf(timing);
  }

  /** Whether ownership is tracked per resource set: all groups of a node move together. */
  public boolean movesWholeResourceSets() {
    return nodes.size() < 2 || (nodes.size() == 2 && moves.advertisedMode() != GroupMoves.ALONE);
  }

  /** Whether an owner needs votes from a majority; never the case with two nodes. */
  public boolean requiresMajority() {
    return nodes.size() > 2 && quorum.required();
  }

  /**
   * The nodes that may own a group, best first: those of its line in haresources; when that names
   * only one, the others follow it in the order of ha.cf.
   */
  public List<NodeName> allowedOwners(Group group) {
    List<NodeName> order = new ArrayList<>(group.order());
    if (order.size() == 1) {
      int first = nodes.indexOf(group.preferredNode());
      for (int i = 1; i < nodes.size(); i++) {
        order.add(nodes.get((first + i) % nodes.size()));
      }
    }
    order.removeAll(quorum.witnesses());
    return order;
  }

  /** Written into packets; nothing reads it. */
  public int packetTtl() {
    return hopfudge + nodes.size() + pings.nodes().size();
  }

  /** Returns a copy without resource groups. */
  public Policy withoutGroups() {
    return withGroupsAndMoves(List.of(), moves);
  }

  /** Returns a copy with another mode of moving groups. */
  public Policy withMoves(GroupMoves other) {
    return withGroupsAndMoves(groups, other);
  }

  private Policy withGroupsAndMoves(List<Group> otherGroups, GroupMoves otherMoves) {
    return new Policy(
        self,
        nodes,
        links,
        otherGroups,
        timing,
        failback,
        limits,
        hopfudge,
        pings,
        quorum,
        fencing,
        lease,
        flaps,
        tiebreaker,
        health,
        probesAddresses,
        otherMoves);
  }
}
