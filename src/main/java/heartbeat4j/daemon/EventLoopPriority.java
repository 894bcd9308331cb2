package heartbeat4j.daemon;

import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Suspends the realtime priority of the event loop while it has much work. Otherwise it would
 * starve the JIT compiler and the helper threads on which that work depends, and the host's
 * services too.
 *
 * <p>Only the loop's own CPU time counts. Time spent waiting for a CPU does not, because a loop on
 * a busy host needs its priority most.
 */
final class EventLoopPriority {
  /** An iteration that needs more CPU time than this is part of a burst of work. */
  private static final Duration ITERATION_CPU_MAX = Duration.ofMillis(20);

  /**
   * A smaller burst keeps the priority. A new daemon has one while the JVM links its code, and on a
   * busy host its votes would otherwise expire meanwhile.
   */
  private static final Duration BURST_CPU_MAX = Duration.ofMillis(500);

  /** With a deadtime up to this, a delay on a busy host is the greater risk. */
  private static final Duration SHORT_DEADTIME = Duration.ofSeconds(1);

  /** A burst ends, and the priority returns, this long after its last long iteration. */
  private static final Duration BURST_GAP = Duration.ofSeconds(2);

  private final LongSupplier threadCpuNanos;
  private final Runnable suspend;
  private final Runnable resume;
  private long lastCpuNanos;
  private long burstNanos;
  private Moment burstEndsAt = Moment.NEVER;

  /** On the loop's thread, which has realtime priority. */
  EventLoopPriority(LongSupplier threadCpuNanos, Runnable suspend, Runnable resume) {
    this.threadCpuNanos = threadCpuNanos;
    this.suspend = suspend;
    this.resume = resume;
    this.lastCpuNanos = threadCpuNanos.getAsLong();
  }

  /** On the loop's thread, in each iteration. */
  void update(Moment now, Duration deadtime) {
    boolean wasSuspended = isSuspended();
    long iterationNanos = deadtime.compareTo(SHORT_DEADTIME) > 0 ? measureIteration() : 0;
    if (iterationNanos > ITERATION_CPU_MAX.toNanos()) {
      burstNanos += iterationNanos;
      burstEndsAt = now.plus(BURST_GAP);
    } else if (now.hasReached(burstEndsAt)) {
      burstNanos = 0;
    }
    if (isSuspended() != wasSuspended) {
      (wasSuspended ? resume : suspend).run();
    }
  }

  private boolean isSuspended() {
    return burstNanos > BURST_CPU_MAX.toNanos();
  }

  private long measureIteration() {
    long before = lastCpuNanos;
    lastCpuNanos = threadCpuNanos.getAsLong();
    return lastCpuNanos - before;
  }
}
