package heartbeat4j.sim;

import static heartbeat4j.sim.Verifier.require;

import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;

import java.util.function.ToLongBiFunction;

/**
 * Checks that a node gives up a virtual IP when its interface is down and it receives no
 * heartbeats. Another node will have the address by the time the link is back.
 */
final class DeadInterfaceSafety {
    private final World world;
    private final ActivityHistory attention;
    private final ToLongBiFunction<Machine, Machine> silence;

    /**
     * Creates the check for one simulated cluster.
     *
     * @param silence how long the first machine has received no heartbeat from the second
     */
    DeadInterfaceSafety(
            World world, ActivityHistory attention, ToLongBiFunction<Machine, Machine> silence) {
        this.world = world;
        this.attention = attention;
        this.silence = silence;
    }

    /** Called once in every keepalive. */
    void audit(Machine machine) {
        boolean ours = world.kind(machine.index()) == NodeProgram.Kind.OURS;
        boolean untold = world.bySides() && world.cast().failbacks().contains(Failback.LEGACY);
        if (!ours || untold || !machine.attentive()) {
            return;
        }
        long limit = world.timing().deadtime().toNanos() + world.checks().longest();
        long from = world.now() - limit;
        boolean alone =
                world.others(machine).stream()
                        .allMatch(other -> silence.applyAsLong(machine, other) > limit);
        if (!alone || attention.wasAway(machine, from, world.now())) {
            return;
        }
        for (Group group : world.groups()) {
            GroupName name = group.name();
            boolean dead = world.checks().cutOff(machine, name) > limit;
            // No script is aborted for a dead interface, and a group may queue behind another's.
            boolean stops =
                    attention.releases(machine, group, from)
                            || attention.sharedScriptRan(machine, group, from);
            require(
                    !dead
                            || stops
                            || world.lies(name)
                            || !SimulatedLeases.isAddress(group, 0)
                            || !machine.scripts().runs(name, 0),
                    "%s keeps the address of %s at %s s, on a dead interface and alone for %s s",
                    machine.name(),
                    name,
                    Time.text(world.now()),
                    Time.text(limit));
        }
    }
}
