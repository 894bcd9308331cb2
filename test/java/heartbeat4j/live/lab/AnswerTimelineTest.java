package heartbeat4j.live.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the sums of {@link AnswerTimeline}, by default with a sample every 10 ms. */
class AnswerTimelineTest {
  private static final long START = 5_000_000_000L;

  private final AnswerTimeline timeline = new AnswerTimeline(Duration.ofMillis(100));

  private static long at(long millis) {
    return START + millis(millis).toNanos();
  }

  private static Duration millis(long millis) {
    return Duration.ofMillis(millis);
  }

  private void addSamples(long fromMillis, long toMillis, String... owners) {
    for (long sampleMillis = fromMillis; sampleMillis < toMillis; sampleMillis += 10) {
      timeline.addSample(at(sampleMillis), Set.of(owners));
    }
  }

  /** alice until 100, both until 130, nobody until 200, bob until 300 inclusive. */
  private void recordTakeover() {
    addSamples(0, 100, "alice");
    addSamples(100, 130, "alice", "bob");
    addSamples(130, 200);
    addSamples(200, 310, "bob");
  }

  @Test
  void timesWithTwoOwnersAndWithNoneAreSummedUp() {
    recordTakeover();

    AnswerTimeline.Part all = timeline.all();

    assertEquals(millis(30), all.overlapTime());
    assertEquals(millis(70), all.outageTime());
    assertEquals(millis(130), all.answeredTime("alice"));
    assertEquals(millis(130), all.answeredTime("bob"));
    assertEquals(Set.of("bob"), timeline.currentOwners());
  }

  @Test
  void severalStretchesCountTogetherAndTheLongestIsKnown() {
    addSamples(0, 20);
    addSamples(20, 50, "alice");
    addSamples(50, 100);
    addSamples(100, 110, "alice", "bob");
    addSamples(110, 120, "alice");
    addSamples(120, 140, "carol", "bob", "alice");
    addSamples(140, 150, "alice");

    assertEquals(millis(30), timeline.all().overlapTime());
    assertEquals(millis(70), timeline.all().outageTime());
    assertEquals(millis(50), timeline.all().longestOutage());
  }

  @Test
  void partCountsOnlyItsOwnInterval() {
    recordTakeover();

    AnswerTimeline.Part part = timeline.between(at(115), at(150));

    assertEquals(millis(15), part.overlapTime());
    assertEquals(millis(20), part.outageTime());
    assertEquals(millis(15), part.answeredTime("alice"));
    assertEquals("0 to 15: alice and bob\n15 to 35: nobody", part.toString());
  }

  @Test
  void unsampledTimeIsNotCounted() {
    recordTakeover();

    assertEquals(millis(100), timeline.between(at(200), at(900)).answeredTime("bob"));
    assertEquals(Duration.ZERO, timeline.between(at(400), at(900)).outageTime());
    assertEquals("", timeline.between(at(400), at(900)).toString());
    assertEquals("", new AnswerTimeline(millis(100)).all().toString());
  }

  @Test
  void aSoleOwnerIsOneThatAnsweredAloneAllTheTime() {
    recordTakeover();

    assertTrue(timeline.between(at(210), at(300)).isAnsweredOnlyBy("bob"));
    assertFalse(timeline.between(at(210), at(300)).isAnsweredOnlyBy("alice"));
    assertFalse(timeline.between(at(110), at(120)).isAnsweredOnlyBy("bob"));
    assertFalse(timeline.between(at(190), at(300)).isAnsweredOnlyBy("bob"));
    assertFalse(timeline.between(at(400), at(500)).isAnsweredOnlyBy("bob"));
    assertFalse(timeline.all().isAnsweredOnlyBy("bob", Duration.ofHours(1)), "alice answered too");
  }

  @Test
  void gapBetweenSamplesIsReported() {
    addSamples(0, 50, "alice");
    timeline.addSample(at(290), Set.of("alice"));
    addSamples(300, 330, "alice");

    assertEquals(millis(250), timeline.all().longestPause());
    assertEquals(
        "0 to 320: alice\nthe watcher itself paused for 250 ms", timeline.all().toString());
    assertEquals(Duration.ZERO, timeline.between(at(295), at(330)).longestPause());
  }

  @Test
  void sampleOutOfOrderIsRejected() {
    addSamples(0, 50, "alice");

    assertThrows(IllegalStateException.class, () -> timeline.addSample(at(30), Set.of("alice")));
  }
}
