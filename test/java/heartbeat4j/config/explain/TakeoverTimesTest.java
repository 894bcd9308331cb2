package heartbeat4j.config.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.TestConfig;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TakeoverTimesTest {
  @ParameterizedTest
  @CsvSource({
    "keepalive 500ms, 3000, , last heartbeat",
    "keepalive 375ms;witness third, 3000, 1500, last heartbeat",
    "keepalive 500ms;witness third, 4000, 2000, with keepalive 375ms",
    "keepalive 500ms;tiebreaker ping 192.0.2.254, 4000, 2000, with keepalive 375ms",
    "keepalive 500ms;node third;quorum off, 3000, , last heartbeat",
    "keepalive 500ms;address_probe off;address_lease 5, 6600, , lease",
    "keepalive 375ms;witness third;watchdog /dev/watchdog;self_fence watchdog, 8968, 3000, reset"
  })
  void timesFollowFromTheProtection(String lines, long takeover, Long stop, String remark) {
    String haCf =
        TestConfig.HA_CF.replace("keepalive 2\ndeadtime 30", "deadtime 3")
            + lines.replace(';', '\n')
            + "\n";

    var times =
        new TakeoverTimes(
            TestConfig.assertAccepted(
                TestConfig.validate(haCf, TestConfig.AUTHKEYS, "primary httpd\n")));

    assertEquals(takeover, times.takeover().toMillis());
    assertEquals(stop, times.stop().map(Duration::toMillis).orElse(null));
    assertTrue(times.describeTakeover().contains(remark), times.describeTakeover());
  }
}
