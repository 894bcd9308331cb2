package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.FENCE_ON_REQUEST;
import static heartbeat4j.sim.checks.Exemption.FENCE_RACE_AFTER_DISTURBANCE;
import static heartbeat4j.sim.checks.Exemption.FENCE_RACE_AFTER_MAINTENANCE;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.membership.LocalHealth;
import heartbeat4j.protocol.safety.fencing.FenceLog;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongBiFunction;

/**
 * Checks when a node may fence a peer as dead. The peer must have been silent for deadtime, and the
 * fencing node must not have stalled within the last deadtime; fencing on request is exempt. If two
 * undisturbed nodes of a pair lose each other and a fence delay is configured, their attempts must
 * begin about that delay apart, unless an operator has started one of them. The interval may be
 * shorter only if maintenance expires, and a command has changed its end before the split was
 * noticed.
 */
public final class FenceSafety {
  /** Allows for clock drift. */
  private static final double DRIFT_FACTOR = 0.998;

  private final World world;
  private final ActivityHistory history;
  private final ToLongBiFunction<Machine, Machine> silence;
  private final Map<Integer, Long> begun = new TreeMap<>();
  private final Map<Integer, Long> ended = new TreeMap<>();
  private long attempts;

  /**
   * Creates the check for one simulated cluster.
   *
   * @param silence how long the first machine has had no evidence that the second is alive
   */
  FenceSafety(World world, ActivityHistory history, ToLongBiFunction<Machine, Machine> silence) {
    this.world = world;
    this.history = history;
    this.silence = silence;
  }

  public void onAttemptStarted(Machine by, Machine victim, String reason) {
    if (reason.equals(FenceLog.REASON_DEAD)) {
      requireEvidence(by, victim);
    }
    requireFenceDelay(by, victim, reason);
    if (isAutomatic(reason)) {
      begun.put(by.index(), world.now());
    }
    attempts++;
  }

  private static boolean isAutomatic(String reason) {
    return reason.equals(FenceLog.REASON_DEAD) || reason.equals(FenceLog.REASON_REQUESTED);
  }

  /** How many attempts have begun so far. */
  public long attempts() {
    return attempts;
  }

  public void onAttemptEnded(Machine by) {
    begun.remove(by.index());
    ended.put(by.index(), world.now());
  }

  private void requireEvidence(Machine by, Machine victim) {
    long deadtime = (long) (world.timing().deadtime().toNanos() * DRIFT_FACTOR);
    require(
        silence.applyAsLong(by, victim) >= deadtime,
        "%s resets %s at %s s, heard %s s before",
        by.name(),
        victim.name(),
        Time.text(world.now()),
        Time.text(silence.applyAsLong(by, victim)));
    require(
        !history.hasStalledSince(by, world.now() - deadtime),
        "%s resets %s at %s s, and was late itself within the last deadtime",
        by.name(),
        victim.name(),
        Time.text(world.now()));
  }

  private void requireFenceDelay(Machine by, Machine victim, String reason) {
    long delay = world.fences().orElseThrow().delay();
    Long other = begun.get(victim.index());
    if (delay == 0 || world.clusterSetup().isMultiNode() || other == null) {
      return;
    }
    long here = silence.applyAsLong(by, victim);
    long there = silence.applyAsLong(victim, by);
    boolean disturbed = !isUndisturbed(by, here) || !isUndisturbed(victim, there);
    long apart = world.now() - other;
    // A node counts from the arrival of the last heartbeat, however long that was under way.
    long waitedHere = world.verifier().reception().apparentSilence(by, victim);
    long waitedThere = world.verifier().reception().apparentSilence(victim, by);
    long silenceOffset = Math.max(Math.abs(here - there), Math.abs(waitedHere - waitedThere));
    boolean unnoticed =
        (by.admin().hasClusterMaintenanceExpired() || victim.admin().hasClusterMaintenanceExpired())
            && !hasAcceptedLateCommand(by, waitedHere)
            && !hasAcceptedLateCommand(victim, waitedThere);
    long waitOffset =
        unnoticed ? Math.abs(waitStart(by, waitedHere) - waitStart(victim, waitedThere)) : 0;
    long least = (long) (delay * DRIFT_FACTOR) - world.timing().keepalive().toNanos();
    Verifier verifier = world.verifier();
    require(
        apart >= least - silenceOffset
            || verifier.excuse(FENCE_ON_REQUEST, !reason.equals(FenceLog.REASON_DEAD))
            || verifier.excuse(FENCE_RACE_AFTER_DISTURBANCE, disturbed)
            || verifier.excuse(FENCE_RACE_AFTER_MAINTENANCE, apart >= least - waitOffset),
        "%s and %s reset each other at %s s, %s s apart",
        victim.name(),
        by.name(),
        Time.text(world.now()),
        Time.text(apart));
  }

  /** Whether a command has changed the end of maintenance although the peer was certainly dead. */
  private boolean hasAcceptedLateCommand(Machine machine, long silent) {
    long timeout = LocalHealth.longestTimeout(world.timing().deadtime()).toNanos();
    return machine.admin().clusterMaintenanceCommandAt() > world.now() - silent + timeout;
  }

  /** The wait begins after deadtime, or when cluster maintenance ends on that machine. */
  private long waitStart(Machine machine, long silent) {
    long deadAt = world.now() - silent + world.timing().deadtime().toNanos();
    return Math.max(deadAt, machine.admin().clusterMaintenanceEndedAt());
  }

  /** Whether the daemon has had no restart, stall or finished fence attempt during the silence. */
  private boolean isUndisturbed(Machine machine, long silent) {
    long since = world.now() - silent;
    return machine.daemonRuns()
        && machine.startedAt() < since
        && ended.getOrDefault(machine.index(), Long.MIN_VALUE) < since
        && !history.wasUnresponsive(machine, since, world.now());
  }
}
