package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.List;
import java.util.Optional;

/**
 * The inputs of placement as one node knows them; {@code ha plan} builds its model from them.
 *
 * @param policy the configuration in effect on that node
 * @param members in ha.cf order
 * @param tiebreakersReached how many tie-breakers answer that node
 * @param pingsBalanced the ping nodes favour neither node
 * @param obstacles why the cluster is not in a steady state that the other fields describe fully
 */
public record ClusterSnapshot(
    Policy policy,
    List<Member> members,
    List<Claim> claims,
    List<AdminSetting> settings,
    int tiebreakersReached,
    boolean pingsBalanced,
    List<String> obstacles) {
  public ClusterSnapshot {
    members = List.copyOf(members);
    claims = List.copyOf(claims);
    settings = List.copyOf(settings);
    obstacles = List.copyOf(obstacles);
  }

  /** Whether a node takes part in the cluster. */
  public enum Presence {
    UP,
    /** It has shut down or was fenced. */
    OFF,
    /** It is dead, and nothing has confirmed that it is off. */
    SILENT
  }

  /**
   * A cluster member.
   *
   * @param checksPending a health check has no result yet or has begun to fail
   */
  public record Member(
      NodeName name,
      Presence presence,
      boolean fenceDevice,
      HealthPenalty penalty,
      boolean checksPending) {}

  /**
   * The ownership of the groups that move together.
   *
   * @param failedOn the nodes on which they recently failed to start
   * @param manual this node owns them through a manual move; peers do not report that
   */
  public record Claim(
      GroupName bundle,
      List<GroupName> groups,
      Optional<NodeName> owner,
      List<NodeName> failedOn,
      boolean manual) {
    public Claim {
      groups = List.copyOf(groups);
      failedOn = List.copyOf(failedOn);
    }
  }

  public Member member(NodeName name) {
    return members.get(policy.nodes().indexOf(name));
  }
}
