package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Invariants.check;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.HealthCheckStatus;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.StateChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tracks the results of this node's health checks and derives its health for each group. */
public final class Checks {
  /** How long the first result of a check is awaited, unless the check is required. */
  private static final Duration FIRST_RESULT_TIMEOUT = Duration.ofMinutes(1);

  private final ResourceTable resources;
  private final Outbox outbox;
  private final Map<CheckName, CheckState> states = new LinkedHashMap<>();
  private List<Check> configuredChecks = List.of();
  private List<Check> interfaceChecks = List.of();
  private final Map<CheckName, Check> builtInChecks = new TreeMap<>();
  private Colocation colocation = Colocation.NONE;
  private List<GroupName> failedStarts = List.of();

  /** The state of one check; before its first result it carries no penalty. */
  private static final class CheckState {
    Check check;
    Optional<Boolean> passing = Optional.empty();

    /** Set by a run without a result; cleared by the next result. */
    boolean notRun;

    boolean expected;
    int streak;
    String detail = "";
    Moment at = Moment.NEVER;
    Moment since;

    CheckState(Check check, Moment since) {
      this.check = check;
      this.since = since;
    }

    boolean isFailing() {
      return passing.equals(Optional.of(false));
    }

    boolean isFault() {
      return isFailing() && !expected;
    }

    boolean isFailingFor(GroupName group) {
      return isFailing() && check.appliesTo(group);
    }
  }

  public Checks(Moment now, HealthRules rules, ResourceTable resources, Outbox outbox) {
    this.resources = resources;
    this.outbox = outbox;
    setRules(now, rules);
  }

  /** Applies a reload; a check that keeps its name keeps its state. */
  public void setRules(Moment now, HealthRules rules) {
    configuredChecks = rules.checks();
    rebuildStates(now);
  }

  /** Sets the implicit interface checks; a check of the same name in ha.cf overrides one. */
  public void setInterfaceChecks(Moment now, Event.AddressInterfaces event) {
    interfaceChecks = event.checks();
    rebuildStates(now);
  }

  /** Adds a failing built-in check, or removes one that has recovered. */
  public void onBuiltInCheck(Moment now, Event.BuiltInCheck result) {
    CheckName name = result.check().name();
    builtInChecks.put(name, result.check());
    rebuildStates(now);
    recordResult(now, new Event.CheckFinished(name, result.good(), result.reason()));
    if (result.good()) {
      builtInChecks.remove(name);
      rebuildStates(now);
    }
  }

  private void rebuildStates(Moment now) {
    Map<CheckName, CheckState> before = new TreeMap<>(states);
    states.clear();
    for (Check check :
        Stream.of(configuredChecks, interfaceChecks, builtInChecks.values())
            .flatMap(Collection::stream)
            .toList()) {
      if (!states.containsKey(check.name())) {
        CheckState state = before.getOrDefault(check.name(), new CheckState(check, now));
        state.check = check;
        states.put(check.name(), state);
      }
    }
  }

  /** Whether the result confirms the state of its check, which has not begun to change. */
  public boolean isConfirmedBy(Event.CheckFinished result) {
    CheckState state = states.get(result.name());
    return state != null
        && !state.notRun
        && state.streak == 0
        && state.expected == result.expected()
        && state.passing.equals(Optional.of(result.good()));
  }

  public List<Check> interfaceChecks() {
    return interfaceChecks;
  }

  /** Records a result. The first sets the state; later changes need fall or rise in a row. */
  public void recordResult(Moment now, Event.CheckFinished result) {
    CheckState state = states.get(result.name());
    if (state == null) {
      // A reload removed the check while it was running.
      return;
    }
    state.notRun = false;
    state.detail = result.words();
    state.at = now;
    boolean wasFault = state.isFault();
    boolean first = state.passing.isEmpty();
    int streak = state.passing.equals(Optional.of(result.good())) ? 0 : state.streak + 1;
    state.streak = streak;
    state.expected = result.expected();
    if (first || streak >= (result.good() ? state.check.rise() : state.check.fall())) {
      state.passing = Optional.of(result.good());
      state.since = now;
      state.streak = 0;
    }
    if (state.isFault() != wasFault) {
      String times = first ? "on its first run" : streak <= 1 ? "" : streak + " times in a row";
      logChange(result, /* good= */ wasFault, times);
    }
  }

  /**
   * Records a run without a result, which stops and moves nothing. A required check permits no
   * start then; where that affects no running group, it fails, so that the groups go to other
   * nodes.
   */
  public void recordNotRun(Moment now, Event.CheckNotRun run) {
    CheckState state = states.get(run.name());
    if (state == null) {
      return;
    }
    if (!state.notRun) {
      outbox.logDecision(WARN, "Health check %s cannot run".formatted(run.name()), run.detail());
    }
    if (state.check.required() && !resources.mayHoldResourcesOfAny(state.check::appliesTo)) {
      recordResult(now, new Event.CheckFinished(run.name(), /* good= */ false, run.detail()));
    }
    state.notRun = true;
    state.detail = run.detail();
    state.at = now;
  }

  /** Discards the results of checks that now test something else. */
  public void forgetResults(Moment now, List<CheckName> names) {
    names.forEach(
        name -> states.computeIfPresent(name, (_, old) -> new CheckState(old.check, now)));
  }

  private void logChange(Event.CheckFinished result, boolean good, String times) {
    outbox.recordStateChange(new StateChange.CheckChanged(result.name(), good, result.words()));
    outbox.logDecision(
        good ? INFO : WARN,
        "Health check %s %s".formatted(result.name(), good ? "has recovered" : "is failing"),
        result.words().isEmpty() || times.isEmpty()
            ? result.words() + times
            : result.words() + ", " + times);
  }

  /**
   * Whether a check has no result yet, has begun to fail, or is required and cannot run. One node
   * notices a cluster-wide fault slightly before the others, so no group is moved to a node that is
   * still undecided.
   */
  public boolean isAnyUndecided(Moment now) {
    for (CheckState state : states.values()) {
      boolean due =
          state.passing.isEmpty()
              && (state.check.required()
                  || !now.hasReached(state.since.plus(FIRST_RESULT_TIMEOUT)));
      boolean inDoubt = state.streak > 0 || (state.notRun && state.check.required());
      if (due || (state.passing.equals(Optional.of(true)) && inDoubt)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a required check of the group has no result yet, or can no longer confirm a pass. */
  public boolean awaitsRequiredResult(GroupName group) {
    for (CheckState state : states.values()) {
      boolean unconfirmed = state.passing.isEmpty() || (state.notRun && !state.isFailing());
      if (state.check.required() && unconfirmed && state.check.appliesTo(group)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a required check of the group fails, other than those generated for its databases. */
  public boolean failsConfiguredRequiredCheck(GroupName group) {
    for (CheckState state : states.values()) {
      if (state.check.required()
          && state.isFailingFor(group)
          && !CheckName.isOfReplica(state.check.name().text())) {
        return true;
      }
    }
    return false;
  }

  /** Whether the group must not start yet. One that already runs is still kept running. */
  public boolean delaysStartOf(GroupName group) {
    return awaitsRequiredResult(group) && !resources.hasStartedAllSinceAcquired(group);
  }

  public Optional<CheckName> firstFailing(Predicate<CheckName> counts) {
    for (CheckState state : states.values()) {
      if (state.isFailing() && counts.test(state.check.name())) {
        return Optional.of(state.check.name());
      }
    }
    return Optional.empty();
  }

  /** Whether the group has virtual IPs and the checks of all their interfaces fail. */
  boolean areAllInterfacesDown(GroupName group) {
    List<Check> groupChecks =
        interfaceChecks.stream().filter(check -> check.appliesTo(group)).toList();
    return !groupChecks.isEmpty()
        && groupChecks.stream().allMatch(check -> states.get(check.name()).isFailing());
  }

  /** Sets which groups fail over together. */
  public void updateColocation(Policy policy) {
    colocation = Colocation.of(policy);
  }

  public boolean isColocated(GroupName group) {
    return colocation.isColocated(group);
  }

  /** Sets the groups that were recently left to other nodes because they did not start here. */
  public void setFailedStarts(List<GroupName> groups) {
    failedStarts = groups;
  }

  /** Maps the groups that leave this node together to the one whose failure is the cause. */
  private Map<GroupName, GroupName> colocatedFailures(Set<GroupName> failedGroups) {
    List<GroupName> failed = new ArrayList<>(failedGroups);
    failed.addAll(failedStarts);
    for (Check link : interfaceChecks) {
      CheckState state = states.get(link.name());
      // With a track_interface line the operator has chosen the groups and the weight.
      if (state.isFailing() && !configuredChecks.contains(state.check)) {
        failed.addAll(link.groups());
      }
    }
    return colocation.failureCauseByGroup(failed);
  }

  /** This node's penalty from the checks and monitors that are failing now. */
  public HealthPenalty penalty() {
    Set<GroupName> unhealthy = new TreeSet<>(resources.monitorFailures().keySet());
    unhealthy.addAll(colocatedFailures(unhealthy).keySet());
    return penalty(unhealthy);
  }

  /** The penalty without the failures that a group only shares with colocated groups. */
  public HealthPenalty penaltyWithoutColocation() {
    return penalty(resources.monitorFailures().keySet());
  }

  private HealthPenalty penalty(Set<GroupName> unhealthy) {
    TreeSet<GroupName> affectedGroups = new TreeSet<>(unhealthy);
    int defaultPenalty = 0;
    for (CheckState state : states.values()) {
      if (state.isFailing()) {
        affectedGroups.addAll(state.check.groups());
        defaultPenalty =
            state.check.groups().isEmpty()
                ? addWeight(defaultPenalty, state.check)
                : defaultPenalty;
      }
    }
    if (defaultPenalty == 0 && affectedGroups.isEmpty()) {
      return HealthPenalty.NONE;
    }
    TreeMap<GroupName, Integer> named = new TreeMap<>();
    for (GroupName group : affectedGroups) {
      int checks = penaltyOf(it -> it.isFailingFor(group));
      int points = Math.max(unhealthy.contains(group) ? HealthPenalty.UNHEALTHY : 0, checks);
      if (points > defaultPenalty && named.size() < HealthPenalty.NAMED_MAX) {
        named.put(group, points);
      }
    }
    return new HealthPenalty(defaultPenalty, named);
  }

  private int penaltyOf(Predicate<CheckState> counts) {
    int points = 0;
    for (CheckState state : states.values()) {
      points = counts.test(state) ? addWeight(points, state.check) : points;
    }
    return points;
  }

  private static int addWeight(int points, Check check) {
    if (check.required()) {
      return HealthPenalty.BARRED;
    }
    return check.weight().isEmpty()
        ? Math.max(points, HealthPenalty.UNHEALTHY)
        : HealthPenalty.addWeight(points, check.weight().getAsInt());
  }

  /** For each group, the faults that make this node unhealthy for it, as a clause. */
  public Function<GroupName, Optional<String>> unhealthyReasons() {
    HealthPenalty penalty = penaltyWithoutColocation();
    return group ->
        (penalty.penaltyFor(group) == HealthPenalty.UNHEALTHY
                && (monitorFailure(group).isPresent()
                    || penaltyOf(it -> it.isFault() && it.check.appliesTo(group))
                        >= HealthPenalty.UNHEALTHY))
            ? Optional.of(describeFailures(group))
            : Optional.empty();
  }

  /** The failures that count against this node for a group, as a clause; empty if none. */
  public String describeFailures(GroupName group) {
    List<String> reasons = new ArrayList<>();
    for (CheckState state : states.values()) {
      if (state.isFailingFor(group)) {
        String prefix = state.check.required() ? "required " : "";
        reasons.add(
            state.expected
                ? state.detail
                : prefix + "health check %s is failing".formatted(state.check.name()));
      }
    }
    resources.monitorFailure(group).ifPresent(reasons::add);
    if (reasons.isEmpty() && colocation.isColocated(group)) {
      GroupName cause = colocatedFailures(resources.monitorFailures().keySet()).get(group);
      if (cause != null) {
        reasons.add("group %s has failed here".formatted(cause));
      }
    }
    return String.join(", ", reasons);
  }

  /** The group's failing checks and monitors, without arguments, which can hold passwords. */
  public Stream<String> nameFailures(GroupName group) {
    return Stream.concat(
        states.values().stream()
            .filter(it -> it.isFailingFor(group))
            .map(it -> it.check.name().text().split("::", 2)[0]),
        resources.unhealthyResources(group).map(Resource::publicName));
  }

  public Optional<String> monitorFailure(GroupName group) {
    return resources.monitorFailure(group);
  }

  /** An expected failure, as on an asynchronous replica, is a role and not a failing check. */
  public List<HealthCheckStatus> views(Moment now) {
    return states.values().stream()
        .filter(it -> it.isFault() || !it.isFailing())
        .map(state -> view(now, state))
        .toList();
  }

  private static HealthCheckStatus view(Moment now, CheckState state) {
    return HealthCheckStatus.of(
        state.check,
        state.passing,
        state.passing.map(_ -> now.since(state.since)),
        state.streak,
        state.detail,
        state.passing.map(_ -> now.since(state.at)));
  }
}
