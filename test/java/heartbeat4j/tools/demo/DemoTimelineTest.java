package heartbeat4j.tools.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class DemoTimelineTest {
  private final DemoTimeline timeline = new DemoTimeline("begin");

  @Test
  void eventsAreSortedAndTimedRelativeToTheStart() {
    timeline.setStartTime(1_000_000);
    timeline.add(1_900_000, "client: answered by bob");
    timeline.add(1_500_000, "bob: node alice: is dead");
    timeline.add(990_000, "client: last answer, from alice");

    assertEquals(
        List.of(
            "      -10 ms  client: last answer, from alice",
            "       +0 ms  begin",
            "     +500 ms  bob: node alice: is dead",
            "     +900 ms  client: answered by bob"),
        timeline.lines());
  }

  @Test
  void oldAndDuplicateEventsAreOmitted() {
    timeline.setStartTime(10_000_000);
    timeline.add(1, "another story");
    timeline.add(10_000_001, "twice");
    timeline.add(10_000_002, "twice");

    assertEquals(2, timeline.lines().size());
  }

  @Test
  void numberOfEventsIsBounded() {
    for (int i = 0; i < 1000; i++) {
      timeline.add(DemoTimeline.nowMicros(), "event " + i);
    }

    assertTrue(timeline.lines().size() < 100);
  }
}
