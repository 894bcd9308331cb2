package heartbeat4j.linux.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ThreadsTest {
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  private final ThreadFactory reportingThreads =
      work -> {
        Thread thread = Threads.unstarted("sample", work);
        thread.setUncaughtExceptionHandler((_, e) -> events.add(e.getMessage()));
        return thread;
      };

  @Test
  void refusedThreadStartsAfterTheShortage() throws Exception {
    try (ThreadShortage _ = ThreadShortage.of("sample")) {
      assertTrue(Threads.tryStart("sample", () -> events.add("dropped")).isEmpty());
      Thread postponed = Threads.start("sample", () -> events.add("postponed"));

      assertTrue(Threads.hasPostponedStarts());
      assertFalse(Threads.join(postponed, Duration.ofMillis(1)));
    }

    assertEquals("postponed", events.take());
  }

  @Test
  void tasksWaitInOrderForTheirWorker() throws Exception {
    try (WorkerPool serial = Threads.serial("sample")) {
      try (ThreadShortage _ = ThreadShortage.of("sample")) {
        serial.execute(() -> events.add("first"));
        serial.execute(() -> events.add("second"));
        assertEquals(0, serial.getPoolSize());
      }

      assertEquals(List.of("first", "second"), List.of(events.take(), events.take()));
    }
  }

  @Test
  void poolGetsAllItsWorkersAfterTheShortage() throws Exception {
    CountDownLatch running = new CountDownLatch(3);
    CompletableFuture<Void> end = new CompletableFuture<>();
    try (WorkerPool pool = Threads.pool(reportingThreads, 3)) {
      try (ThreadShortage _ = ThreadShortage.of("sample")) {
        for (int i = 0; i < 3; i++) {
          pool.execute(() -> {
            running.countDown();
            end.join();
          });
        }
      }

      assertTrue(running.await(30, TimeUnit.SECONDS));
      end.complete(null);
    }
  }

  @Test
  void workerSurvivesTheExceptionOfATask() throws Exception {
    try (WorkerPool pool = Threads.pool(reportingThreads, 1).prestarted();
        ThreadShortage _ = ThreadShortage.of("sample")) {
      pool.execute(ThreadsTest::fail);
      pool.execute(() -> events.add("next"));

      assertEquals(List.of("failed", "next"), List.of(events.take(), events.take()));
    }
  }

  @Test
  void periodicTaskSurvivesAShortageAndAnException() throws Exception {
    ThreadShortage shortage = ThreadShortage.of("sample");
    try (var scheduler = Threads.scheduler(reportingThreads)) {
      try (shortage) {
        var _ = scheduler.scheduleAtFixedRate(ThreadsTest::fail, 0, 1, TimeUnit.MILLISECONDS);
      }

      assertEquals(List.of("failed", "failed"), List.of(events.take(), events.take()));
    }
  }

  @Test
  void loopThatFailsRunsAgain() throws Exception {
    Thread thread = reportingThreads.newThread(Threads.restarting(ThreadsTest::fail));

    Threads.start(thread);

    assertEquals(List.of("failed", "failed"), List.of(events.take(), events.take()));
    thread.interrupt();
    thread.join();
  }

  @Test
  void parallelTasksRunOnTheCallingThreadDuringAShortage() {
    try (ThreadShortage _ = ThreadShortage.of("")) {
      Threads.runAll("sample", 2, List.of(() -> events.add("a"), () -> events.add("b")));

      assertEquals(List.of("a", "b"), List.copyOf(events));
      assertFalse(Threads.areAvailable(1));
    }
    assertTrue(Threads.areAvailable(3));
  }

  @Test
  void joinWaitsForAPostponedThread() throws Exception {
    Thread postponed;
    try (ThreadShortage _ = ThreadShortage.of("sample")) {
      postponed = Threads.start("sample", () -> {});
      assertFalse(Threads.hasEnded(postponed));
    }

    assertTrue(Threads.join(postponed, Duration.ofSeconds(30)));
  }

  @Test
  void anotherThreadCanRunTheTasksOfAStalledPool() {
    try (ThreadShortage _ = ThreadShortage.of("sample");
        WorkerPool pool = Threads.serial("sample")) {
      pool.execute(() -> events.add("task"));
      assertTrue(pool.isStalled());

      pool.runQueuedTasks();

      assertEquals(List.of("task"), List.copyOf(events));
    }
  }

  private static void fail() {
    throw new IllegalStateException("failed");
  }
}
