package heartbeat4j.sim;

import heartbeat4j.sim.trials.ReloadTrial;
import heartbeat4j.sim.world.Row;
import java.util.List;
import java.util.Optional;

/**
 * The cluster of a seed from {@link #SEEDS_FROM} on. Consecutive seeds cycle through the rows of
 * the guarantee table, and within each row through its cluster sizes.
 *
 * @param machines witnesses included
 */
public record Topology(Row row, int machines, int witnesses, boolean quorum) {
  public static final long SEEDS_FROM = 8_000_000_000_000_000L;

  private static final List<Topology> ALL =
      List.of(
          new Topology(Row.FENCING, 2, 0, true),
          new Topology(Row.FENCING, 3, 0, true),
          new Topology(Row.FENCING, 5, 0, true),
          new Topology(Row.FENCING, 3, 1, true),
          new Topology(Row.FENCING, 2, 0, true),
          new Topology(Row.FENCING, 3, 0, false),
          new Topology(Row.WATCHDOG, 3, 0, true),
          new Topology(Row.WATCHDOG, 3, 1, true),
          new Topology(Row.WATCHDOG, 5, 0, true),
          new Topology(Row.QUORUM, 2, 0, true),
          new Topology(Row.QUORUM, 3, 0, true),
          new Topology(Row.QUORUM, 3, 1, true),
          new Topology(Row.QUORUM, 5, 0, true),
          new Topology(Row.PLAIN, 2, 0, true),
          new Topology(Row.PLAIN, 3, 0, false),
          new Topology(Row.PLAIN, 2, 0, true),
          new Topology(Row.PLAIN, 5, 0, false));

  public static Optional<Topology> of(long seed) {
    if (seed < SEEDS_FROM) {
      return Optional.empty();
    }
    if (seed >= ReloadTrial.SEEDS_FROM) {
      List<Topology> safe = ALL.stream().filter(it -> Row.SAFE.contains(it.row())).toList();
      return Optional.of(safe.get((int) (seed % safe.size())));
    }
    Row[] rows = Row.values();
    long number = seed - SEEDS_FROM;
    Row row = rows[(int) (number % rows.length)];
    List<Topology> choice = ALL.stream().filter(it -> it.row() == row).toList();
    return Optional.of(choice.get((int) (number / rows.length % choice.size())));
  }

  /** The {@code number}th seed of a row. */
  public static long seed(Row row, long number) {
    return SEEDS_FROM + number * Row.values().length + row.ordinal();
  }

  public boolean hasTiebreaker() {
    return row == Row.QUORUM && machines == 2;
  }
}
