package heartbeat4j.balancer.runtime;

import heartbeat4j.linux.threads.Threads;
import heartbeat4j.linux.threads.WorkerPool;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Runs tasks in order on its own thread. Tasks submitted after shutdown are dropped. */
public final class SerialWorker {
  private final WorkerPool executor;

  /** The thread starts with the first task, in the network namespace of the submitting thread. */
  public SerialWorker(String name) {
    executor = Threads.serial(name);
  }

  /** Queues a task. An exception goes to the uncaught exception handler; later tasks still run. */
  public void execute(Runnable work) {
    executor.execute(work);
  }

  /** Queues a task at a fixed interval until shutdown, unless it is still queued. */
  public void scheduleRepeating(Duration interval, Runnable task) {
    AtomicBoolean queued = new AtomicBoolean();
    Runnable once =
        () -> {
          queued.set(false);
          task.run();
        };
    Runnable timer =
        () -> {
          while (!executor.isShutdown()) {
            LockSupport.parkNanos(interval.toNanos());
            if (!queued.getAndSet(true)) {
              execute(once);
            }
          }
        };
    Threads.start("director-timer", timer);
  }

  /** Queues a task with a result. An exception fails the future and also goes to the handler. */
  public <T> CompletableFuture<T> submit(Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    execute(() -> {
      try {
        result.complete(work.get());
      } catch (RuntimeException | Error e) {
        result.completeExceptionally(e);
        throw e;
      }
    });
    return result;
  }

  /** Rejects new tasks and waits up to the limit for the queued ones. */
  public void shutDown(Duration limit) {
    executor.shutdown();
    try {
      var _ = executor.awaitTermination(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
