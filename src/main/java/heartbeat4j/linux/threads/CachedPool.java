package heartbeat4j.linux.threads;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs each task at once on an idle or new thread, or not at all. */
public final class CachedPool {
  private final String name;
  private final ThreadPoolExecutor executor;

  CachedPool(String name, int threadsMax, Duration idleTimeout) {
    this.name = name;
    this.executor =
        new ThreadPoolExecutor(
            0,
            threadsMax,
            idleTimeout.toNanos(),
            TimeUnit.NANOSECONDS,
            new SynchronousQueue<>(),
            work -> Threads.requireAllowed(Threads.unstarted(name, work)));
  }

  /** Returns false if no thread is available, or after shutdown. */
  public boolean tryExecute(Runnable task) {
    try {
      executor.execute(() -> Threads.runAndReport(task));
      return true;
    } catch (RejectedExecutionException _) {
      return false;
    } catch (OutOfMemoryError _) {
      Threads.reportShortage(name);
      return false;
    }
  }

  /** Interrupts the running tasks. */
  public void shutDownNow() {
    executor.shutdownNow();
  }
}
