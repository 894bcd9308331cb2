package heartbeat4j.linux.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Map;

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
