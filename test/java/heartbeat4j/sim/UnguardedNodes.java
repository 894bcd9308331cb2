package heartbeat4j.sim;

import heartbeat4j.core.step.Event.OperatorCommand;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Applies the manual's remedy for an owner that has fallen silent without an armed watchdog: when
 * the status names such a node, the operator powers it off and runs {@code ha fence-confirm}.
 */
final class UnguardedNodes {
    private UnguardedNodes() {}

    /** Watches the status of the present machines for as long as the others are absent. */
    static void confirmWhile(World world, List<Machine> present, BooleanSupplier stillAbsent) {
        if (Row.of(world) != Row.WATCHDOG || !stillAbsent.getAsBoolean()) {
            return;
        }
        for (Machine absent : world.machines()) {
            // A status that names a node whose watchdog never failed is wrong, and gets no help.
            if (!present.contains(absent) && absent.watchdog().hasFailedBefore()) {
                present.stream()
                        .filter(it -> waitsFor(it, absent))
                        .forEach(it -> confirm(it, absent));
            }
        }
        world.agenda()
                .in(
                        world.timing().keepalive().toNanos(),
                        () -> confirmWhile(world, present, stillAbsent));
    }

    private static boolean waitsFor(Machine machine, Machine absent) {
        return machine.status().stream()
                .flatMap(status -> status.fences().stream())
                .anyMatch(fence -> fence.node().equals(absent.name()));
    }

    private static void confirm(Machine by, Machine absent) {
        absent.powerCut();
        by.order(new OperatorCommand.ConfirmFence(absent.name()));
    }
}
