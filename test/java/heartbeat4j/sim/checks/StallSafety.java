package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.function.ToLongBiFunction;

/**
 * Checks that a node that has recently stalled waits 1.5 deadtimes before declaring a peer dead.
 */
public final class StallSafety {

  /** Allows for clock drift. */
  private static final double DRIFT_FACTOR = 0.998;

  private final World world;
  private final ActivityHistory history;
  private final ToLongBiFunction<Machine, Machine> silence;

  /**
   * Creates the check for one simulated cluster.
   *
   * @param silence how long the first machine has received no heartbeat from the second
   */
  StallSafety(World world, ActivityHistory history, ToLongBiFunction<Machine, Machine> silence) {
    this.world = world;
    this.history = history;
    this.silence = silence;
  }

  /** Called when a heartbeat4j daemon declares a peer dead. */
  public void onPeerDeclaredDead(Machine by, NodeName name) {
    if (!hasStalledRecently(by) || !world.clusterSetup().names().contains(name)) {
      return;
    }
    Machine dead = world.machine(name);
    long silent = silence.applyAsLong(by, dead);
    require(
        silent >= deadtime() * 1.5 * DRIFT_FACTOR,
        "%s takes %s for dead at %s s after %s s, and stood still itself of late",
        by.name(),
        dead.name(),
        Time.text(world.now()),
        Time.text(silent));
  }

  /** Whether the daemon has stalled in this generation, recently enough to extend deadtime. */
  private boolean hasStalledRecently(Machine machine) {
    long clean = Math.max(5 * deadtime(), Duration.ofSeconds(10).toNanos());
    long recent = world.now() - (long) (clean * DRIFT_FACTOR);
    // A daemon that has not sent a heartbeat yet is only starting.
    long begun = machine.generationStartedAt() + deadtime();
    return history.hasStalledSince(machine, Math.max(recent, begun));
  }

  private long deadtime() {
    return world.timing().deadtime().toNanos();
  }
}
