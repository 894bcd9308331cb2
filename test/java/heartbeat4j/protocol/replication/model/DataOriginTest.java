package heartbeat4j.protocol.replication.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which positions a log on timeline 3 has, if it has left timeline 1 at the offset 100. */
class DataOriginTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0, true",
    "1, 100, true",
    "1, 101, false",
    "2, 50, false",
    "3, 200, true",
    "3, 201, false",
    "4, 50, false"
  })
  void logHasOnlyThePositionsOfItsOwnHistory(long timeline, long offset, boolean contained) {
    DataOrigin origin = new DataOrigin(false, List.of(new LogPosition(1, 100)));

    assertEquals(
        contained, origin.leadsThrough(new LogPosition(timeline, offset), new LogPosition(3, 200)));
  }
}
