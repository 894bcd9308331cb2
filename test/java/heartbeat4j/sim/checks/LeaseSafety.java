package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.HEARTBEAT3_TAKES_OVER_AFTER_STALL;
import static heartbeat4j.sim.checks.Exemption.LEASE_AFTER_LOST_HEARTBEATS;
import static heartbeat4j.sim.checks.Exemption.LEASE_OF_PAUSED_HOST;
import static heartbeat4j.sim.checks.Exemption.LEASE_RENEWED_BY_NEW_DAEMON;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.function.ToLongBiFunction;

/**
 * Checks that the leased virtual IPs of a stalled or dead daemon expire before another node adds
 * them.
 */
final class LeaseSafety {
  private final World world;
  private final Acquisitions acquisitions;
  private final ToLongBiFunction<Machine, Machine> silence;

  /**
   * Creates the check for one simulated cluster.
   *
   * @param silence how long the first machine has had no evidence that the second is alive
   */
  LeaseSafety(World world, Acquisitions acquisitions, ToLongBiFunction<Machine, Machine> silence) {
    this.world = world;
    this.acquisitions = acquisitions;
    this.silence = silence;
  }

  /** Called when {@code taker} has activated a resource that {@code owner} still has. */
  void onOverlap(Machine taker, Machine owner, ResourceSlot slot) {
    GroupName group = slot.group();
    boolean leased =
        world.kind(owner.index()) == NodeProgram.Kind.HEARTBEAT4J && owner.leases().isInForce();
    boolean address = slot.isAddress();
    if (!address || !leased || owner.isResponsive()) {
      return;
    }
    // The kernel's clock stops in a suspend, and no daemon is left to remove the address.
    boolean suspended = !owner.daemonRuns() && owner.suspendedAt() >= owner.leases().lastBeat();
    boolean restarted = owner.startedAt() > acquisitions.beganAt(Acquisitions.key(taker, group));
    long deadtime = world.timing().deadtime().toNanos();
    long silent = silence.applyAsLong(taker, owner);
    // A Heartbeat 3 that has stalled takes over before it reads its queued packets.
    boolean hasty =
        world.kind(taker.index()) == NodeProgram.Kind.HEARTBEAT3 && silent < deadtime * 0.998;
    long spare = Math.max(0, deadtime - owner.leases().expiryNanosMax());
    long lost = owner.leases().lastBeat() - (world.now() - silent);
    // A VM pause prolongs the lease by its length, and neither node can know.
    boolean paused = lost + owner.leases().frozenSinceLastBeat() > spare;
    Verifier verifier = world.verifier();
    require(
        verifier.excuse(LEASE_AFTER_LOST_HEARTBEATS, lost > spare)
            || verifier.excuse(LEASE_OF_PAUSED_HOST, paused || suspended)
            || verifier.excuse(LEASE_RENEWED_BY_NEW_DAEMON, restarted)
            || verifier.excuse(HEARTBEAT3_TAKES_OVER_AFTER_STALL, hasty)
            || verifier.excuseUnreliableStatus(group),
        "%s runs on %s at %s s while %s, which stands still, has it until its lease ends",
        group,
        taker.name(),
        Time.text(world.now()),
        owner.name());
  }
}
