package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Acquisitions.key;

import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.World;

/**
 * The faults by which a Heartbeat 3 in a mixed pair breaks the guarantee, and when each is exempt.
 * Heartbeat 3:
 *
 * <ul>
 *   <li>stops nothing when it finds a second owner, so the length of an overlap is checked only
 *       after healing (always)
 *   <li>finishes a takeover although its peer is back (always)
 *   <li>acts on the death of a daemon whose successor already reaches it (always)
 *   <li>starts a group after it has handed it over (in runs without faults)
 *   <li>does not report what a killed daemon left running, or what it is still starting (in runs
 *       with faults)
 *   <li>starts a group, or counts it as its own, after its peer has begun to acquire it; this
 *       covers every start by Heartbeat 3 (in runs with faults)
 *   <li>with {@code auto_failback legacy}, reports no takeover (in runs with faults)
 * </ul>
 */
final class Heartbeat3Faults {
  private final World world;
  private final Acquisitions acquisitions;
  private final Heartbeat3Safety heartbeat3Safety;

  Heartbeat3Faults(World world, Acquisitions acquisitions, Heartbeat3Safety heartbeat3Safety) {
    this.world = world;
    this.acquisitions = acquisitions;
    this.heartbeat3Safety = heartbeat3Safety;
  }

  /**
   * Whether a Heartbeat 3 takes part. It stops nothing on finding a second owner, so {@link
   * Liveness} checks that the overlap ends.
   */
  boolean neverYields() {
    return world.clusterSetup().hasHeartbeat3();
  }

  boolean explains(Machine taker, Machine owner, GroupName group) {
    if (!world.clusterSetup().hasHeartbeat3()) {
      return false;
    }
    Machine heartbeat = world.kind(taker.index()) == NodeProgram.Kind.HEARTBEAT3 ? taker : owner;
    Machine heartbeat4jNode = world.other(heartbeat);
    String key = key(heartbeat, group);
    long acquisitionBegan = acquisitions.beganAt(key(heartbeat4jNode, group));
    long declaredDead = heartbeat3Safety.declaredDeadAt();

    boolean finishesTakeover =
        heartbeat == taker
            && acquisitions.silence(key, heartbeat4jNode)
                >= world.timing().deadtime().toNanos() * 0.998;
    boolean ignoresOurRestart =
        Math.max(heartbeat.startedAt(), acquisitions.startedAt(key(heartbeat4jNode, group)))
                < declaredDead
            && declaredDead < heartbeat4jNode.startedAt();
    if (finishesTakeover || ignoresOurRestart) {
      return true;
    }
    if (world.faults().isHarmless()) {
      return Heartbeat3Safety.hasStartedAfterRelease(heartbeat, group);
    }

    boolean runsUnreported = !Heartbeat3Safety.holds(heartbeat, world.group(group));
    boolean takesUnasked =
        heartbeat == taker
            || acquisitions.startedAt(key) > acquisitionBegan
            || Heartbeat3Safety.tookAt(heartbeat) > acquisitionBegan;
    boolean legacyTakeover =
        world.clusterSetup().failbacks().contains(Failback.LEGACY)
            && acquisitions.beganAt(key) >= declaredDead;
    return runsUnreported || takesUnasked || legacyTakeover;
  }
}
