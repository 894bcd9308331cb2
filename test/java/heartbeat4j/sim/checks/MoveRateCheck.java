package heartbeat4j.sim.checks;

import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Fails a run as soon as the nodes pass a resource back and forth without pause. The placement
 * checks would notice that only after minutes of CPU time.
 */
final class MoveRateCheck {
  /** Far more than the simulated faults and operators cause within the window. */
  private static final int MOVES_MAX = 100;

  private static final long WINDOW = 10 * Time.SECOND;

  private record Move(int host, long at) {}

  private final Map<ResourceSlot, Deque<Move>> recent = new HashMap<>();

  /** A start script is launched. */
  void onStartLaunched(Machine taker, ResourceSlot slot, long now) {
    Deque<Move> moves = recent.computeIfAbsent(slot, _ -> new ArrayDeque<>());
    moves.removeIf(move -> move.at() < now - WINDOW);
    if (moves.isEmpty() || moves.getLast().host() != taker.index()) {
      moves.add(new Move(taker.index(), now));
    }
    if (moves.size() > MOVES_MAX) {
      throw new Violation(
          "%s has moved %d times in the %s s before %s s"
              .formatted(slot.resource(), moves.size(), Time.text(WINDOW), Time.text(now)));
    }
  }
}
