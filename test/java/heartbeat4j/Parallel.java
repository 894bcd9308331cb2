package heartbeat4j;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Replaces parallel streams in tests. A parallel stream would run in JUnit's ForkJoinPool, whose
 * size is limited, and deadlocks if every worker waits while a subtask is still queued.
 */
public final class Parallel {
  private Parallel() {}

  /**
   * Applies the function to all inputs on the executor, and returns the results in input order. An
   * interrupt, such as a test's timeout, cancels the remaining inputs.
   */
  public static <T, R> List<R> map(
      ExecutorService executor, Stream<T> inputs, Function<T, R> function) {
    List<Callable<R>> tasks = inputs.<Callable<R>>map(it -> () -> function.apply(it)).toList();
    try {
      List<R> results = new ArrayList<>();
      for (Future<R> result : executor.invokeAll(tasks)) {
        results.add(result.get());
      }
      return results;
    } catch (ExecutionException e) {
      throw new AssertionError(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }
}
