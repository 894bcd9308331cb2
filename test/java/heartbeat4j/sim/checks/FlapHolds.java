package heartbeat4j.sim.checks;

import heartbeat4j.protocol.model.policy.FlapLimit;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Derives from the moves of the groups for how long flap damping may hold them on a machine. */
final class FlapHolds {
  private record Move(long at, List<GroupName> groups, boolean arrived) {}

  private final World world;
  private final Map<Integer, List<Move>> moves = new TreeMap<>();

  FlapHolds(World world) {
    this.world = world;
  }

  /** A restart of the daemon clears the count. */
  void onDaemonStarted(Machine machine) {
    moves.remove(machine.index());
  }

  /** Two moves in one direction imply a third, such as the return after a failed stop. */
  void onMoved(Machine machine, List<GroupName> groups, boolean arrived) {
    if (world.flaps().isOff()) {
      return;
    }
    List<Move> earlier = moves.computeIfAbsent(machine.index(), _ -> new ArrayList<>());
    if (earlier.reversed().stream()
        .filter(it -> it.groups().equals(groups))
        .limit(1)
        .anyMatch(it -> it.arrived() == arrived)) {
      earlier.add(new Move(world.now(), groups, !arrived));
    }
    earlier.add(new Move(world.now(), groups, arrived));
  }

  /** Whether these groups, which move together, have reached the limit within the longest hold. */
  boolean mayHold(Machine machine, Set<GroupName> groups) {
    FlapLimit limit = world.flaps();
    // The count of a node's groups outlasts a reload that replaces all of them.
    boolean perGroup = world.clusterSetup().moves() == GroupMoves.ALONE;
    List<Move> counted =
        moves.getOrDefault(machine.index(), List.of()).stream()
            .filter(it -> !perGroup || !Collections.disjoint(it.groups(), groups))
            .toList();
    long heldUntil = Long.MIN_VALUE;
    for (int i = 0; i < counted.size(); i++) {
      long at = counted.get(i).at();
      int first = i + 1 - limit.moves();
      if (at < heldUntil || (first >= 0 && at - counted.get(first).at() <= period(limit))) {
        heldUntil = at + limit.suppressionTimeMax().toNanos();
      }
    }
    return world.now() < heldUntil;
  }

  /** Allows for clock drift. */
  private static long period(FlapLimit limit) {
    return (long) (limit.period().toNanos() * 1.002);
  }
}
