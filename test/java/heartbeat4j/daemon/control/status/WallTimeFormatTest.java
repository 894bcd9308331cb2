package heartbeat4j.daemon.control.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

class WallTimeFormatTest {
  @Test
  void dateIsAddedBeforeLocalMidnight() {
    Instant now = Instant.parse("2027-01-02T22:00:05Z");
    WallTimeFormat format = new WallTimeFormat(Clock.fixed(now, ZoneOffset.ofHours(2)));

    assertEquals("00:00:00", format.format(now.getEpochSecond() - 5));
    assertEquals("2027-01-02 23:59:59", format.format(now.getEpochSecond() - 6));
  }
}
