package heartbeat4j.protocol.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the arithmetic with that of {@link Duration}. */
class DurationsTest {
  @ParameterizedTest
  @ValueSource(strings = {"PT0S", "PT0.000000001S", "PT0.2S", "PT7.999999999S", "P999999DT0.5S"})
  void multiplyAndDivideMatchTheJdk(Duration time) {
    for (long number : new long[] {1, 2, 3, 7, 40_000}) {
      assertEquals(time.multipliedBy(number), Durations.multiply(time, number));
      assertEquals(time.dividedBy(number), Durations.divide(time, number));
    }
    assertEquals(time.negated(), Durations.multiply(time, -1));
  }

  @Test
  void overflowThrows() {
    Duration longest = Duration.ofSeconds(Long.MAX_VALUE);

    assertThrows(ArithmeticException.class, () -> Durations.multiply(longest, 2));
  }
}
