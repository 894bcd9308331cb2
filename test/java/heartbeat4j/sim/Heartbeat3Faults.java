package heartbeat4j.sim;

import static heartbeat4j.sim.Acquisitions.key;

import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.resource.GroupName;

/**
 * The faults by which a Heartbeat 3 in a mixed pair breaks the guarantee; simulator.md lists them.
 */
final class Heartbeat3Faults {
    private final World world;
    private final Acquisitions acquisitions;
    private final ToldHeartbeat told;

    Heartbeat3Faults(World world, Acquisitions acquisitions, ToldHeartbeat told) {
        this.world = world;
        this.acquisitions = acquisitions;
        this.told = told;
    }

    /**
     * It stops nothing on finding a second owner; {@link Liveness} checks that the overlap ends.
     */
    boolean neverYields() {
        return world.cast().mixed();
    }

    boolean explains(Machine taker, Machine owner, GroupName group) {
        if (!world.cast().mixed()) {
            return false;
        }
        Machine heartbeat = world.kind(taker.index()) == NodeProgram.Kind.C ? taker : owner;
        Machine ours = world.other(heartbeat);
        String key = key(heartbeat, group);
        long weBegan = acquisitions.began(key(ours, group));
        long declaredDead = told.declaredDeadAt();

        boolean finishesTakeover =
                heartbeat == taker
                        && acquisitions.silence(key, ours)
                                >= world.timing().deadtime().toNanos() * 0.998;
        boolean ignoresOurRestart =
                Math.max(heartbeat.startedAt(), acquisitions.startedAt(key(ours, group)))
                                < declaredDead
                        && declaredDead < ours.startedAt();
        if (finishesTakeover || ignoresOurRestart) {
            return true;
        }
        if (world.faults().harmless()) {
            return ToldHeartbeat.brokeItsWord(heartbeat, group);
        }

        boolean runsUnreported = !ToldHeartbeat.holds(heartbeat, world.group(group));
        boolean takesUnasked =
                heartbeat == taker
                        || acquisitions.startedAt(key) > weBegan
                        || ToldHeartbeat.tookAt(heartbeat) > weBegan;
        boolean legacyTakeover =
                world.cast().failbacks().contains(Failback.LEGACY)
                        && acquisitions.began(key) >= declaredDead;
        return runsUnreported || takesUnasked || legacyTakeover;
    }
}
