package heartbeat4j.sim;

import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * The simulated clock and its queue of tasks, which run in order of time and then of submission.
 * Ties never depend on hashing.
 */
final class SimulatedScheduler {
    private record Entry(long at, long order, Runnable what) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            int byTime = Long.compare(at, other.at);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    private final PriorityQueue<Entry> entries = new PriorityQueue<>();
    private long planned;
    private long now;

    long now() {
        return now;
    }

    void at(long time, Runnable what) {
        entries.add(new Entry(Math.max(time, now), planned++, what));
    }

    /**
     * Repeats a task while {@code goesOn} holds, at random intervals of {@code mean} ns on average.
     */
    void nowAndThen(Random random, long mean, BooleanSupplier goesOn, Runnable what) {
        in(
                (long) (mean * 2 * random.nextDouble()),
                () -> {
                    if (goesOn.getAsBoolean()) {
                        what.run();
                        nowAndThen(random, mean, goesOn, what);
                    }
                });
    }

    void in(long delay, Runnable what) {
        at(now + delay, what);
    }

    /** Runs everything up to and including {@code end}. */
    void runUntil(long end) {
        while (!entries.isEmpty() && entries.peek().at() <= end) {
            if (Thread.currentThread().isInterrupted()) {
                throw new CancellationException("the test has timed out");
            }
            Entry next = entries.poll();
            now = next.at();
            next.what().run();
        }
        now = Math.max(now, end);
    }
}
