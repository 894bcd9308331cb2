package heartbeat4j.tools.common;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.ZonedDateTime;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the forms of {@code --since}, on a day whose night was an hour short. */
class SinceOptionTest {
  private static final ZonedDateTime NOW =
      ZonedDateTime.parse("2026-03-29T11:00:00.5+02:00[Europe/Berlin]");

  @ParameterizedTest
  @CsvSource({
    "2h, 7200",
    "10:30, 1801",
    "9:59:30, 3631",
    "23:00, 39601",
    "2026-03-29, 36001",
    "2026-03-29 9:00, 7201",
    "2026-03-29 10:59:00.250, 61"
  })
  void periodReachesBackToTheLastSuchTime(String text, long seconds) {
    assertEquals(OptionalLong.of(seconds), SinceOption.parseSeconds(text, NOW));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "soon", "25:00", "2026-02-30", "2026-03-29 11:01"})
  void impossibleAndFutureTimesAreRejected(String text) {
    assertEquals(OptionalLong.empty(), SinceOption.parseSeconds(text, NOW));
  }
}
