package heartbeat4j.protocol.plan;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import java.util.List;
import java.util.Optional;

/**
 * What the cluster would do after a {@link Change}.
 *
 * @param steps in the order in which they begin
 * @param groups every group of the present and of the new haresources
 * @param assumptions sentences
 */
public record Plan(List<Step> steps, List<Outcome> groups, List<String> assumptions) {
  public Plan {
    steps = List.copyOf(steps);
    groups = List.copyOf(groups);
    assumptions = List.copyOf(assumptions);
  }

  /** Something that one node does. */
  public sealed interface Step {
    NodeName node();
  }

  /** The node fences the victim. */
  public record Fence(NodeName node, NodeName victim) implements Step {}

  /** The node starts or stops these resources of a group, in this order. */
  public record Scripts(NodeName node, Verb verb, GroupName group, List<Resource> resources)
      implements Step {
    public Scripts {
      resources = List.copyOf(resources);
    }
  }

  /** What becomes of a group. */
  public enum Effect {
    STAYS,
    MOVES,
    /** It runs afterwards, and is new or did not run before. */
    STARTS,
    /** It should run afterwards, but does not. */
    NOWHERE,
    DISABLED,
    /** The new haresources has no line of that name. */
    REMOVED
  }

  /**
   * Where a group runs before and after the change.
   *
   * @param reason a clause; may be empty
   * @param alternative where it runs afterwards if groups on peers were placed by manual moves,
   *     which peers do not report; absent if that makes no difference
   */
  public record Outcome(
      GroupName group,
      Effect effect,
      Optional<NodeName> from,
      Optional<NodeName> to,
      String reason,
      Optional<NodeName> alternative) {}
}
