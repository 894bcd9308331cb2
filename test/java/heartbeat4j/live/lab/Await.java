package heartbeat4j.live.lab;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls for a condition with a generous timeout, and fails with diagnostics when it expires. */
public final class Await {
  /** Far above what any tested transition needs, also on a machine busy with other work. */
  public static final Duration GENEROUS = Duration.ofSeconds(90);

  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(100).toNanos();

  /** On a busy machine, a poll is slow because it waits for the CPU, not because it uses it. */
  private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  /** The pause is this many times the last poll: waiting tests must not keep the machine busy. */
  private static final int PAUSE_PER_POLL = 3;

  /** Thrown when the wait times out. */
  public static final class Never extends AssertionError {
    private static final long serialVersionUID = 1L;

    Never(String message) {
      super(message);
    }
  }

  private Await() {}

  public static void until(String fact, Supplier<String> diagnostics, BooleanSupplier holds) {
    until(fact, GENEROUS, diagnostics, holds);
  }

  public static void until(
      String fact, Duration limit, Supplier<String> diagnostics, BooleanSupplier holds) {
    long end = System.nanoTime() + limit.toNanos();
    long pollStart = System.nanoTime();
    while (!holds.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        throw new Never("not within " + limit + ": " + fact + "\n" + diagnostics.get());
      }
      long polled = System.nanoTime() - pollStart;
      pause(Math.clamp(PAUSE_PER_POLL * polled, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX));
      pollStart = System.nanoTime();
    }
  }

  private static void pause(long nanos) {
    try {
      Thread.sleep(Duration.ofNanos(nanos));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }
}
