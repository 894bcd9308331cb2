package heartbeat4j.linux.netlink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the latest time at which the kernel removes an address that is not renewed. */
class LifetimeTest {
  @ParameterizedTest
  @CsvSource({"1, 2600", "3, 4600", "6, 7600", "10, 12100", "60, 68350"})
  void removalTimeAllowsForTheKernelsTimerGranularity(int seconds, long goneMillis) {
    assertEquals(Duration.ofMillis(goneMillis), Lifetime.ofSeconds(seconds).expiredAfter());
  }

  @Test
  void infiniteLifetimeHasNoRemovalTime() {
    assertThrows(IllegalStateException.class, Lifetime.FOREVER::expiredAfter);
  }
}
