package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.List;
import java.util.OptionalInt;

/**
 * A periodic local health check, with its thresholds and the consequence of failure.
 *
 * @param fall consecutive failures after which the check counts as failed
 * @param rise consecutive successes after which it has recovered
 * @param weight this node's penalty for the groups while the check fails, 1 to {@link #WEIGHT_MAX};
 *     absent: the node is unhealthy for them
 * @param groups the groups that depend on it; empty for all
 * @param required the groups start here only while it passes, and stop when it fails
 */
public record Check(
    CheckName name,
    int fall,
    int rise,
    OptionalInt weight,
    List<GroupName> groups,
    boolean required) {
  /** As in keepalived. */
  public static final int WEIGHT_MAX = 253;

  /** The maximum of fall and rise; larger values are rejected. */
  public static final int STREAK_MAX = 1000;

  public Check {
    groups = List.copyOf(groups);
    check(1 <= fall && fall <= STREAK_MAX, "%s: fall %d", name, fall);
    check(1 <= rise && rise <= STREAK_MAX, "%s: rise %d", name, rise);
    check(
        weight.isEmpty() || (1 <= weight.getAsInt() && weight.getAsInt() <= WEIGHT_MAX),
        "%s: weight %s",
        name,
        weight);
    check(!required || weight.isEmpty(), "%s: required with weight %s", name, weight);
  }

  /** Creates a check that is not required. */
  public Check(CheckName name, int fall, int rise, OptionalInt weight, List<GroupName> groups) {
    this(name, fall, rise, weight, groups, /* required= */ false);
  }

  public boolean appliesTo(GroupName group) {
    return groups.isEmpty() || groups.contains(group);
  }
}
