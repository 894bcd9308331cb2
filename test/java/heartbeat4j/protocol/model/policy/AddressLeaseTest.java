package heartbeat4j.protocol.model.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import heartbeat4j.protocol.model.policy.AddressLease.Auto;
import heartbeat4j.protocol.model.policy.AddressLease.Fixed;
import heartbeat4j.protocol.model.policy.AddressLease.Off;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which address lease results from keepalive and deadtime. */
class AddressLeaseTest {
  private static Timing timing(long keepalive, long deadtime) {
    Duration dead = Duration.ofMillis(deadtime);
    return new Timing(
        Duration.ofMillis(keepalive), dead.dividedBy(2), dead, dead, Duration.ofMillis(250));
  }

  @ParameterizedTest
  @CsvSource({
    "2000,     30000,   22",
    "1000,     10000,    6",
    "1000,      4600,    3",
    "1000,      4599,    0",
    " 200,      3000,    1",
    " 250,      2600,    1",
    " 251,      2600,    0",
    " 500,      3000,    0",
    " 100,      1000,    0",
    "2000,  86400000, 3600"
  })
  void automaticLeaseExpiresBeforeDeadtimeEvenWithLostHeartbeats(
      long keepalive, long deadtime, int seconds) {
    assertEquals(seconds, new Auto().effectiveSeconds(timing(keepalive, deadtime)).orElse(0));
  }

  @ParameterizedTest
  @CsvSource({
    "2000,     30000,   30",
    " 500,      3600,    3",
    " 100,       500,    1",
    "1000,      2500,    3",
    "2000,  86400000, 3600"
  })
  void leaseFollowsDeadtimeWhenAddressesAreProbed(long keepalive, long deadtime, int seconds) {
    assertEquals(
        OptionalInt.of(seconds), new Auto().effectiveSeconds(timing(keepalive, deadtime), true));
  }

  @Test
  void configuredLeaseIsIndependentOfDeadtime() {
    assertEquals(OptionalInt.of(60), new Fixed(60).effectiveSeconds(timing(1000, 5000)));
    assertEquals(OptionalInt.empty(), new Off().effectiveSeconds(timing(1000, 60_000)));
  }

  @Test
  void fixedLeaseOfZeroOrOverAnHourIsRejected() {
    assertThrows(IllegalStateException.class, () -> new Fixed(0));
    assertThrows(IllegalStateException.class, () -> new Fixed(3601));
  }
}
