package heartbeat4j.daemon.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.model.HealthConfig.Window;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FailbackWindowTimerTest {
  private static final Window NIGHT = new Window(LocalTime.of(22, 0), LocalTime.of(4, 0));

  private final BlockingQueue<Boolean> reports = new LinkedBlockingQueue<>();
  private final AtomicReference<LocalTime> clock = new AtomicReference<>(LocalTime.NOON);
  private final FailbackWindowTimer windowTimer = new FailbackWindowTimer(clock::get, reports::add);

  @AfterEach
  void tearDown() {
    windowTimer.stop();
  }

  private Boolean next() throws InterruptedException {
    return reports.poll(60, TimeUnit.SECONDS);
  }

  @Test
  void stateIsReportedAtStartAndWhenTheWindowOpens() throws Exception {
    clock.set(LocalTime.of(21, 59, 59, 950_000_000));
    // Reading advances the clock, so exactly one report precedes the window.
    FailbackWindowTimer timer =
        new FailbackWindowTimer(() -> clock.getAndSet(NIGHT.from()), reports::add);
    try {
      timer.configure(Optional.of(NIGHT));

      assertEquals(false, next());
      assertEquals(true, next());
    } finally {
      timer.stop();
    }
  }

  @Test
  void changedWindowIsReportedImmediately() throws Exception {
    windowTimer.configure(Optional.of(NIGHT));
    assertEquals(false, next());

    windowTimer.configure(Optional.of(new Window(LocalTime.of(11, 0), LocalTime.of(13, 0))));
    assertEquals(true, next());
  }

  @Test
  void sleepEndsAtTheWindowBoundaryAndIsBounded() {
    assertEquals(
        Duration.ofSeconds(3), FailbackWindowTimer.sleepTime(NIGHT, LocalTime.of(21, 59, 57)));
    assertEquals(
        Duration.ofSeconds(1), FailbackWindowTimer.sleepTime(NIGHT, LocalTime.of(3, 59, 59)));
    assertEquals(
        FailbackWindowTimer.SLEEP_MAX, FailbackWindowTimer.sleepTime(NIGHT, LocalTime.NOON));
    assertEquals(
        FailbackWindowTimer.SLEEP_MAX,
        FailbackWindowTimer.sleepTime(NIGHT, LocalTime.of(23, 59, 59)));
  }
}
