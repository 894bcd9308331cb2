package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.GroupName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A snapshot of a node's state and decisions, which {@code ha status} shows.
 *
 * @param state of this node: init, up or active
 * @param phase the name of the resource negotiation's phase
 * @param settled false while groups move; {@code cl_status rscstatus} then says transition
 * @param pings how many ping nodes this node and its peer reach, as a sentence; may be empty
 * @param quorum whether this node has quorum; absent in a two-node cluster
 * @param fences the pending fencing operations
 * @param overlaps how long two nodes can hold the same address, for each kind of failure
 * @param condition this node's local health and pending decisions
 * @param checks this node's health checks, in ha.cf order
 * @param admin maintenance, standby and disabled groups
 * @param decisions the last ones, newest last
 */
public record Status(
    NodeName self,
    String state,
    String phase,
    boolean settled,
    Holdings holdings,
    Failback failback,
    Generation generation,
    List<StatusDocument.Node> nodes,
    List<GroupView> groups,
    String pings,
    Optional<Quorate> quorum,
    List<Fence> fences,
    List<Overlap> overlaps,
    Condition condition,
    List<HealthCheckStatus> checks,
    AdminView admin,
    List<Decision> decisions) {
  public Status {
    nodes = List.copyOf(nodes);
    groups = List.copyOf(groups);
    fences = List.copyOf(fences);
    overlaps = List.copyOf(overlaps);
    checks = List.copyOf(checks);
    decisions = List.copyOf(decisions);
  }

  public Status withNodes(List<StatusDocument.Node> changed) {
    return new Status(
        self,
        state,
        phase,
        settled,
        holdings,
        failback,
        generation,
        changed,
        groups,
        pings,
        quorum,
        fences,
        overlaps,
        condition,
        checks,
        admin,
        decisions);
  }

  /** The type of a listed node. */
  public enum Kind {
    NORMAL,
    /** A host outside the cluster that is pinged to test connectivity. */
    PING
  }

  /**
   * A resource group on this node.
   *
   * @param claimed this node is the one that should run it
   * @param reason why it is in this state, a sentence
   * @param ownership its owners; absent with a peer that reports only local and foreign sets
   * @param wanted absent while no node would take it
   */
  public record GroupView(
      GroupName name,
      NodeName preferred,
      boolean claimed,
      GroupState state,
      String reason,
      Optional<Ownership> ownership,
      Optional<Wanted> wanted,
      List<StatusDocument.ResourceView> resources) {
    public GroupView {
      resources = List.copyOf(resources);
    }

    public GroupView withReason(String newReason) {
      return new GroupView(
          name, preferred, claimed, state, newReason, ownership, wanted, resources);
    }

    public GroupView withPlacement(Optional<Ownership> newOwnership, Optional<Wanted> newWanted) {
      return new GroupView(
          name, preferred, claimed, state, reason, newOwnership, newWanted, resources);
    }
  }

  /** The node that placement has chosen for a group, and the reason as a sentence. */
  public record Wanted(NodeName node, String reason) {}

  /**
   * The owners of a group, according to the nodes' reports.
   *
   * @param detail this node's pending action on the group, and its votes; may be empty
   * @param failedStart this node refuses the group because its start has recently failed here
   * @param damped flap damping on this node suppresses the group's optional moves
   */
  public record Ownership(
      List<NodeName> owners, String detail, boolean failedStart, boolean damped) {
    public Ownership {
      owners = List.copyOf(owners);
    }
  }

  /** Whether this node has quorum, and the vote counts as text. */
  public record Quorate(boolean present, String detail) {}

  /** The state of a group's resources on this node. */
  public enum GroupState {
    /** Not probed since the daemon started. */
    UNKNOWN,
    STOPPED,
    STARTING,
    RUNNING,
    STOPPING,
    /** A start failed, and the whole group was stopped again. */
    FAILED,
    /** A stop failed and the resource still runs: the group must not start anywhere else. */
    BLOCKED;

    /** A resource of the group may be active. */
    public boolean mayBeRunning() {
      return switch (this) {
        case STARTING, RUNNING, STOPPING, BLOCKED -> true;
        case UNKNOWN, STOPPED, FAILED -> false;
      };
    }
  }

  /**
   * A node that must be fenced before its groups are taken over.
   *
   * @param device the fence device, or the node that has one
   * @param attempt the number of the present attempt, or of the next one
   * @param lastFailure why the previous attempt failed; empty for the first
   * @param next the time until the next attempt; absent while one is running
   * @param waitsFor what the next attempt waits for, a clause; may be empty
   */
  public record Fence(
      NodeName node,
      String device,
      long attempt,
      String lastFailure,
      Optional<Duration> next,
      String waitsFor) {
    /** Describes the progress, without a final full stop. */
    public String describe() {
      String progress =
          next.map(Duration::toMillis)
              .map(it -> "attempt %d in %d.%d s".formatted(attempt, it / 1000, it % 1000 / 100))
              .orElse(waitsFor.isEmpty() ? "attempt " + attempt + " in progress" : "pending");
      return progress
          + (waitsFor.isEmpty() ? "" : ", as " + waitsFor)
          + (lastFailure.isEmpty() ? "" : "; the last one failed: " + lastFailure);
    }
  }

  /**
   * How long two nodes can hold the same address after a failure.
   *
   * @param failure the kind of failure, a clause
   * @param atMost absent: as long as the failure lasts
   * @param local the failure is a stall of this node, so the bound depends on its own leases
   */
  public record Overlap(String failure, Optional<Duration> atMost, String reason, boolean local) {
    public Overlap(String failure, Optional<Duration> atMost, String reason) {
      this(failure, atMost, reason, /* local= */ false);
    }

    public Overlap asLocal() {
      return new Overlap(failure, atMost, reason, /* local= */ true);
    }
  }

  /**
   * This node's assessment of itself.
   *
   * @param health 0 is healthy, 4 is worst
   * @param detail the cause and effect of degraded health; empty if healthy
   * @param tiebreaker how many tie-breakers this node reaches; empty if none is configured
   * @param waits the pending decisions with their reasons, and configuration mismatches with peers
   * @param untimedWaits the pending decisions among them, in order, without the remaining time
   * @param diagnoses by node, the likely cause of missing heartbeats in either direction, if known
   * @param memberObstacles why no group starts while the cluster settings differ between nodes
   * @param findings the differences between the wanted and the actual state
   */
  public record Condition(
      int health,
      String detail,
      String tiebreaker,
      List<String> waits,
      List<String> untimedWaits,
      SortedMap<String, String> diagnoses,
      List<MemberObstacle> memberObstacles,
      List<Finding> findings) {
    /** The condition of a node with nothing to report. */
    public static final Condition HEALTHY =
        new Condition(0, "", "", List.of(), List.of(), new TreeMap<>(), List.of(), List.of());

    public Condition {
      waits = List.copyOf(waits);
      untimedWaits = List.copyOf(untimedWaits);
      diagnoses = new TreeMap<>(diagnoses);
      memberObstacles = List.copyOf(memberObstacles);
      findings = List.copyOf(findings);
    }
  }

  /**
   * What was decided, and why, as in the log.
   *
   * @param plain present if the log has Heartbeat's wording
   */
  public record Decision(Moment at, String what, String reason, Optional<Wording> plain) {}

  /** A decision and its reason in the terms of the manual. */
  public record Wording(String what, String because) {}
}
