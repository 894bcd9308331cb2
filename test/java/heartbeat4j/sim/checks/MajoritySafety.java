package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.PAUSED_HOST;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;

/**
 * Checks that, with more than two nodes, only a node that receives heartbeats from a majority
 * starts or keeps a group, and that a witness starts nothing.
 */
public final class MajoritySafety {
  /** The fraction of the vote timeout after which an owner without a majority must be stopping. */
  private static final double STOPS_EARLIER = 0.5;

  /** A vote outlives a few lost heartbeats, however short deadtime is. */
  private static final int BEATS_MIN = 8;

  /** Allows for clock drift. */
  private static final double DRIFT_FACTOR = 0.998;

  private final World world;

  private final ActivityHistory history;
  private final ToLongBiFunction<Machine, Machine> silence;

  /** The groups that each daemon has run since their last change of owner, by machine and group. */
  private final Set<String> kept = new TreeSet<>();

  MajoritySafety(World world, ActivityHistory history, ToLongBiFunction<Machine, Machine> silence) {

    this.world = world;

    this.history = history;
    this.silence = silence;
  }

  /** After a release, an acquisition or the start of a daemon, a start is no longer a restart. */
  void onOwnershipChanged(Machine machine, GroupName group) {
    kept.remove(Acquisitions.key(machine, group));
  }

  void onScriptLaunched(Machine machine, GroupName group, Verb verb) {
    if (machine.scripts().runsAny(group)) {
      kept.add(Acquisitions.key(machine, group));
    }
    if (verb != Verb.START || !world.clusterSetup().isMultiNode()) {
      return;
    }
    require(
        !isWitness(machine) || keepsGroupUntilOthersAgree(machine, group),
        "%s is a witness and starts %s",
        machine.name(),
        group);
    requireMajority(machine, group);
  }

  private boolean isWitness(Machine machine) {
    return machine
        .loadedFile()
        .map(it -> !it.owners().contains(machine.name()))
        .orElse(world.clusterSetup().isWitness(machine.index()));
  }

  /** Until then, its monitors still restart the services of a group that it runs. */
  private boolean keepsGroupUntilOthersAgree(Machine machine, GroupName group) {
    return isKept(machine, group)
        && machine.members().lists().stream().anyMatch(it -> it.mayOwnGroups(machine.name()));
  }

  /** The restart of a group's first resource stops all of them, but the group stays on its node. */
  private boolean isKept(Machine machine, GroupName group) {
    return kept.contains(Acquisitions.key(machine, group));
  }

  private void requireMajority(Machine machine, GroupName group) {
    long limit = (long) (voteTimeout() / DRIFT_FACTOR) + keepalive();
    long reached = countReachable(machine, limit);
    // A frozen machine cannot know how old its votes are.
    require(
        hasQuorum(machine, reached)
            || keepsGroupUnderStoredLists(machine, group, limit)
            || world
                .verifier()
                .excuse(PAUSED_HOST, history.wasFrozen(machine, world.now() - limit)),
        "%s starts %s at %s s, and has heard only %d of %d within deadtime",
        machine.name(),
        group,
        Time.text(world.now()),
        reached - 1,
        world.machines().size() - 1);
  }

  /**
   * A new member list counts only once the node has stored it. Until then, the monitors restart the
   * services of a running group while a majority of each former list answers.
   */
  private boolean keepsGroupUnderStoredLists(Machine machine, GroupName group, long limit) {
    List<MemberList> stored = machine.members().lists();
    List<NodeName> reachable = reachable(machine, limit).map(Machine::name).toList();
    return isKept(machine, group)
        && !stored.isEmpty()
        && stored.stream().allMatch(list -> !list.quorum() || list.isMajority(reachable));
  }

  /** Fails if the machine has long been without a majority and is not stopping its groups. */
  void audit(Machine machine) {
    if (!machine.isResponsive() || !world.clusterSetup().isMultiNode()) {
      return;
    }
    long limit = (long) (voteTimeout() * STOPS_EARLIER / DRIFT_FACTOR) + 2 * keepalive();
    long from = world.now() - limit;
    boolean majority = hasQuorum(machine, countReachable(machine, limit));
    if (majority || history.wasUnresponsive(machine, from, world.now())) {
      return;
    }
    for (Group group : world.groups()) {
      GroupName name = group.name();
      boolean stops = history.isReleasing(machine, group, world.now());
      require(
          !machine.scripts().runsAny(name) || stops,
          "%s keeps %s at %s s, without a majority for %s s",
          machine.name(),
          name,
          Time.text(world.now()),
          Time.text(limit));
    }
  }

  private boolean hasQuorum(Machine machine, long reached) {
    return machine
        .loadedFile()
        .map(it -> !it.members().quorum() || reached * 2 > it.nodes().size())
        .orElse(!world.clusterSetup().quorum() || reached * 2 > world.machines().size());
  }

  private long countReachable(Machine machine, long limit) {
    return reachable(machine, limit)
        .filter(m -> machine.loadedFile().map(it -> it.nodes().contains(m.name())).orElse(true))
        .count();
  }

  private Stream<Machine> reachable(Machine machine, long limit) {
    return world.machines().stream()
        .filter(m -> m == machine || silence.applyAsLong(machine, m) <= limit);
  }

  /** How long an owner must be silent before votes for it expire; at least eight keepalives. */
  public static long voteTimeout(Timing timing) {
    return Math.max(timing.deadtime().toNanos(), BEATS_MIN * timing.keepalive().toNanos());
  }

  private long voteTimeout() {
    return voteTimeout(world.timing());
  }

  private long keepalive() {
    return world.timing().keepalive().toNanos();
  }
}
