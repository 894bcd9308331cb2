package heartbeat4j.linux.threads;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Starts the workers of an executor. As its thread factory it declines the executor's own attempts,
 * which would throw at whoever submits a task; the executor then leaves the task in its queue.
 */
final class WorkerStarter implements ThreadFactory {
  private final ThreadFactory threads;

  /** Set by the first failed attempt and cleared by its retry, so that only one is postponed. */
  private final AtomicBoolean postponed = new AtomicBoolean();

  private volatile String lastName = "";

  WorkerStarter(ThreadFactory threads) {
    this.threads = threads;
  }

  /** Adds a worker unless the executor has all of them, now or as soon as the host allows it. */
  void addWorker(ThreadPoolExecutor executor) {
    if (!tryAddWorker(executor) && !postponed.getAndSet(true)) {
      Threads.reportShortage(lastName);
      Threads.postpone(() -> retry(executor));
    }
  }

  private boolean retry(ThreadPoolExecutor executor) {
    postponed.set(false);
    for (int i = Math.max(1, executor.getQueue().size()); i > 0; i--) {
      if (!tryAddWorker(executor) || lacksWorker(executor)) {
        // If another attempt has been postponed meanwhile, that one continues.
        return postponed.getAndSet(true);
      }
    }
    return true;
  }

  /** While the executor makes an attempt of its own, it counts that worker and adds no other. */
  private static boolean lacksWorker(ThreadPoolExecutor executor) {
    return executor.getPoolSize() == 0 && !executor.getQueue().isEmpty() && !executor.isShutdown();
  }

  private synchronized boolean tryAddWorker(ThreadPoolExecutor executor) {
    try {
      executor.prestartCoreThread();
      return true;
    } catch (OutOfMemoryError _) {
      return false;
    }
  }

  @Override
  public Thread newThread(Runnable worker) {
    if (!Thread.holdsLock(this)) {
      return null;
    }
    Thread thread = threads.newThread(worker);
    lastName = thread.getName();
    return Threads.requireAllowed(thread);
  }
}
