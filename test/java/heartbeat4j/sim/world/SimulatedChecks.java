package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.sim.sabotage.Sabotage;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The configured health checks and their true state on each machine, fed to the daemons. */
public final class SimulatedChecks {
  /** One check on the machine with that index. */
  private record CheckKey(int machine, CheckName check) implements Comparable<CheckKey> {
    @Override
    public int compareTo(CheckKey other) {
      int order = Integer.compare(machine, other.machine);
      return order == 0 ? check.compareTo(other.check) : order;
    }
  }

  private static final int UNHEALTHY = 1_000_000;

  private final World world;
  private HealthRules rules;
  private final long interval;
  private final TreeMap<CheckKey, Long> failingSince = new TreeMap<>();
  private final TreeMap<CheckKey, Long> recoveredAt = new TreeMap<>();
  private final Set<CheckKey> unableToRun = new TreeSet<>();
  private List<Check> interfaces = List.of();
  private boolean started;
  private boolean windowOpen;

  SimulatedChecks(World world, HealthRules rules, long interval) {
    this.world = world;
    this.rules = rules;
    this.interval = interval;
  }

  /** Configures these service monitors; called before any daemon starts. */
  public void monitor(List<Monitor> monitors) {
    if (world.sabotage() != Sabotage.NOTHING_IS_MONITORED) {
      rules =
          new HealthRules(rules.checks(), monitors, rules.preemptDelay(), rules.failbackHours());
    }
  }

  /** Configures another check; called before any daemon starts. */
  public void add(Check check) {
    List<Check> all = Stream.concat(rules.checks().stream(), Stream.of(check)).toList();
    rules = new HealthRules(all, rules.monitors(), rules.preemptDelay(), rules.failbackHours());
    begin();
  }

  /** Whether a required check of the groups has not had the time for a first result, or to rise. */
  public boolean awaitsRequiredCheck(Machine machine, Set<GroupName> groups) {
    for (Check check : rules.checks()) {
      long recovered = recoveredAt.getOrDefault(new CheckKey(machine.index(), check.name()), 0L);
      long passesAt =
          Math.max(machine.generationStartedAt() + interval, recovered + interval * check.rise());
      if (check.required()
          && groups.stream().anyMatch(check::appliesTo)
          && world.now() <= passesAt) {
        return true;
      }
    }
    return false;
  }

  /** Whether the interface of the group's addresses is up again, but not yet for long enough. */
  public boolean isInterfaceRecovering(Machine machine, Group group) {
    return wasInterfaceRecoveringSince(machine, group, world.now());
  }

  public boolean wasInterfaceRecoveringSince(Machine machine, Group group, long time) {
    return interfaces.stream()
        .filter(check -> check.appliesTo(group.name()))
        .anyMatch(check -> {
          Long recovered = recoveredAt.get(new CheckKey(machine.index(), check.name()));
          return recovered != null && time <= recovered + interval * check.rise();
        });
  }

  /** When every check that has recovered has had the good results that its {@code rise} needs. */
  public long risenAt() {
    long last = 0;
    for (Check check : checks()) {
      for (Machine machine : world.machines()) {
        Long recovered = recoveredAt.get(new CheckKey(machine.index(), check.name()));
        last = recovered == null ? last : Math.max(last, recovered + interval * check.rise());
      }
    }
    return last;
  }

  public HealthRules rules() {
    return rules;
  }

  /** The checks of ha.cf, and the implicit checks of the interfaces that carry virtual IPs. */
  public List<Check> checks() {
    return Stream.concat(rules.checks().stream(), interfaces.stream()).toList();
  }

  /**
   * Puts the addresses of these groups on one monitored interface; no group means all. The check
   * recovers after three good results, because the daemon requires a stable link.
   */
  public void watchInterface(String name, List<GroupName> groups) {
    interfaces = List.of(new Check(new CheckName(name), 1, 3, OptionalInt.empty(), groups));
    begin();
  }

  /**
   * Whether a failed interface of one group also moves the other group. A failed check with groups=
   * does not do that.
   */
  private boolean failOverTogether(Group one, Group other) {
    return world.clusterSetup().moves() != GroupMoves.ALONE
        && !GroupMoves.haveOnlyAddresses(world.groups())
        && world.eligibleOwners(one).equals(world.eligibleOwners(other));
  }

  /** The interface of the group's addresses is down on that machine. */
  private boolean isUnplugged(Machine machine, Group group) {
    return interfaces.stream()
        .anyMatch(check -> check.appliesTo(group.name()) && !isPassing(machine, check.name()));
  }

  /** How long the interface of the group's addresses has been down on the machine; 0 if up. */
  public long interfaceDownNanos(Machine machine, GroupName group) {
    return interfaces.stream()
        .filter(check -> check.groups().isEmpty() || check.groups().contains(group))
        .map(check -> failingSince.get(new CheckKey(machine.index(), check.name())))
        .mapToLong(since -> since == null ? 0 : world.now() - since)
        .findFirst()
        .orElse(0);
  }

  /** Starts delivering check results to every daemon periodically. */
  void begin() {
    boolean needed = !checks().isEmpty() || rules.failbackHours().isPresent();
    if (needed && !started) {
      started = true;
      world.scheduler().schedule(interval, this::deliverResults);
    }
  }

  private void deliverResults() {
    for (Machine machine : world.machines()) {
      if (!interfaces.isEmpty()) {
        machine.input(engine -> engine.setInterfaceChecks(machine.moment(), interfaces));
      }
      for (Check check : checks()) {
        if (unableToRun.contains(new CheckKey(machine.index(), check.name()))) {
          machine.input(
              engine -> engine.onCheckNotRun(machine.moment(), check.name(), "exit code 127"));
          continue;
        }
        boolean good = isPassing(machine, check.name());
        machine.input(engine -> {
          world.verifier().requiredChecks().onResult(machine, check, good);
          engine.onCheckFinished(
              machine.moment(),
              new Event.CheckFinished(check.name(), good, good ? "exit code 0" : "exit code 1"));
        });
      }
      if (rules.failbackHours().isPresent()) {
        boolean now = windowOpen;
        machine.input(engine -> engine.setFailbackWindowOpen(machine.moment(), now));
      }
    }
    world.scheduler().schedule(interval, this::deliverResults);
  }

  /** Opens or closes the failback window. */
  public void openWindow(boolean isOpen) {
    windowOpen = isOpen;
  }

  public boolean isPassing(Machine machine, CheckName check) {
    return !failingSince.containsKey(new CheckKey(machine.index(), check));
  }

  /** Removes the check's program, until the next {@link #set}. */
  public void removeProgram(Machine machine, CheckName check) {
    world.trace(machine.name(), "CHECK %s has no program".formatted(check));
    unableToRun.add(new CheckKey(machine.index(), check));
  }

  public void set(Machine machine, CheckName check, boolean good) {
    unableToRun.remove(new CheckKey(machine.index(), check));
    if (good != isPassing(machine, check)) {
      world.trace(machine.name(), "CHECK %s is %s".formatted(check, good ? "good" : "bad"));
      CheckKey key = new CheckKey(machine.index(), check);
      if (good) {
        failingSince.remove(key);
        recoveredAt.put(key, world.now());
      } else {
        failingSince.put(key, world.now());
      }
    }
  }

  /** The longest time until a change of health takes effect, including the preempt delay. */
  public long reactionNanosMax() {
    int resultsNeeded =
        checks().stream().mapToInt(c -> Math.max(c.fall(), c.rise())).max().orElse(0);
    return interval * (resultsNeeded + 1) + rules.preemptDelay().toNanos();
  }

  public boolean isUnhealthy(Machine machine, Group group) {
    return penalty(machine, group) == UNHEALTHY;
  }

  /**
   * The machine's health penalty for the group, which is the same on all unhealthy machines.
   * Heartbeat 3 always counts as healthy.
   */
  public int penalty(Machine machine, Group group) {
    if (world.kind(machine.index()) == NodeProgram.Kind.HEARTBEAT3) {
      return 0;
    }
    if (world.groups().stream()
        .anyMatch(each -> isUnplugged(machine, each) && failOverTogether(each, group))) {
      return UNHEALTHY;
    }
    return checks().stream()
        .filter(check -> check.groups().isEmpty() || check.groups().contains(group.name()))
        .filter(check -> !isPassing(machine, check.name()))
        .mapToInt(check -> check.weight().orElse(UNHEALTHY))
        .reduce(0, (a, b) -> Math.min(a + b, UNHEALTHY));
  }
}
