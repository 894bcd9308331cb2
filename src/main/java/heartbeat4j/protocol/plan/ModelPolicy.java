package heartbeat4j.protocol.plan;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.FenceDevice;
import heartbeat4j.protocol.model.policy.FenceRules;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Derives a model node's policy from the local one. Peers report only their health penalty, so
 * failing checks with that penalty replace the configured checks and monitors. Failback is neither
 * delayed nor confined to a window.
 */
final class ModelPolicy {
  static final LinkName LINK = new LinkName("model");

  /** While this check has begun to fail on all nodes, no group makes an optional move. */
  private static final Check HOLD =
      new Check(new CheckName("hold"), Check.STREAK_MAX, 1, OptionalInt.empty(), List.of());

  static final Event.CheckFinished BEGIN_HOLD =
      new Event.CheckFinished(HOLD.name(), /* good= */ false, "");
  static final Event.CheckFinished END_HOLD =
      new Event.CheckFinished(HOLD.name(), /* good= */ true, "");

  private static final FenceDevice PEER_DEVICE =
      new FenceDevice("peer", Duration.ofMinutes(1), Duration.ZERO);

  private ModelPolicy() {}

  /**
   * Returns the member's policy.
   *
   * @param local the present or the new policy of the snapshot's node
   */
  static Policy of(ClusterSnapshot snapshot, Member member, Policy local) {
    List<Check> checks = checksProducingPenalty(member.penalty());
    checks.add(HOLD);
    return local.toBuilder()
        .self(member.name())
        .links(List.of(LINK))
        .fencing(
            new FenceRules(
                fenceDeviceOf(snapshot, member, local),
                local.fencing().stopFailure(),
                /* waitForAll= */ false,
                local.fencing().exclusivity()))
        .health(new HealthRules(checks, List.of(), Duration.ZERO, Optional.empty()))
        .build();
  }

  /** A node that differs from the local one, as a witness may, also does so after a reload. */
  private static Optional<FenceDevice> fenceDeviceOf(
      ClusterSnapshot snapshot, Member member, Policy local) {
    if (member.fenceDevice() == snapshot.policy().fenceDevice().isPresent()) {
      return local.fenceDevice();
    }
    return Optional.of(PEER_DEVICE).filter(_ -> member.fenceDevice());
  }

  /** The results that give the member its penalty. */
  static List<Event.CheckFinished> checkResults(Member member) {
    return Stream.concat(
            checksProducingPenalty(member.penalty()).stream()
                .map(it -> new Event.CheckFinished(it.name(), /* good= */ false, "")),
            Stream.of(END_HOLD))
        .toList();
  }

  private static List<Check> checksProducingPenalty(HealthPenalty penalty) {
    SortedMap<Integer, List<GroupName>> byPoints = new TreeMap<>();
    penalty
        .named()
        .forEach(
            (group, points) -> byPoints.computeIfAbsent(points, _ -> new ArrayList<>()).add(group));
    List<Check> checks = new ArrayList<>();
    addPenaltyChecks(checks, 0, penalty.others(), List.of());
    byPoints.forEach(
        (points, groups) -> addPenaltyChecks(checks, penalty.others(), points, groups));
    return checks;
  }

  /** Adds checks that raise the penalty of these groups from one value to another. */
  private static void addPenaltyChecks(
      List<Check> checks, int from, int to, List<GroupName> groups) {
    if (to == HealthPenalty.BARRED) {
      CheckName name = new CheckName("required" + checks.size());
      checks.add(new Check(name, 1, 1, OptionalInt.empty(), groups, /* required= */ true));
      return;
    }
    if (to == HealthPenalty.UNHEALTHY) {
      checks.add(newPenaltyCheck(checks.size(), OptionalInt.empty(), groups));
      return;
    }
    for (int left = to - from; left > 0; left -= Check.WEIGHT_MAX) {
      OptionalInt weight = OptionalInt.of(Math.min(left, Check.WEIGHT_MAX));
      checks.add(newPenaltyCheck(checks.size(), weight, groups));
    }
  }

  private static Check newPenaltyCheck(int number, OptionalInt weight, List<GroupName> groups) {
    return new Check(new CheckName("penalty" + number), 1, 1, weight, groups);
  }
}
