package heartbeat4j.daemon.storage;

import heartbeat4j.linux.threads.Threads;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Limits the wait for calls that a stalled disk can block for ever. Callers with the same subject
 * share a call that is under way, so each subject blocks one thread at most.
 */
final class BoundedCalls<T> {
  private final Map<String, CompletableFuture<T>> running = new ConcurrentHashMap<>();

  /** Empty if the call has not returned within the limit. */
  Optional<T> call(String subject, Duration limit, Supplier<T> work) throws InterruptedException {
    CompletableFuture<T> own = new CompletableFuture<>();
    CompletableFuture<T> earlier = running.putIfAbsent(subject, own);
    if (earlier == null) {
      Runnable task = () -> complete(subject, own, work);
      if (Threads.tryStart("storage call", task).isEmpty()) {
        task.run();
      }
    }
    try {
      return Optional.of(
          (earlier == null ? own : earlier).get(limit.toNanos(), TimeUnit.NANOSECONDS));
    } catch (TimeoutException _) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  private void complete(String subject, CompletableFuture<T> future, Supplier<T> work) {
    try {
      T result = work.get();
      running.remove(subject, future);
      future.complete(result);
    } catch (RuntimeException | Error e) {
      running.remove(subject, future);
      future.completeExceptionally(e);
    }
  }

  boolean isRunning(String subject) {
    return running.containsKey(subject);
  }
}
