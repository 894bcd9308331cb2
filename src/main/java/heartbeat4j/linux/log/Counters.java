package heartbeat4j.linux.log;

import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** The counter values since the daemon started; thread-safe. */
public final class Counters {
  // Filled once, then only read: no lock is needed.
  private final Map<Counter, LongAdder> counts = new EnumMap<>(Counter.class);

  public Counters() {
    for (Counter counter : Counter.values()) {
      counts.put(counter, new LongAdder());
    }
  }

  public void increment(Counter counter) {
    counts.get(counter).increment();
  }

  /** The non-zero counters by label. */
  public SortedMap<String, Long> nonZeroCounts() {
    SortedMap<String, Long> counted = new TreeMap<>();
    counts.forEach((counter, count) -> {
      if (count.sum() > 0) {
        counted.put(counter.label(), count.sum());
      }
    });
    return counted;
  }
}
