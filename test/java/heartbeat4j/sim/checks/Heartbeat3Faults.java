package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Acquisitions.key;
import static heartbeat4j.sim.checks.Exemption.HEARTBEAT3_FINISHES_TAKEOVER;
import static heartbeat4j.sim.checks.Exemption.HEARTBEAT3_HIDES_TAKEOVER;
import static heartbeat4j.sim.checks.Exemption.HEARTBEAT3_IGNORES_RESTART;
import static heartbeat4j.sim.checks.Exemption.HEARTBEAT3_RUNS_UNREPORTED;
import static heartbeat4j.sim.checks.Exemption.HEARTBEAT3_STARTS_AFTER_RELEASE;
import static heartbeat4j.sim.checks.Exemption.HEARTBEAT3_TAKES_UNASKED;

import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.World;
import java.util.Optional;

/**
 * Finds the fault by which a Heartbeat 3 in a mixed pair has broken the guarantee. In runs with
 * faults, {@link Exemption#HEARTBEAT3_TAKES_UNASKED} covers every start by Heartbeat 3.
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

  Optional<Exemption> find(Machine taker, Machine owner, GroupName group) {
    if (!world.clusterSetup().hasHeartbeat3()) {
      return Optional.empty();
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
      return Optional.of(
          finishesTakeover ? HEARTBEAT3_FINISHES_TAKEOVER : HEARTBEAT3_IGNORES_RESTART);
    }
    if (world.faults().isHarmless()) {
      return Optional.of(HEARTBEAT3_STARTS_AFTER_RELEASE)
          .filter(_ -> Heartbeat3Safety.hasStartedAfterRelease(heartbeat, group));
    }

    boolean runsUnreported = !Heartbeat3Safety.holds(heartbeat, world.group(group));
    boolean takesUnasked =
        heartbeat == taker
            || acquisitions.startedAt(key) > acquisitionBegan
            || Heartbeat3Safety.tookAt(heartbeat) > acquisitionBegan;
    boolean legacyTakeover =
        world.clusterSetup().failbacks().contains(Failback.LEGACY)
            && acquisitions.beganAt(key) >= declaredDead;
    if (takesUnasked || runsUnreported) {
      return Optional.of(takesUnasked ? HEARTBEAT3_TAKES_UNASKED : HEARTBEAT3_RUNS_UNREPORTED);
    }
    return Optional.of(HEARTBEAT3_HIDES_TAKEOVER).filter(_ -> legacyTakeover);
  }
}
