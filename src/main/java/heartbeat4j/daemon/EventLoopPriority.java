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
  /** The takeover of a few groups needs much less CPU time than this. */
  private static final Duration ITERATION_CPU_MAX = Duration.ofMillis(20);

  /** With a deadtime up to this, a delay on a busy host is the greater risk. */
  private static final Duration SHORT_DEADTIME = Duration.ofSeconds(1);

  /** The priority returns this long after the last iteration that needed more. */
  private static final Duration SUSPENSION = Duration.ofSeconds(2);

  private final LongSupplier threadCpuNanos;
  private final Runnable suspend;
  private final Runnable resume;
  private long lastCpuNanos;
  private Moment resumeAt = Moment.NEVER;

  /** On the loop's thread, which has realtime priority. */
  EventLoopPriority(LongSupplier threadCpuNanos, Runnable suspend, Runnable resume) {
    this.threadCpuNanos = threadCpuNanos;
    this.suspend = suspend;
    this.resume = resume;
    this.lastCpuNanos = threadCpuNanos.getAsLong();
  }

  /** On the loop's thread, in each iteration. */
  void update(Moment now, Duration deadtime) {
    if (deadtime.compareTo(SHORT_DEADTIME) > 0 && wasIterationLong()) {
      if (resumeAt.equals(Moment.NEVER)) {
        suspend.run();
      }
      resumeAt = now.plus(SUSPENSION);
    } else if (now.hasReached(resumeAt)) {
      resumeAt = Moment.NEVER;
      resume.run();
    }
  }

  private boolean wasIterationLong() {
    long before = lastCpuNanos;
    lastCpuNanos = threadCpuNanos.getAsLong();
    return lastCpuNanos - before > ITERATION_CPU_MAX.toNanos();
  }
}
