package heartbeat4j.linux.threads;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Makes the starts of threads fail until it is closed, as a host without free tasks does. */
public final class ThreadShortage implements AutoCloseable {
  private final Semaphore refusals = new Semaphore(0);

  private ThreadShortage() {}

  /** Refuses the threads whose names start with one of the prefixes; "" refuses all. */
  public static ThreadShortage of(String... prefixes) {
    ThreadShortage shortage = new ThreadShortage();
    Threads.refuse(name -> {
      boolean refused = List.of(prefixes).stream().anyMatch(name::startsWith);
      shortage.refusals.release(refused ? 1 : 0);
      return refused;
    });
    return shortage;
  }

  /** Waits until a start has been refused. */
  public void awaitRefusal() throws InterruptedException {
    if (!refusals.tryAcquire(30, TimeUnit.SECONDS)) {
      throw new AssertionError("no thread was requested");
    }
  }

  @Override
  public void close() {
    Threads.refuse(_ -> false);
  }
}
