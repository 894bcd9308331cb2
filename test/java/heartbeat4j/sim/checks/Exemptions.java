package heartbeat4j.sim.checks;

import static java.util.Locale.ROOT;

import heartbeat4j.sim.world.Time;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Sums up how much each {@link Exemption} has excused, in one run or in a campaign. */
public final class Exemptions {
  /** For a wait, the nanoseconds of outage that it has covered; otherwise the number of uses. */
  private final Map<Exemption, Long> amounts = new EnumMap<>(Exemption.class);

  /** The nanoseconds of outage for which a wait was the only excuse. */
  private final Map<Exemption, Long> soleNanos = new EnumMap<>(Exemption.class);

  private long outageNanos;
  private long excusedNanos;

  /**
   * Counts the exemption if it applies. A check calls this only when it would otherwise fail.
   *
   * @return whether it applies
   */
  public boolean excuse(Exemption exemption, boolean applies) {
    if (applies) {
      amounts.merge(exemption, 1L, Long::sum);
    }
    return applies;
  }

  /** The same for the exemption that was found, if any. */
  boolean excuse(Optional<Exemption> found) {
    return found.isPresent() && excuse(found.get(), /* applies= */ true);
  }

  /** Records that one group was down for that time, during these waits. */
  void recordOutage(long nanos, Set<Exemption> waits) {
    outageNanos += nanos;
    excusedNanos += waits.isEmpty() ? 0 : nanos;
    for (Exemption wait : waits) {
      amounts.merge(wait, nanos, Long::sum);
      soleNanos.merge(wait, waits.size() == 1 ? nanos : 0, Long::sum);
    }
  }

  public void add(Exemptions other) {
    outageNanos += other.outageNanos;
    excusedNanos += other.excusedNanos;
    other.amounts.forEach((exemption, amount) -> amounts.merge(exemption, amount, Long::sum));
    other.soleNanos.forEach((wait, nanos) -> soleNanos.merge(wait, nanos, Long::sum));
  }

  /** The share of the outage time that the waits have excused. */
  public double excusedPercent() {
    return 100.0 * excusedNanos / Math.max(1, outageNanos);
  }

  /** The total, and one line for each exemption. */
  public List<String> describe() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "the waits excused %s of %d s of outage"
            .formatted(shareOf(excusedNanos), outageNanos / Time.SECOND));
    for (Exemption exemption : Exemption.values()) {
      long amount = amounts.getOrDefault(exemption, 0L);
      lines.add(
          Exemption.WAITS.contains(exemption)
              ? "%s excused %s of the outage time, %s as the only excuse"
                  .formatted(
                      exemption, shareOf(amount), shareOf(soleNanos.getOrDefault(exemption, 0L)))
              : "%s excused %d cases".formatted(exemption, amount));
    }
    return lines;
  }

  private String shareOf(long nanos) {
    return String.format(ROOT, "%.1f %%", 100.0 * nanos / Math.max(1, outageNanos));
  }
}
