package heartbeat4j.sim;

import static heartbeat4j.sim.Verifier.require;

import heartbeat4j.core.resource.GroupName;

import java.util.function.ToLongBiFunction;

/**
 * A node that stands still, or whose daemon is dead, has lost its addresses before another one has
 * them, unless heartbeats were lost for so long before that the other one could not know; or its
 * daemon came back while the other one was taking them, kept them for one more lease, and died.
 */
final class LeaseSafety {
    private final World world;
    private final Acquisitions acquisitions;
    private final ToLongBiFunction<Machine, Machine> silence;

    /**
     * Judges one world.
     *
     * @param silence for how long the first has no sign that the second is alive
     */
    LeaseSafety(
            World world, Acquisitions acquisitions, ToLongBiFunction<Machine, Machine> silence) {
        this.world = world;
        this.acquisitions = acquisitions;
        this.silence = silence;
    }

    /** An address was added, and that other machine has it too. */
    void overlaps(Machine taker, Machine owner, Place place) {
        GroupName group = place.group();
        boolean leased =
                world.kind(owner.index()) == NodeProgram.Kind.OURS && owner.leases().inForce();
        boolean address = place.address();
        if (!address || !leased || owner.attentive() || world.lies(group)) {
            return;
        }
        // The kernel's clock stops in a suspend, and no daemon is left to drop it.
        if (!owner.daemonRuns() && owner.sleptAt() >= owner.leases().lastBeat()) {
            return;
        }
        if (owner.startedAt() > acquisitions.began(Acquisitions.key(taker, group))) {
            return;
        }
        long deadtime = world.timing().deadtime().toNanos();
        long silent = silence.applyAsLong(taker, owner);
        // A Heartbeat that has itself stood still takes over before it listens.
        boolean hasty =
                world.kind(taker.index()) == NodeProgram.Kind.C && silent < deadtime * 0.998;
        long spare = Math.max(0, deadtime - owner.leases().gone());
        long lost = owner.leases().lastBeat() - (world.now() - silent);
        // A VM pause prolongs the lease by its length, and neither node can know.
        require(
                hasty || lost + owner.leases().frozenSinceLastBeat() > spare,
                "%s runs on %s at %s s while %s, which stands still, has it until its lease ends",
                group,
                taker.name(),
                Time.text(world.now()),
                owner.name());
    }
}
