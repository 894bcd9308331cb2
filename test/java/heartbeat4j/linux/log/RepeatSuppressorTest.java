package heartbeat4j.linux.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Notice.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepeatSuppressorTest {
  private static final Instant START = Instant.parse("2026-11-03T04:05:06Z");

  private final RepeatSuppressor suppressor = new RepeatSuppressor();

  private List<LogLine> take(Instant when, String text) {
    return suppressor.filter(LogLine.of(when, Level.WARN, text));
  }

  private void repeat(int times, String text) {
    for (int i = 0; i < times; i++) {
      take(START, text);
    }
  }

  @Test
  void firstTenOfAPeriodAreWrittenAndTheRestIsCounted() {
    for (int i = 0; i < RepeatSuppressor.REPEATS_MAX; i++) {
      assertEquals(1, take(START, "late").size());
    }
    assertEquals(List.of(), take(START, "late"));
    assertEquals(List.of(), take(START, "late"));

    Instant over = START.plus(RepeatSuppressor.PERIOD);
    assertEquals(List.of(), suppressor.takeExpiredSummaries(over.minus(Duration.ofNanos(1))));
    assertEquals(
        List.of(LogLine.of(over, Level.WARN, "repeated 2 more times, not logged: late")),
        suppressor.takeExpiredSummaries(over));
    assertEquals(1, take(over, "late").size());
  }

  @Test
  void lineWithAnotherTextOrLevelIsNotSuppressed() {
    repeat(RepeatSuppressor.REPEATS_MAX + 1, "late");

    assertEquals(1, take(START, "other").size());
    assertEquals(1, suppressor.filter(LogLine.of(START, Level.INFO, "late")).size());
  }

  @Test
  void linesOfOneKindAreSuppressedEvenIfTheirTextsDiffer() {
    int written = 0;
    for (int i = 0; i < 1_000; i++) {
      LogLine line = LogLine.of(START, Level.WARN, "packet " + i, "packets dropped: flooded");
      written += suppressor.filter(line).size();
    }

    assertEquals(RepeatSuppressor.REPEATS_MAX, written);
    assertEquals(
        "repeated 990 more times, not logged: packets dropped: flooded",
        suppressor.takeAllSummaries(START).getFirst().text());
  }

  @Test
  void oldestEntryIsReportedAndEvictedAtTheLimit() {
    repeat(RepeatSuppressor.REPEATS_MAX + 5, "first");
    for (int i = 1; i < RepeatSuppressor.LINES_MAX; i++) {
      assertEquals(1, take(START, "line " + i).size());
    }

    List<LogLine> out = take(START, "one too many");

    assertEquals(2, out.size());
    assertEquals("repeated 5 more times, not logged: first", out.getFirst().text());
    assertEquals("one too many", out.getLast().text());
  }

  @Test
  void clockSetBackEndsThePeriod() {
    repeat(RepeatSuppressor.REPEATS_MAX + 1, "late");

    List<LogLine> out = take(START.minusSeconds(3_600), "late");

    assertEquals(2, out.size());
    assertTrue(out.getFirst().text().startsWith("repeated 1 more times"));
  }

  @Test
  void finishReportsAllCounts() {
    repeat(RepeatSuppressor.REPEATS_MAX + 7, "late");

    assertEquals(
        "repeated 7 more times, not logged: late",
        suppressor.takeAllSummaries(START).getFirst().text());
    assertEquals(List.of(), suppressor.takeAllSummaries(START));
  }
}
