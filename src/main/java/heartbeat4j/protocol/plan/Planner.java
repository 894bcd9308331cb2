package heartbeat4j.protocol.plan;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Claim;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Member;
import heartbeat4j.protocol.plan.Plan.Effect;
import heartbeat4j.protocol.plan.Plan.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/** Makes a {@link Plan} by applying a change to a {@link Model}; it has no placement rules. */
public final class Planner {
  private final ClusterSnapshot snapshot;
  private final Change change;
  private final Policy policyAfter;
  private final BooleanSupplier timedOut;

  private Planner(ClusterSnapshot snapshot, Change change, BooleanSupplier timedOut) {
    this.snapshot = snapshot;
    this.change = change;
    this.policyAfter = change instanceof Change.Reload(Policy it) ? it : snapshot.policy();
    this.timedOut = timedOut;
  }

  /**
   * Plans the change. This can take many seconds of CPU time, so a daemon must not call it.
   *
   * @param timedOut polled in each step; planning is abandoned when it returns true
   */
  public static Plan plan(ClusterSnapshot snapshot, Change change, BooleanSupplier timedOut)
      throws NoPlanException {
    return new Planner(snapshot, change, timedOut).plan();
  }

  private Plan plan() throws NoPlanException {
    requireSteadyState();
    if (change instanceof Change.Reload) {
      requirePredictableHealth();
      requireStorageCanStart();
    }
    Model model = Model.of(snapshot, Claim::manual, timedOut);
    Set<GroupName> held = model.bundlesWithChangedOwner();
    Predicate<Claim> manual = it -> it.manual() || held.contains(it.bundle());
    if (!held.isEmpty()) {
      requireSameFailbackRules();
      model = Model.of(snapshot, manual, timedOut);
    }
    model.verifyMatchesSnapshot();
    Map<GroupName, NodeName> before = model.runningGroupLocations();
    List<Plan.Step> steps = model.simulateChange(change);
    Map<GroupName, NodeName> after = model.runningGroupLocations();
    List<Outcome> outcomes = groupOutcomes(model, before, after);
    // Only a reload can make another node the better one for a group that stays in place.
    if (change instanceof Change.Reload && !steps.isEmpty()) {
      model = Model.of(snapshot, manual.or(this::isOnPeer), timedOut);
      model.verifyMatchesSnapshot();
      model.simulateChange(change);
      outcomes = withAlternativeOwners(outcomes, model.runningGroupLocations());
    }
    return new Plan(steps, outcomes, Assumptions.of(snapshot, change, held, steps, outcomes));
  }

  private void requireSteadyState() throws NoPlanException {
    List<String> obstacles = new ArrayList<>(snapshot.obstacles());
    snapshot.members().stream()
        .filter(Member::checksPending)
        .forEach(it -> obstacles.add(it.name() + " has health check results pending"));
    if (!obstacles.isEmpty()) {
      throw new NoPlanException(
          "the cluster is not in a steady state: " + String.join("; ", obstacles));
    }
  }

  /** The daemons would refuse that reload. */
  private void requireStorageCanStart() throws NoPlanException {
    for (Member member : snapshot.members()) {
      if (member.presence() == ClusterSnapshot.Presence.SILENT
          && !policyAfter.quorum().isWitness(member.name())
          && policyAfter.findUnfencedStorageAddedTo(snapshot.policy()).isPresent()) {
        throw new NoPlanException(
            "%s is silent, so new storage cannot start without fencing".formatted(member.name()));
      }
    }
  }

  /** A node's penalty does not reveal which of its checks fail. */
  private void requirePredictableHealth() throws NoPlanException {
    Policy current = snapshot.policy();
    boolean sameChecks = current.health().checks().equals(policyAfter.health().checks());
    boolean sameGroups =
        current.groups().equals(policyAfter.groups())
            && current.moves() == policyAfter.moves()
            && current.health().monitors().equals(policyAfter.health().monitors());
    for (Member member : snapshot.members()) {
      HealthPenalty penalty = withoutLastingBars(member.penalty());
      // An unhealthy group may take others along, whereas a weight counts only where set.
      boolean spreads =
          !sameGroups
              && penalty.named().values().stream().anyMatch(it -> it >= HealthPenalty.UNHEALTHY);
      if (spreads || (!sameChecks && !penalty.isNone())) {
        throw new NoPlanException(
            ("a health check or monitor is failing on %s, and its effect under the new"
                    + " configuration is unknown")
                .formatted(member.name()));
      }
    }
    if (!snapshot.pingsBalanced()) {
      throw new NoPlanException("the nodes do not reach the same number of ping nodes");
    }
  }

  /**
   * A node that is barred from a group, as an asynchronous replica is, stays so while the group's
   * required checks remain the same.
   */
  private HealthPenalty withoutLastingBars(HealthPenalty penalty) {
    SortedMap<GroupName, Integer> named = new TreeMap<>(penalty.named());
    named
        .keySet()
        .removeIf(group ->
            penalty.isBarredFrom(group)
                && requiredChecks(snapshot.policy(), group)
                    .equals(requiredChecks(policyAfter, group)));
    return new HealthPenalty(penalty.others(), named);
  }

  private static List<Check> requiredChecks(Policy policy, GroupName group) {
    return policy.health().checks().stream()
        .filter(it -> it.required() && it.appliesTo(group))
        .toList();
  }

  /** The model cannot distinguish a manual move from a delay that the reload may end. */
  private void requireSameFailbackRules() throws NoPlanException {
    Policy current = snapshot.policy();
    if (!current.flaps().equals(policyAfter.flaps())
        || !current.health().preemptDelay().equals(policyAfter.health().preemptDelay())
        || !current.health().failbackHours().equals(policyAfter.health().failbackHours())) {
      throw new NoPlanException(
          "a failback may be pending, and the new configuration changes preempt_delay,"
              + " the auto_failback window or flap_damping");
    }
  }

  private boolean isOnPeer(Claim claim) {
    return !claim.owner().equals(Optional.of(snapshot.policy().self()));
  }

  private List<Outcome> groupOutcomes(
      Model model, Map<GroupName, NodeName> before, Map<GroupName, NodeName> after) {
    Optional<Status> status = model.survivorStatus();
    Map<GroupName, Status.Wanted> wanted = new TreeMap<>();
    status.stream()
        .flatMap(it -> it.groups().stream())
        .forEach(view -> view.wanted().ifPresent(it -> wanted.put(view.name(), it)));
    List<String> disabled = status.map(it -> it.admin().disabled()).orElse(List.of());
    List<String> unmanaged = status.map(it -> it.admin().unmanaged()).orElse(List.of());
    Function<GroupName, String> notRunningReasons = model.notRunningReasons();
    Map<GroupName, Outcome> outcomes = new LinkedHashMap<>();
    for (Group group : policyAfter.groups()) {
      GroupName name = group.name();
      Optional<NodeName> from = Optional.ofNullable(before.get(name));
      Optional<NodeName> to = Optional.ofNullable(after.get(name));
      Effect effect = classifyEffect(from, to, disabled.contains(name.text()));
      String reason =
          to.isPresent()
                  && unmanaged.contains(name.text())
                  && !snapshot.policy().groups().contains(group)
              ? "in maintenance, so its new line takes effect only when that ends"
              : switch (effect) {
                case NOWHERE -> notRunningReasons.apply(name);
                case MOVES, STARTS -> placementReason(wanted.get(name), to.orElseThrow());
                case STAYS, DISABLED, REMOVED -> "";
              };
      if (to.isPresent() && !unmanaged.contains(name.text()) && hasDisabledResource(status, name)) {
        reason += (reason.isEmpty() ? "" : "; ") + "it runs only up to its first disabled resource";
      }
      outcomes.put(name, new Outcome(name, effect, from, to, reason, Optional.empty()));
    }
    for (Group group : snapshot.policy().groups()) {
      Optional<NodeName> from = Optional.ofNullable(before.get(group.name()));
      outcomes.putIfAbsent(
          group.name(),
          new Outcome(group.name(), Effect.REMOVED, from, Optional.empty(), "", Optional.empty()));
    }
    return List.copyOf(outcomes.values());
  }

  private static boolean hasDisabledResource(Optional<Status> status, GroupName group) {
    return status.stream()
        .flatMap(it -> it.admin().settings().stream())
        .anyMatch(it ->
            it.kind().is(SettingKind.DISABLED) && it.target().equals(Optional.of(group.text())));
  }

  private static Effect classifyEffect(
      Optional<NodeName> from, Optional<NodeName> to, boolean disabled) {
    if (to.isEmpty()) {
      return disabled ? Effect.DISABLED : Effect.NOWHERE;
    }
    if (from.isEmpty()) {
      return Effect.STARTS;
    }
    return from.equals(to) ? Effect.STAYS : Effect.MOVES;
  }

  private static String placementReason(Status.Wanted wanted, NodeName node) {
    return wanted != null && wanted.node().equals(node) ? wanted.reason() : "";
  }

  private static List<Outcome> withAlternativeOwners(
      List<Outcome> outcomes, Map<GroupName, NodeName> locations) {
    return outcomes.stream()
        .map(it ->
            new Outcome(
                it.group(),
                it.effect(),
                it.from(),
                it.to(),
                it.reason(),
                Optional.ofNullable(locations.get(it.group()))
                    .filter(node -> !it.to().equals(Optional.of(node)))))
        .toList();
  }
}
