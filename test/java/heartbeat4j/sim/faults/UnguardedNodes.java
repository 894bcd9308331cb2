package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Applies the manual's remedy for an owner that has fallen silent without an armed watchdog or with
 * unfenced storage, and for a peer that has sent only packets that fail authentication: the
 * operator powers it off and runs {@code ha fence-confirm}.
 */
public final class UnguardedNodes {
  private UnguardedNodes() {}

  /** Looks for such a node for as long as some machines are absent. */
  public static void confirmWhile(World world, List<Machine> present, BooleanSupplier stillAbsent) {
    if (!stillAbsent.getAsBoolean()) {
      return;
    }
    for (Machine absent : world.machines()) {
      if (!present.contains(absent)) {
        present.stream()
            .filter(it ->
                wasLastSeenUnarmed(world, it, absent)
                    || awaitsKey(world, it, absent)
                    || awaitsStorage(it, absent)
                    || defersMove(it, absent))
            .forEach(it -> confirm(it, absent));
      }
    }
    world
        .scheduler()
        .schedule(
            world.timing().keepalive().toNanos(), () -> confirmWhile(world, present, stillAbsent));
  }

  /** As {@link #confirmWhile}, but only for storage. */
  public static void confirmForStorageWhile(
      World world, List<Machine> present, Machine absent, BooleanSupplier stillAbsent) {
    if (stillAbsent.getAsBoolean()) {
      present.stream().filter(it -> awaitsStorage(it, absent)).forEach(it -> confirm(it, absent));
      world
          .scheduler()
          .schedule(
              world.timing().keepalive().toNanos(),
              () -> confirmForStorageWhile(world, present, absent, stillAbsent));
    }
  }

  /** A daemon notices a repair at its next feed, which is due within a fraction of deadtime. */
  private static boolean wasLastSeenUnarmed(World world, Machine machine, Machine absent) {
    long deadtime = world.timing().deadtime().toNanos();
    long silence = world.verifier().silence(machine, absent);
    return Row.of(world) == Row.WATCHDOG
        && silence > deadtime
        && silence < world.now()
        && absent.watchdog().wasBrokenSince(world.now() - silence - deadtime);
  }

  /** Damaged packets look like those of a peer with another key. */
  private static boolean awaitsKey(World world, Machine machine, Machine absent) {
    return !world.clusterSetup().requiresMajority()
        && machine.badSignatureCount() >= 3
        && Verdicts.subjectsOf(machine, "peer_key_differs").contains(absent.name().text());
  }

  /** The operator acts only if the status asks for it. */
  private static boolean awaitsStorage(Machine machine, Machine absent) {
    return machine.status().stream()
        .flatMap(it -> it.condition().memberObstacles().stream())
        .anyMatch(it ->
            it.kind() == MemberObstacle.Kind.STORAGE_UNRELEASED && it.node().equals(absent.name()));
  }

  /** The status of a group asks for it if the preferred node could not start the storage. */
  private static boolean defersMove(Machine machine, Machine absent) {
    return machine.status().stream()
        .flatMap(it -> it.groups().stream())
        .flatMap(it -> it.wanted().stream())
        .anyMatch(it -> it.reason().endsWith("\"ha fence-confirm %s\"".formatted(absent.name())));
  }

  private static void confirm(Machine by, Machine absent) {
    absent.powerCut();
    by.submitCommand(new OperatorCommand.ConfirmFence(absent.name()));
  }
}
