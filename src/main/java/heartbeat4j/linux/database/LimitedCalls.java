package heartbeat4j.linux.database;

import heartbeat4j.linux.database.server.DiskProbe;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.linux.threads.WorkerPool;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs one call at a time on a thread of its own, and abandons it at its limit, whatever it waits
 * for. An abandoned call is interrupted, so it completes at most the system call in which it is
 * stuck. Later calls fail until then, because that system call could undo their work.
 */
public final class LimitedCalls {
  /** A call that does not need the hanging disk ends within this time. */
  private static final Duration GRACE = Duration.ofSeconds(3);

  private static final long POLL_MILLIS = 250;

  /**
   * The time that a call gets.
   *
   * @param diskStall it is abandoned earlier once a disk has made no progress for this long
   */
  public record Limit(Duration total, Duration diskStall) {
    static Limit ofSeconds(long total) {
      return new Limit(Duration.ofSeconds(total), DiskProbe.HANG_TIME);
    }
  }

  private final DiskProbe disk;
  private final WorkerPool worker;
  private final Semaphore idle = new Semaphore(1, /* fair= */ true);
  private volatile boolean stuck;

  public LimitedCalls(String name, DiskProbe disk) {
    this.disk = disk;
    this.worker = Threads.serial(name).withIdleTimeout(Duration.ofMinutes(1));
  }

  boolean isIdle() {
    return idle.availablePermits() > 0;
  }

  public <T> T call(Limit limit, Callable<T> work) throws IOException, TimeoutException {
    long start = System.nanoTime();
    FutureTask<T> task = new FutureTask<>(work);
    try {
      while (!idle.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        if (stuck) {
          throw new TimeoutException("an earlier access to its files has not returned");
        }
        checkLimit(limit, start);
      }
      stuck = false;
      worker.execute(() -> {
        task.run();
        idle.release();
      });
      if (worker.isStalled()) {
        // A takeover must not depend on a new thread.
        worker.runQueuedTasks();
      }
      return await(task, limit, start);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for PostgreSQL");
    }
  }

  private <T> T await(FutureTask<T> task, Limit limit, long start)
      throws IOException, TimeoutException, InterruptedException {
    try {
      while (true) {
        try {
          return task.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
          checkLimit(limit, start);
        }
      }
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case UncheckedIOException cause -> throw cause.getCause();
        case RuntimeException cause -> throw cause;
        case null, default -> throw new IllegalStateException(e.getCause());
      }
    } finally {
      if (!task.isDone()) {
        stuck = true;
        // An interrupt closes the thread's file channel, and waits until the thread has left it.
        Threads.start("database interrupt", () -> task.cancel(/* mayInterruptIfRunning= */ true));
      }
    }
  }

  private void checkLimit(Limit limit, long start) throws TimeoutException {
    Duration waited = Duration.ofNanos(System.nanoTime() - start);
    if (waited.compareTo(limit.total) >= 0) {
      throw new TimeoutException(
          "it has not ended within %d s; check the disks".formatted(limit.total.toSeconds()));
    }
    if (waited.compareTo(GRACE) >= 0) {
      disk.startIfDue();
      if (disk.hasStalledFor(limit.diskStall)) {
        throw new TimeoutException(disk.describeStall());
      }
    }
  }
}
