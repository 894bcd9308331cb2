package heartbeat4j.sim.world;

import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * The simulated clock and its queue of tasks, which run in order of time and then of submission.
 * Ties never depend on hashing.
 */
public final class SimulatedScheduler {
  private record Entry(long at, long order, Runnable task) implements Comparable<Entry> {
    @Override
    public int compareTo(Entry other) {
      int byTime = Long.compare(at, other.at);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<Entry> entries = new PriorityQueue<>();
  private long submitted;
  private long now;

  public long now() {
    return now;
  }

  void scheduleAt(long time, Runnable task) {
    entries.add(new Entry(Math.max(time, now), submitted++, task));
  }

  /**
   * Repeats a task while {@code condition} holds, at random intervals of {@code mean} ns on
   * average.
   */
  public void repeatRandomly(Random random, long mean, BooleanSupplier condition, Runnable task) {
    schedule(
        (long) (mean * 2 * random.nextDouble()),
        () -> {
          if (condition.getAsBoolean()) {
            task.run();
            repeatRandomly(random, mean, condition, task);
          }
        });
  }

  public void schedule(long delay, Runnable task) {
    scheduleAt(now + delay, task);
  }

  /** Runs in steps until the condition holds; false if it still does not after {@code bound} ns. */
  public boolean await(BooleanSupplier condition, long step, long bound) {
    long end = now + bound;
    while (!condition.getAsBoolean()) {
      if (now >= end) {
        return false;
      }
      runUntil(now + step);
    }
    return true;
  }

  /** Runs everything up to and including {@code end}. */
  public void runUntil(long end) {
    while (!entries.isEmpty() && entries.peek().at() <= end) {
      if (Thread.currentThread().isInterrupted()) {
        throw new CancellationException("the test has timed out");
      }
      Entry next = entries.poll();
      now = next.at();
      next.task().run();
    }
    now = Math.max(now, end);
  }
}
