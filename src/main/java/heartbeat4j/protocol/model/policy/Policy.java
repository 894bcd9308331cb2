package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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

  /** Whether nothing can switch a silent node off. */
  public boolean lacksFencing() {
    return fenceDevice().isEmpty() && !quorum.selfFence();
  }

  public boolean hasUnfencedStorage() {
    return lacksFencing() && groups.stream().anyMatch(fencing.exclusivity()::includesAnyOf);
  }

  /** Exclusive storage that the former policy lacks, and that a silent peer would hold back. */
  public Optional<Resource> findUnfencedStorageAddedTo(Policy former) {
    List<Resource> known = former.groups.stream().flatMap(it -> it.resources().stream()).toList();
    return groups.stream()
        .flatMap(it -> it.resources().stream())
        .filter(it -> lacksFencing() && fencing.exclusivity().includes(it))
        .filter(it -> known.stream().noneMatch(it::isSameAs))
        .findFirst();
  }

  /** Exclusive storage that the node may run under this policy, but not under the changed one. */
  public Optional<Resource> findUnfencedStorageTakenFrom(NodeName node, Policy changed) {
    return resourcesAllowedOn(node)
        .filter(it -> changed.lacksFencing() && fencing.exclusivity().includes(it))
        .filter(it -> changed.resourcesAllowedOn(node).noneMatch(it::isSameAs))
        .filter(it ->
            changed.nodes.stream().flatMap(changed::resourcesAllowedOn).anyMatch(it::isSameAs))
        .findFirst();
  }

  private Stream<Resource> resourcesAllowedOn(NodeName node) {
    return groups.stream()
        .filter(it -> allowedOwners(it).contains(node))
        .flatMap(it -> it.resources().stream());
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
    return toBuilder().groups(List.of()).build();
  }

  /** Returns a copy with another mode of moving groups. */
  public Policy withMoves(GroupMoves other) {
    return toBuilder().moves(other).build();
  }

  /** Begins a policy without links and groups, in which every optional feature is off. */
  public static Builder builder(NodeName self, List<NodeName> nodes, Timing timing) {
    return new Builder(self, nodes, timing);
  }

  /** Begins a policy that equals this one. */
  public Builder toBuilder() {
    return new Builder(this);
  }

  /** Sets the components by name, so that a new component changes no caller that ignores it. */
  public static final class Builder {
    private NodeName self;
    private List<NodeName> nodes;
    private List<LinkName> links = List.of();
    private List<Group> groups = List.of();
    private Timing timing;
    private Failback failback = Failback.OFF;
    private ScriptLimits limits = ScriptLimits.DEFAULT;
    private int hopfudge = 1;
    private PingNodes pings = PingNodes.NONE;
    private Quorum quorum = Quorum.OF_ALL;
    private FenceRules fencing = FenceRules.NONE;
    private AddressLease lease = new AddressLease.Off();
    private FlapLimit flaps = FlapLimit.OFF;
    private Tiebreaker tiebreaker = Tiebreaker.NONE;
    private HealthRules health = HealthRules.NONE;
    private boolean probesAddresses;
    private GroupMoves moves = GroupMoves.TOGETHER;

    private Builder(NodeName self, List<NodeName> nodes, Timing timing) {
      this.self = self;
      this.nodes = nodes;
      this.timing = timing;
    }

    private Builder(Policy original) {
      self = original.self;
      nodes = original.nodes;
      links = original.links;
      groups = original.groups;
      timing = original.timing;
      failback = original.failback;
      limits = original.limits;
      hopfudge = original.hopfudge;
      pings = original.pings;
      quorum = original.quorum;
      fencing = original.fencing;
      lease = original.lease;
      flaps = original.flaps;
      tiebreaker = original.tiebreaker;
      health = original.health;
      probesAddresses = original.probesAddresses;
      moves = original.moves;
    }

    public Builder self(NodeName value) {
      self = value;
      return this;
    }

    public Builder nodes(List<NodeName> value) {
      nodes = value;
      return this;
    }

    public Builder links(List<LinkName> value) {
      links = value;
      return this;
    }

    public Builder groups(List<Group> value) {
      groups = value;
      return this;
    }

    public Builder timing(Timing value) {
      timing = value;
      return this;
    }

    public Builder failback(Failback value) {
      failback = value;
      return this;
    }

    public Builder limits(ScriptLimits value) {
      limits = value;
      return this;
    }

    public Builder hopfudge(int value) {
      hopfudge = value;
      return this;
    }

    public Builder pings(PingNodes value) {
      pings = value;
      return this;
    }

    public Builder quorum(Quorum value) {
      quorum = value;
      return this;
    }

    public Builder fencing(FenceRules value) {
      fencing = value;
      return this;
    }

    public Builder lease(AddressLease value) {
      lease = value;
      return this;
    }

    public Builder flaps(FlapLimit value) {
      flaps = value;
      return this;
    }

    public Builder tiebreaker(Tiebreaker value) {
      tiebreaker = value;
      return this;
    }

    public Builder health(HealthRules value) {
      health = value;
      return this;
    }

    public Builder probesAddresses(boolean value) {
      probesAddresses = value;
      return this;
    }

    public Builder moves(GroupMoves value) {
      moves = value;
      return this;
    }

    public Policy build() {
      return new Policy(
          self,
          nodes,
          links,
          groups,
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
          moves);
    }
  }
}
