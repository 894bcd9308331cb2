package heartbeat4j.protocol.plan;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Member;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** States where the model simplifies, as far as that can matter for one plan. */
final class Assumptions {
  private static final int NAMES_MAX = 5;

  private Assumptions() {}

  /**
   * Returns sentences.
   *
   * @param held the bundles that the model keeps in place as if they had been moved manually
   */
  static List<String> of(
      ClusterSnapshot snapshot,
      Change change,
      Set<GroupName> held,
      List<Plan.Step> steps,
      List<Plan.Outcome> groups) {
    Policy policy = change instanceof Change.Reload(Policy it) ? it : snapshot.policy();
    List<String> all = new ArrayList<>();
    boolean isReload = change instanceof Change.Reload;
    if (!isReload || !steps.isEmpty()) {
      all.add("Scripts and fencing succeed, addresses are free, and nothing else fails.");
    }
    boolean moves = groups.stream().anyMatch(it -> it.effect() == Plan.Effect.MOVES);
    switch (change) {
      case Change.Kill(NodeName node) -> all.add(node + " loses power and stays down.");
      case Change.Standby _ -> {}
      case Change.Reload _ -> addReloadAssumptions(all, snapshot, policy, moves);
    }
    if (isReload && steps.isEmpty()) {
      // The remaining assumptions explain where a group goes, and none does.
      return all;
    }
    if (policy.tiebreaker().isConfigured() || !policy.pings().nodes().isEmpty()) {
      all.add("The peers reach all ping nodes and tie-breakers.");
    }
    if (snapshot.settings().stream().anyMatch(it -> it.on() && it.left().isPresent())) {
      all.add("No maintenance, standby or disabled setting expires.");
    }
    if (snapshot.claims().stream().anyMatch(it -> !it.failedOn().isEmpty())) {
      all.add("No recent start failure expires or is cleared.");
    }
    List<GroupName> kept =
        snapshot.claims().stream()
            .filter(it -> held.contains(it.bundle()))
            .flatMap(it -> it.groups().stream())
            .toList();
    if (!kept.isEmpty()) {
      all.add(
          "A manual move or a delay continues to prevent a move of " + joinFirstNames(kept) + ".");
    }
    for (Member member : snapshot.members()) {
      if (groups.stream().anyMatch(it -> endsOnUnhealthyNode(it, member))) {
        all.add(member.name() + " can run its groups although it is unhealthy.");
      }
    }
    return all;
  }

  private static void addReloadAssumptions(
      List<String> all, ClusterSnapshot snapshot, Policy policy, boolean moves) {
    if (moves || !policy.links().equals(snapshot.policy().links())) {
      all.add("All live nodes reload at once, and their links and keys keep working.");
    }
    List<GroupName> receiving = findGroupsWithMovedResources(snapshot.policy(), policy);
    if (!receiving.isEmpty()) {
      all.add(
          ("The owners reload first. Otherwise the resources that move to %s from another group"
                  + " may stop, and start on another node.")
              .formatted(joinFirstNames(receiving)));
    }
    if (!policy.health().checks().equals(snapshot.policy().health().checks())) {
      all.add("The new health checks pass.");
    }
    if (moves
        && (policy.health().preemptDelay().isPositive()
            || policy.health().failbackHours().isPresent()
            || !policy.flaps().isOff())) {
      all.add("No preempt_delay, auto_failback window or flap_damping postpones a failback.");
    }
  }

  /**
   * The new groups that get a resource from a group that remains. A node that reloads before the
   * resource's owner finds such a group without an owner, and may request it.
   */
  private static List<GroupName> findGroupsWithMovedResources(Policy before, Policy after) {
    Map<GroupName, Group> former = new LinkedHashMap<>();
    before.groups().forEach(group -> former.put(group.name(), group));
    List<Resource> leaving = new ArrayList<>();
    for (Group group : after.groups()) {
      former.getOrDefault(group.name(), group).resources().stream()
          .filter(it -> !contains(group, it))
          .forEach(leaving::add);
    }
    return after.groups().stream()
        .filter(group -> !former.containsKey(group.name()))
        .filter(group -> leaving.stream().anyMatch(it -> contains(group, it)))
        .map(Group::name)
        .toList();
  }

  private static boolean contains(Group group, Resource resource) {
    return group.resources().stream().anyMatch(resource::isSameAs);
  }

  private static boolean endsOnUnhealthyNode(Plan.Outcome outcome, Member member) {
    return outcome.to().equals(Optional.of(member.name()))
        && member.penalty().penaltyFor(outcome.group()) == HealthPenalty.UNHEALTHY;
  }

  private static String joinFirstNames(List<GroupName> groups) {
    String first =
        groups.stream().limit(NAMES_MAX).map(GroupName::text).collect(Collectors.joining(", "));
    return groups.size() > NAMES_MAX
        ? "%s and %d more".formatted(first, groups.size() - NAMES_MAX)
        : first;
  }
}
