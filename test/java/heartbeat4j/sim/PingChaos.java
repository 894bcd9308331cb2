package heartbeat4j.sim;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.resource.Group;

import java.util.List;
import java.util.Random;

/**
 * Makes ping nodes unreachable from single machines, in the seeds that have them. After healing,
 * verifies that groups follow connectivity in a pair, and stay in place in a larger cluster.
 */
final class PingChaos {
    private final World world;
    private final Random random;
    private boolean healed;

    PingChaos(World world, long seed) {
        this.world = world;
        this.random = new Random(seed * 31 + 5);
        if (ClusterSetup.hasPingNodes(seed)) {
            world.watch(random.nextBoolean() ? new String[] {"router"} : two());
        }
    }

    private static String[] two() {
        return new String[] {"router", "isp"};
    }

    private boolean present() {
        return !world.pings().names().isEmpty();
    }

    /** The mean time between two faults; 0 means never. */
    long mean() {
        return present() ? deadtime() * (1 + random.nextInt(8)) : 0;
    }

    private long deadtime() {
        return world.timing().deadtime().toNanos();
    }

    void unplug() {
        NodeName node = world.pings().names().get(random.nextInt(world.pings().names().size()));
        Machine machine = world.machines().get(random.nextInt(world.machines().size()));
        world.pings().unplug(machine, node);
        world.agenda()
                .in(
                        (long) (deadtime() * random.nextDouble() * 4),
                        () -> {
                            if (!healed) {
                                world.pings().plug(machine, node);
                            }
                        });
    }

    void heal() {
        healed = true;
        world.pings().heal();
    }

    /** Waits until ping nodes have replied, counts are compared, and resulting moves have begun. */
    void settleCounts() {
        if (present()) {
            world.agenda().runUntil(world.now() + deadtime() * 2 + 20 * Time.SECOND);
        }
    }

    /** One machine loses its ping nodes, then the other too, then both have them again. */
    void groupsFollow(Runnable awaitLiveness, long bound) {
        if (!present() || world.failback() == Failback.LEGACY) {
            return;
        }
        Machine unfit = world.machines().get(random.nextInt(world.machines().size()));
        if (world.cast().council()) {
            groupsStay(unfit);
            return;
        }
        Machine fit = world.other(unfit);
        world.pings().unplugAll(unfit);
        long end = world.now() + bound;
        while (!runsAll(fit)) {
            Verifier.require(
                    world.now() < end,
                    "the groups have not moved to %s, which alone reaches its ping nodes: %s / %s",
                    fit.name(),
                    unfit.status(),
                    fit.status());
            world.agenda().runUntil(world.now() + world.timing().keepalive().toNanos());
        }
        // If all groups already ran there, an empty resource set may still have to move.
        settleCounts();
        awaitLiveness.run();
        world.pings().unplugAll(fit);
        settleCounts();
        Verifier.require(runsAll(fit), "groups left %s although both lost", fit.name());
        world.pings().heal();
        settleCounts();
        awaitLiveness.run();
        Verifier.require(
                world.failback() == Failback.ON || runsAll(fit),
                "groups left %s with auto_failback off when both had them again",
                fit.name());
    }

    private void groupsStay(Machine unfit) {
        List<Group> before =
                world.groups().stream().filter(g -> unfit.scripts().runsAll(g.name())).toList();
        world.pings().unplugAll(unfit);
        settleCounts();
        for (Group group : before) {
            // A delayed failback may legitimately happen now.
            Machine home = world.order(group).getFirst();
            Verifier.require(
                    world.others(unfit).stream()
                            .filter(other -> other != home)
                            .noneMatch(other -> other.scripts().runsAll(group.name())),
                    "%s has left %s, which has lost its ping nodes",
                    group.name(),
                    unfit.name());
        }
        world.pings().heal();
        settleCounts();
    }

    private boolean runsAll(Machine machine) {
        return world.groups().stream().allMatch(g -> machine.scripts().runsAll(g.name()));
    }
}
