package heartbeat4j.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventLoopPriorityTest {
  private final List<String> changes = new ArrayList<>();
  private long cpuNanos = Duration.ofSeconds(1).toNanos();
  private final EventLoopPriority priority =
      new EventLoopPriority(
          () -> cpuNanos, () -> changes.add("suspend"), () -> changes.add("resume"));
  private Moment now = new Moment(0);
  private Duration deadtime = Duration.ofSeconds(5);

  @Test
  void loopThatWaitsForACpuKeepsItsPriority() {
    for (int iteration = 0; iteration < 100; iteration++) {
      iterate(/* elapsedMillis= */ 1000, /* cpuMillis= */ 20);
    }

    assertEquals(List.of(), changes);
  }

  @Test
  void separateSmallBurstsKeepThePriority() {
    for (int burst = 0; burst < 3; burst++) {
      iterate(/* elapsedMillis= */ 300, /* cpuMillis= */ 250);
      iterate(/* elapsedMillis= */ 300, /* cpuMillis= */ 250);
      iterate(/* elapsedMillis= */ 2000, /* cpuMillis= */ 1);
    }

    assertEquals(List.of(), changes);
  }

  @Test
  void seriesOfLongIterationsSuspendsThePriority() {
    for (int iteration = 0; iteration < 24; iteration++) {
      iterate(/* elapsedMillis= */ 100, /* cpuMillis= */ 21);
      iterate(/* elapsedMillis= */ 100, /* cpuMillis= */ 1);
    }

    assertEquals(List.of("suspend"), changes);
  }

  @Test
  void priorityReturnsTwoSecondsAfterTheLastLongIteration() {
    iterate(/* elapsedMillis= */ 600, /* cpuMillis= */ 501);
    iterate(/* elapsedMillis= */ 1500, /* cpuMillis= */ 21);
    iterate(/* elapsedMillis= */ 1999, /* cpuMillis= */ 1);
    assertEquals(List.of("suspend"), changes);

    iterate(/* elapsedMillis= */ 1, /* cpuMillis= */ 1);
    iterate(/* elapsedMillis= */ 1, /* cpuMillis= */ 1);

    assertEquals(List.of("suspend", "resume"), changes);
  }

  @Test
  void loopWithAShortDeadtimeKeepsItsPriority() {
    deadtime = Duration.ofSeconds(1);

    iterate(/* elapsedMillis= */ 600, /* cpuMillis= */ 600);

    assertEquals(List.of(), changes);
  }

  private void iterate(long elapsedMillis, long cpuMillis) {
    now = now.plus(Duration.ofMillis(elapsedMillis));
    cpuNanos += Duration.ofMillis(cpuMillis).toNanos();
    priority.update(now, deadtime);
  }
}
