package heartbeat4j.linux.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CountersTest {
  @Test
  void onlyNonZeroCountersAreListed() {
    Counters counters = new Counters();
    counters.increment(Counter.PACKETS_FLOODED);
    counters.increment(Counter.PACKETS_FLOODED);

    assertEquals(Map.of("flooded", 2L), counters.nonZeroCounts());
  }

  @Test
  void eachCounterHasAUniqueLabel() {
    assertEquals(
        Counter.values().length,
        Arrays.stream(Counter.values()).map(Counter::label).distinct().count());
  }
}
