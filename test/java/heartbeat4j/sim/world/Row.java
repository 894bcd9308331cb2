package heartbeat4j.sim.world;

import java.util.List;

/** A row of the manual's guarantee table. */
public enum Row {
  /** A fencing device, with or without quorum. */
  FENCING,
  /** Quorum with {@code self_fence watchdog}. */
  WATCHDOG,
  /** Quorum or a tie-breaker only. */
  QUORUM,
  /** A plain pair, or {@code quorum off}. */
  PLAIN;

  /** The rows that exclude two owners whenever an owner falls silent. */
  public static final List<Row> SAFE = List.of(FENCING, WATCHDOG);

  public static Row of(World world) {
    if (world.row().isPresent()) {
      return world.row().get();
    }
    boolean quorum = world.clusterSetup().requiresMajority();
    if (world.fences().isPresent()) {
      return FENCING;
    }
    if (quorum && world.machines().stream().allMatch(it -> it.watchdog().isConfigured())) {
      return WATCHDOG;
    }
    return quorum || world.tiebreaker().isConfigured() ? QUORUM : PLAIN;
  }
}
