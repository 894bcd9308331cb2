package heartbeat4j.linux.process;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Limits how many scripts start at once, so that taking over a hundred virtual IPs leaves CPU time
 * for heartbeats and lease renewal. A script that has run for a while is usually waiting rather
 * than computing, and so lets the next one start.
 */
final class ScriptThrottle {
  /** The number of concurrent starts per CPU. */
  private static final int STARTS_PER_CPU = 2;

  private final Semaphore running;
  private final Semaphore starting;

  /**
   * Creates a throttle.
   *
   * @param runsMax the maximum of concurrent scripts, however long they run
   */
  ScriptThrottle(int runsMax) {
    int startsMax = STARTS_PER_CPU * Runtime.getRuntime().availableProcessors();
    this.running = new Semaphore(runsMax, true);
    this.starting = new Semaphore(Math.min(runsMax, startsMax), true);
  }

  /** One script's permission to run; closed when the script has exited. */
  final class Permit implements AutoCloseable {
    private final AtomicBoolean inStartPhase = new AtomicBoolean(true);

    /** Ends the script's start phase, so that the next one may start. */
    void endStartPhase() {
      if (inStartPhase.compareAndSet(true, false)) {
        starting.release();
      }
    }

    @Override
    public void close() {
      endStartPhase();
      running.release();
    }
  }

  /**
   * Blocks until the script may start; returns empty if it was cancelled.
   *
   * @param cancelled polled for cancellation while waiting
   */
  Optional<Permit> acquirePermit(BooleanSupplier cancelled) throws InterruptedException {
    if (!acquireUnlessCancelled(running, cancelled)) {
      return Optional.empty();
    }
    boolean acquired = false;
    try {
      acquired = acquireUnlessCancelled(starting, cancelled);
    } finally {
      if (!acquired) {
        running.release();
      }
    }
    return acquired ? Optional.of(new Permit()) : Optional.empty();
  }

  private static boolean acquireUnlessCancelled(Semaphore permits, BooleanSupplier cancelled)
      throws InterruptedException {
    while (!permits.tryAcquire(100, TimeUnit.MILLISECONDS)) {
      if (cancelled.getAsBoolean()) {
        return false;
      }
    }
    return true;
  }
}
