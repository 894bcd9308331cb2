package heartbeat4j.protocol.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormatsTest {
  @ParameterizedTest
  @CsvSource({"0, 0, 0.000", "5, 0.005, 0.005", "1250, 1.25, 1.250", "10000, 10, 10.000"})
  void onlyThousandthsKeepTrailingZeros(long millis, String trimmed, String padded) {
    assertEquals(trimmed, Formats.secondsWithoutUnit(millis));
    assertEquals(trimmed + " s", Formats.seconds(Duration.ofMillis(millis)));
    assertEquals(padded + " s", Formats.secondsWithMillis(millis));
  }
}
