package heartbeat4j.sim;

import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Performs the manual repairs that Heartbeat 3 needs, and would need with a Heartbeat 3 peer too.
 */
final class Heartbeat3Repairs {
    private final World world;
    private final long healedAt;
    private final Consumer<Machine> start;

    Heartbeat3Repairs(World world, long healedAt, Consumer<Machine> start) {
        this.world = world;
        this.healedAt = healedAt;
        this.start = start;
    }

    void repair(Machine machine) {
        if (!(machine.program().orElse(null) instanceof Heartbeat3Node node)) {
            return;
        }
        if (node.resources().hangsInFormerLife()) {
            world.trace(machine.name(), "OPERATOR ends the wait for a former life");
            machine.crashDaemon();
            start.accept(machine);
            return;
        }
        Machine other = world.other(machine);
        if (node.legacy()) {
            repairUntold(machine, other);
        }
        repairLeftOver(machine, node, other);
        for (Group group : node.resources().failedGroups()) {
            boolean elsewhere = other.scripts().runsAny(group.name()) || tries(other, group);
            if (node.resources().holds(group) && !elsewhere) {
                world.trace(machine.name(), "OPERATOR starts " + group.name());
                machine.scripts().repair(group.name());
            }
        }
    }

    /**
     * Heartbeat 3 neither completes nor stops what a killed daemon left running, and does not stop
     * a group that it started after handing it over.
     */
    private void repairLeftOver(Machine machine, Heartbeat3Node node, Machine other) {
        if (world.now() < healedAt + Duration.ofMinutes(3).toNanos()) {
            return;
        }
        for (Group group : world.groups()) {
            GroupName name = group.name();
            boolean left =
                    machine.scripts().runsAny(name)
                            && (world.verifier().startedAt(machine, name) < machine.startedAt()
                                    || Heartbeat3Safety.brokeItsWord(machine, name));
            boolean there = other.scripts().runsAny(name);
            if (left && there && !node.resources().holds(group)) {
                world.trace(machine.name(), "OPERATOR stops " + name);
                machine.scripts().tidy(name);
            } else if (left
                    && !there
                    && node.resources().holds(group)
                    && !machine.scripts().runsAll(name)) {
                world.trace(machine.name(), "OPERATOR starts " + name);
                machine.scripts().repair(name);
            }
        }
    }

    /** In legacy mode no node tracks holdings, and a request for a group is never repeated. */
    private void repairUntold(Machine machine, Machine other) {
        for (Group group : world.groups()) {
            boolean here = machine.scripts().runsAny(group.name());
            boolean complete = machine.scripts().runsAll(group.name());
            boolean there = other.scripts().runsAny(group.name());
            boolean its = group.preferred().equals(machine.name());
            if (here && there && world.now() > healedAt + Duration.ofMinutes(3).toNanos()) {
                world.trace(machine.name(), "OPERATOR stops " + group.name());
                machine.scripts().tidy(group.name());
            } else if (its && !complete && !there && other.view().get().settled()) {
                world.trace(machine.name(), "OPERATOR starts " + group.name());
                machine.scripts().repair(group.name());
            }
        }
    }

    /** Whether the node claims the group, and so is about to start it or to retry. */
    private static boolean tries(Machine machine, Group group) {
        return machine.status().stream()
                .flatMap(status -> status.groups().stream())
                .anyMatch(view -> view.name().equals(group.name()) && view.claimed());
    }
}
