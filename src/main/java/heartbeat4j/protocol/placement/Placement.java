package heartbeat4j.protocol.placement;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.safety.voting.DualOwnership;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Computes which node a group belongs on, and why. The daemon, the observer and {@code ha explain}
 * all use it.
 *
 * @param candidates the allowed owners, in haresources order
 */
public record Placement(List<Candidate> candidates) {
  /**
   * One allowed owner of the group.
   *
   * @param ineligibilityReason why the node would not take it now, such as "is dead"
   * @param penalty the node's health penalty
   */
  public record Candidate(
      NodeName node, boolean owns, Optional<String> ineligibilityReason, int penalty) {
    boolean isEligible() {
      return ineligibilityReason.isEmpty();
    }
  }

  /** The rule that produced a verdict. */
  public enum Rule {
    /** The group has several owners. */
    DUAL_OWNER,
    /** The group has no owner. */
    UNOWNED,
    /** The owner keeps the group. */
    STAYS,
    /** The group fails back to the preferred node. */
    FAILS_BACK
  }

  /** The node on which the group belongs, with the reason for operators. */
  public record Verdict(NodeName node, Rule rule, String reason) {
    public Status.Wanted toWanted() {
      return new Status.Wanted(node, reason);
    }
  }

  /** Sorts the healthiest node first; equally healthy nodes keep their order. */
  static List<NodeName> sortByHealth(List<NodeName> order, ToIntFunction<NodeName> penalty) {
    List<NodeName> sorted = new ArrayList<>(order);
    sorted.sort(Comparator.comparingInt(penalty));
    return sorted;
  }

  /** The eligible nodes, best first. */
  Stream<NodeName> eligibleNodes(List<NodeName> order) {
    Map<NodeName, Candidate> byName = new LinkedHashMap<>();
    candidates.forEach(candidate -> byName.put(candidate.node(), candidate));
    return sortByHealth(order, node -> byName.get(node).penalty()).stream()
        .filter(node -> byName.get(node).isEligible());
  }

  /** The verdict when equally healthy nodes take over in haresources order. */
  public Optional<Verdict> chooseOwner(Function<NodeName, Optional<String>> reasonToStay) {
    return chooseOwner(candidates.stream().map(Candidate::node).toList(), reasonToStay);
  }

  /** See {@link DualOwnership#prevailingOwner}. */
  private Optional<NodeName> prevailingOwner() {
    return DualOwnership.prevailingOwner(
            candidates.stream().filter(Candidate::owns).toList(), Candidate::penalty)
        .map(Candidate::node);
  }

  /**
   * The failback target: the first node before the owner that is eligible, not unhealthy, and has
   * no higher penalty.
   */
  Optional<NodeName> failbackTarget(NodeName owner) {
    int ownerPenalty =
        candidates.stream()
            .filter(it -> it.node().equals(owner))
            .mapToInt(Candidate::penalty)
            .findFirst()
            .orElse(HealthPenalty.UNHEALTHY);
    return candidates.stream()
        .takeWhile(candidate -> !candidate.node().equals(owner))
        .filter(candidate ->
            candidate.isEligible()
                && candidate.penalty() < HealthPenalty.UNHEALTHY
                && candidate.penalty() <= ownerPenalty)
        .map(Candidate::node)
        .findFirst();
  }

  /**
   * The verdict; absent if the group has no owner and no eligible node.
   *
   * @param order the takeover order of equally healthy nodes
   * @param reasonToStay why an owner does not fail back although it could; empty if it does
   */
  public Optional<Verdict> chooseOwner(
      List<NodeName> order, Function<NodeName, Optional<String>> reasonToStay) {
    return prevailingOwner()
        .map(owner -> verdictForOwner(owner, reasonToStay))
        .or(() ->
            eligibleNodes(order)
                .findFirst()
                .map(node -> new Verdict(node, Rule.UNOWNED, placementReason(node))));
  }

  private Verdict verdictForOwner(
      NodeName owner, Function<NodeName, Optional<String>> reasonToStay) {
    if (candidates.stream().filter(Candidate::owns).count() > 1) {
      return new Verdict(
          owner,
          Rule.DUAL_OWNER,
          "it has more than one owner, and %s has priority".formatted(owner));
    }
    NodeName first = candidates.getFirst().node();
    if (failbackTarget(owner).filter(first::equals).isEmpty()) {
      return new Verdict(owner, Rule.STAYS, placementReason(owner));
    }
    return reasonToStay
        .apply(owner)
        .map(reason -> new Verdict(owner, Rule.STAYS, reason))
        .orElseGet(() ->
            new Verdict(
                first,
                Rule.FAILS_BACK,
                "auto_failback on: preferred node %s is available again".formatted(first)));
  }

  private String placementReason(NodeName node) {
    Candidate first = candidates.getFirst();
    if (first.node().equals(node)) {
      return node
          + " is the preferred node in haresources"
          + first.ineligibilityReason().map(reason -> ", but " + reason).orElse("");
    }
    return "preferred node "
        + first.node()
        + " "
        + first
            .ineligibilityReason()
            .orElseGet(() -> "is " + HealthPenalty.describe(first.penalty()));
  }

  /** Why a group does not fail back to an eligible node, as far as any node can know. */
  public static String noFailbackReason(Failback failback, NodeName owner) {
    return failback == Failback.OFF
        ? "auto_failback off: it stays until it is moved or %s fails".formatted(owner)
        : "a manual move or a failback delay keeps it there; see the log on %s".formatted(owner);
  }
}
