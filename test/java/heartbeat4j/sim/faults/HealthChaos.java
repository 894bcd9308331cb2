package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.RunFeature;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;

/**
 * Configures health checks and makes them fail and recover; after healing, verifies that groups
 * move to the healthiest node. Uses its own random generators, so that the other faults of a seed
 * are unaffected.
 */
public final class HealthChaos {
  /** One run in this many watches a network interface. */
  private static final int ONE_IN = 4;

  private final World world;
  private final Random random;
  private final Random interfaceRandom;
  private boolean healed;

  public HealthChaos(World world, RunSpec spec) {
    this.world = world;
    this.random = new Random(spec.seed() * 0x9E3779B97F4A7C15L + 6);
    RunSpec.skipDraw(random);
    if (spec.has(RunFeature.HEALTH_CHECKS) || world.sabotage().breaksHealth()) {
      world.setHealthChecks(
          rules(), world.timing().keepalive().toNanos() * (1 + random.nextInt(3)));
    }
    this.interfaceRandom = new Random(spec.seed() * 0x9E3779B97F4A7C15L + 12);
    if (interfaceRandom.nextInt(ONE_IN) == 0 && !world.sabotage().breaksHealth()) {
      GroupName one = world.groups().getFirst().name();
      world
          .checks()
          .watchInterface("eth0", interfaceRandom.nextBoolean() ? List.of(one) : List.of());
    }
  }

  private HealthRules rules() {
    List<Check> checks = new ArrayList<>();
    int count = 1 + random.nextInt(3);
    for (int i = 0; i < count; i++) {
      int fall = 1 + random.nextInt(3);
      int rise = 1 + random.nextInt(3);
      OptionalInt weight =
          random.nextBoolean() ? OptionalInt.empty() : OptionalInt.of(1 + random.nextInt(50));
      GroupName one = world.groups().get(random.nextInt(world.groups().size())).name();
      List<GroupName> groups = random.nextInt(3) == 0 ? List.of(one) : List.of();
      checks.add(new Check(new CheckName("check" + i), fall, rise, weight, groups));
    }
    long delay = random.nextBoolean() ? 0 : (long) (deadtime() * 3 * random.nextDouble());
    return new HealthRules(
        checks,
        List.of(),
        Duration.ofNanos(delay),
        random.nextInt(6) == 0 ? Optional.of("night and morning") : Optional.empty());
  }

  private long deadtime() {
    return world.timing().deadtime().toNanos();
  }

  /** Whether this run has any health check. */
  public boolean isEnabled() {
    return !world.checks().checks().isEmpty();
  }

  public void begin() {
    if (isEnabled()) {
      long mean = deadtime() * (1 + random.nextInt(8));
      world.scheduler().repeatRandomly(random, mean, () -> !healed, this::changeRandomCheck);
    }
  }

  /** Changes one check on one machine, or on all at once, as when a shared router fails. */
  private void changeRandomCheck() {
    Check check = world.checks().checks().get(random.nextInt(world.checks().checks().size()));
    Machine machine = world.machines().get(random.nextInt(world.machines().size()));
    boolean good = random.nextBoolean();
    for (Machine each : random.nextInt(4) == 0 ? world.machines() : List.of(machine)) {
      world.checks().set(each, check.name(), good);
      boolean carriesHeartbeats = interfaceRandom.nextBoolean() && !world.faults().isHarmless();
      if (!good && check.name().text().equals("eth0") && carriesHeartbeats) {
        isolate(each);
      }
    }
    world.checks().openWindow(random.nextBoolean());
  }

  /** Cuts the machine off, as if its heartbeats used the failed interface. */
  private void isolate(Machine machine) {
    long until = world.now() + (long) (deadtime() * 5 * interfaceRandom.nextDouble());
    for (Machine other : world.others(machine)) {
      for (int link = 0; link < world.linkCount(); link++) {
        world.network().cut(machine.index(), other.index(), link, until);
        world.network().cut(other.index(), machine.index(), link, until);
      }
    }
  }

  public void heal() {
    healed = true;
    setAll(true);
    world.checks().openWindow(true);
  }

  private void setAll(boolean good) {
    for (Machine machine : world.machines()) {
      world.checks().checks().forEach(c -> world.checks().set(machine, c.name(), good));
    }
  }

  /** The time that health checks add to the liveness bound. */
  public long extraLivenessNanos() {
    return isEnabled() ? world.checks().reactionNanosMax() : 0;
  }

  /** Verifies placement when some checks fail, then when all fail, then when all recover. */
  public void verifyPlacement(Runnable awaitLiveness, long bound) {
    if (!isEnabled() || !canMoveGroups()) {
      return;
    }
    Map<GroupName, NodeName> before = owners();
    for (Machine machine : world.machines()) {
      for (Check check : world.checks().checks()) {
        world.checks().set(machine, check.name(), random.nextBoolean());
      }
    }
    long reactedAt = world.now() + world.checks().reactionNanosMax();
    long end = world.now() + bound;
    while (!areAllOnHealthiestNode()) {
      Verifier.require(world.now() < end, "not where it is fittest: %s", describePlacement());
      runFor(world.timing().keepalive().toNanos());
    }
    // Until the daemons have reacted to the new results, the cluster only appears to be settled.
    world.scheduler().runUntil(reactedAt);
    awaitLiveness.run();
    Verifier.require(
        areAllOnHealthiestNode(), "left where it was fittest: %s", describePlacement());
    setAll(false);
    runFor(world.checks().reactionNanosMax() + deadtime());
    awaitLiveness.run();
    verifyNoMoves();
    setAll(true);
    awaitFailback(before, bound);
    awaitLiveness.run();
  }

  /** Verifies that no group moves, except to its preferred node. */
  private void verifyNoMoves() {
    Map<GroupName, NodeName> resting = owners();
    for (long rested = 0; rested < deadtime() * 3; rested += deadtime() / 8) {
      runFor(deadtime() / 8);
      Map<GroupName, NodeName> now = owners();
      for (Group group : world.groups()) {
        NodeName at = now.get(group.name());
        Verifier.require(
            home(group).equals(at) || resting.get(group.name()).equals(at),
            "%s moves from %s to %s although it is unfit everywhere",
            group.name(),
            resting.get(group.name()),
            at);
      }
    }
  }

  /** Whether health can move groups; a mixed pair in legacy mode has no handover. */
  private boolean canMoveGroups() {
    return !world.clusterSetup().hasHeartbeat3()
        || !world.clusterSetup().failbacks().contains(Failback.LEGACY);
  }

  private void runFor(long nanos) {
    world.scheduler().runUntil(world.now() + nanos);
  }

  /** Waits until the groups that were on their preferred node have failed back. */
  private void awaitFailback(Map<GroupName, NodeName> before, long bound) {
    long end = world.now() + bound;
    while (failsBack() && !home(before)) {
      Verifier.require(world.now() < end, "not at home again: %s, was %s", owners(), before);
      runFor(world.timing().keepalive().toNanos());
    }
  }

  /** A group fails back from Heartbeat 3 only if the heartbeat4j node's ha.cf says so. */
  private boolean failsBack() {
    int ours = world.kind(0) == NodeProgram.Kind.HEARTBEAT3 ? 1 : 0;
    return world.clusterSetup().failbacks().get(ours) != Failback.OFF;
  }

  private boolean home(Map<GroupName, NodeName> before) {
    Map<GroupName, NodeName> now = owners();
    return world.groups().stream()
        .filter(group -> home(group).equals(before.get(group.name())))
        .allMatch(group -> home(group).equals(now.get(group.name())));
  }

  private NodeName home(Group group) {
    return world.eligibleOwners(group).getFirst().name();
  }

  private Map<GroupName, NodeName> owners() {
    Map<GroupName, NodeName> owners = new TreeMap<>();
    for (Group group : world.groups()) {
      world.machines().stream()
          .filter(machine -> machine.scripts().runsAll(group.name()))
          .forEach(machine -> owners.put(group.name(), machine.name()));
    }
    return owners;
  }

  // ---- which node is healthiest ----

  private boolean areAllOnHealthiestNode() {
    Map<GroupName, NodeName> owners = owners();
    return world.groups().stream()
        .allMatch(group ->
            owners.containsKey(group.name())
                && isHealthiest(group, world.machine(owners.get(group.name()))));
  }

  private boolean isHealthiest(Group group, Machine owner) {
    int here = penalty(owner, group);
    return world.eligibleOwners(group).stream().noneMatch(other -> penalty(other, group) < here);
  }

  /** In a pair the groups of one node move together, so the worst of them counts. */
  private int penalty(Machine machine, Group group) {
    return world.groups().stream()
        .filter(each -> each.equals(group) || moveTogether(each, group))
        .mapToInt(each -> world.checks().penalty(machine, each))
        .max()
        .orElseThrow();
  }

  private boolean moveTogether(Group one, Group other) {
    return !world.clusterSetup().isMultiNode()
        && !world.movesGroupsAlone()
        && one.preferredNode().equals(other.preferredNode());
  }

  private String describePlacement() {
    StringBuilder text = new StringBuilder();
    for (Group group : world.groups()) {
      text.append(group.name()).append(':');
      for (Machine machine : world.eligibleOwners(group)) {
        boolean runs = machine.scripts().runsAny(group.name());
        text.append(' ')
            .append(machine.name())
            .append(runs ? " runs it with " : " has ")
            .append(penalty(machine, group));
      }
      text.append("; ");
    }
    return text.toString();
  }
}
