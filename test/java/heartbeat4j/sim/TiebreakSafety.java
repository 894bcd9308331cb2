package heartbeat4j.sim;

import static heartbeat4j.sim.Verifier.require;

import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Verb;

import java.util.function.ToLongBiFunction;

/**
 * Checks the two rules of a pair with a tie-breaker. A node starts a group that still runs on its
 * silent peer only if enough tie-breaker addresses have replied during that silence. A node that
 * reaches neither its peer nor a tie-breaker stops everything in time.
 */
final class TiebreakSafety {
    /** Allows for round trips and clock drift. */
    private static final double EXACT = 0.995;

    private final World world;
    private final ActivityHistory attention;
    private final ToLongBiFunction<Machine, Machine> silence;

    /**
     * Creates the check for one simulated cluster.
     *
     * @param silence how long the first machine has received no heartbeat from the second
     */
    TiebreakSafety(
            World world, ActivityHistory attention, ToLongBiFunction<Machine, Machine> silence) {
        this.world = world;
        this.attention = attention;
        this.silence = silence;
    }

    private boolean inForce() {
        return world.tiebreaker().configured();
    }

    void launched(Machine machine, GroupName group, Verb verb) {
        if (!inForce() || verb != Verb.START || world.lies(group)) {
            return;
        }
        Machine other = world.other(machine);
        long silent = silence.applyAsLong(machine, other);
        boolean missed = silent >= world.timing().deadtime().toNanos() * EXACT;
        boolean taken = other.scripts().runsAny(group) && !machine.scripts().runsAny(group);
        if (!missed || !taken || attention.wasFrozen(machine, world.now() - world.hold())) {
            return;
        }
        long reached = reached(machine, world.now() - silent);
        require(
                reached >= world.tiebreaker().needed(),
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

    private long reached(Machine machine, long since) {
        return world.tiebreaker().addresses().stream()
                .filter(address -> world.pings().answered(machine, address) > since)
                .count();
    }

    /** Called once in every keepalive. */
    void audit(Machine machine) {
        if (!inForce() || !machine.attentive()) {
            return;
        }
        long keepalive = world.timing().keepalive().toNanos();
        long limit = world.hold() + 2 * keepalive;
        long from = world.now() - limit;
        boolean touched =
                silence.applyAsLong(machine, world.other(machine)) <= limit
                        || reached(machine, from) > 0;
        if (touched || attention.wasAway(machine, from, world.now())) {
            return;
        }
        for (Group group : world.groups()) {
            GroupName name = group.name();
            boolean stops = attention.releases(machine, group, from);
            require(
                    !machine.scripts().runsAny(name) || stops || world.lies(name),
                    "%s keeps %s at %s s, in touch with nobody for %s s",
                    machine.name(),
                    name,
                    Time.text(world.now()),
                    Time.text(limit));
        }
    }
}
