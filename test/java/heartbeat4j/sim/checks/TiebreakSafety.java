package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.PAUSED_HOST;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.function.ToLongBiFunction;

/**
 * Checks the two rules of a pair with a tie-breaker. A node starts a group that still runs on its
 * silent peer only if enough tie-breaker addresses have replied during that silence. A node that
 * reaches neither its peer nor a tie-breaker stops everything in time.
 */
final class TiebreakSafety {
  /** Allows for round trips and clock drift. */
  private static final double DRIFT_FACTOR = 0.995;

  private final World world;
  private final ActivityHistory history;
  private final ToLongBiFunction<Machine, Machine> silence;

  /**
   * Creates the check for one simulated cluster.
   *
   * @param silence how long the first machine has received no heartbeat from the second
   */
  TiebreakSafety(World world, ActivityHistory history, ToLongBiFunction<Machine, Machine> silence) {
    this.world = world;
    this.history = history;
    this.silence = silence;
  }

  private boolean isEnabled() {
    return world.tiebreaker().isConfigured();
  }

  void onScriptLaunched(Machine machine, GroupName group, Verb verb) {
    if (!isEnabled() || verb != Verb.START) {
      return;
    }
    Machine other = world.other(machine);
    long silent = silence.applyAsLong(machine, other);
    boolean missed = silent >= world.timing().deadtime().toNanos() * DRIFT_FACTOR;
    boolean taken = other.scripts().runsAny(group) && !machine.scripts().runsAny(group);
    if (!missed || !taken) {
      return;
    }
    long reached = countReachable(machine, world.now() - silent);
    boolean paused = history.wasFrozen(machine, world.now() - world.tiebreakHoldNanos());
    require(
        reached >= world.tiebreaker().repliesNeeded()
            || world.verifier().excuse(PAUSED_HOST, paused)
            || world.verifier().excuseUnreliableStatus(group),
        "%s starts %s at %s s, which runs on %s; it misses that for %s s and reaches %d of"
            + " %d tie-breakers",
        machine.name(),
        group,
        Time.text(world.now()),
        other.name(),
        Time.text(silent),
        reached,
        world.tiebreaker().addresses().size());
  }

  private long countReachable(Machine machine, long since) {
    return world.tiebreaker().addresses().stream()
        .filter(address -> world.pings().lastReplyAt(machine, address) > since)
        .count();
  }

  /** Called once in every keepalive. */
  void audit(Machine machine) {
    if (!isEnabled() || !machine.isResponsive()) {
      return;
    }
    long keepalive = world.timing().keepalive().toNanos();
    long limit = world.tiebreakHoldNanos() + 2 * keepalive;
    long from = world.now() - limit;
    boolean connected =
        silence.applyAsLong(machine, world.other(machine)) <= limit
            || countReachable(machine, from) > 0;
    if (connected || history.wasUnresponsive(machine, from, world.now())) {
      return;
    }
    for (Group group : world.groups()) {
      GroupName name = group.name();
      boolean stops = history.isReleasing(machine, group, from);
      require(
          !machine.scripts().runsAny(name)
              || stops
              || world.verifier().excuseUnreliableStatus(name),
          "%s keeps %s at %s s, in touch with nobody for %s s",
          machine.name(),
          name,
          Time.text(world.now()),
          Time.text(limit));
    }
  }
}
