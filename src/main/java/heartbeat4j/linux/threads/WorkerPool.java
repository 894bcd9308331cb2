package heartbeat4j.linux.threads;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * An executor whose tasks wait in its queue while no worker can be started. The exception of a task
 * is reported and does not end the worker. Tasks are dropped after shutdown.
 */
public final class WorkerPool extends ThreadPoolExecutor {
  private final WorkerStarter starter;

  WorkerPool(ThreadFactory threads, int threadsMax) {
    super(threadsMax, threadsMax, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
    starter = new WorkerStarter(work -> threads.newThread(() -> runWorker(work)));
    setThreadFactory(starter);
  }

  /** Starts a worker now, so that it exists before a shortage. */
  public WorkerPool prestarted() {
    starter.addWorker(this);
    return this;
  }

  /** Lets a worker end after it has been idle for this long. */
  public WorkerPool withIdleTimeout(Duration timeout) {
    setKeepAliveTime(timeout.toNanos(), TimeUnit.NANOSECONDS);
    allowCoreThreadTimeOut(true);
    return this;
  }

  @Override
  public void execute(Runnable task) {
    if (!isShutdown()) {
      getQueue().add(() -> Threads.runAndReport(task));
      starter.addWorker(this);
    }
  }

  /** Whether tasks are queued although the host has refused all workers. */
  public boolean isStalled() {
    return getPoolSize() == 0 && !getQueue().isEmpty();
  }

  /** Runs the queued tasks on the calling thread. */
  public void runQueuedTasks() {
    for (Runnable task = getQueue().poll(); task != null; task = getQueue().poll()) {
      task.run();
    }
  }

  private void runWorker(Runnable worker) {
    worker.run();
    // A task can arrive just as the worker ends.
    if (!getQueue().isEmpty()) {
      starter.addWorker(this);
    }
  }
}
