package heartbeat4j.host.process;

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
    private static final int FOR_EACH_PROCESSOR = 2;

    private final Semaphore running;
    private final Semaphore starting;

    /**
     * Creates a throttle.
     *
     * @param runsMax the maximum of concurrent scripts, however long they run
     */
    ScriptThrottle(int runsMax) {
        int atOnce = FOR_EACH_PROCESSOR * Runtime.getRuntime().availableProcessors();
        this.running = new Semaphore(runsMax, true);
        this.starting = new Semaphore(Math.min(runsMax, atOnce), true);
    }

    /** One script's permission to run; closed when the script has exited. */
    final class Permit implements AutoCloseable {
        private final AtomicBoolean begins = new AtomicBoolean(true);

        /** Ends the script's start phase, so that the next one may start. */
        void begun() {
            if (begins.compareAndSet(true, false)) {
                starting.release();
            }
        }

        @Override
        public void close() {
            begun();
            running.release();
        }
    }

    /**
     * Blocks until the script may start; returns empty if it was cancelled.
     *
     * @param cancelled polled for cancellation while waiting
     */
    Optional<Permit> await(BooleanSupplier cancelled) throws InterruptedException {
        if (!acquired(running, cancelled)) {
            return Optional.empty();
        }
        boolean begins = false;
        try {
            begins = acquired(starting, cancelled);
        } finally {
            if (!begins) {
                running.release();
            }
        }
        return begins ? Optional.of(new Permit()) : Optional.empty();
    }

    private static boolean acquired(Semaphore permits, BooleanSupplier cancelled)
            throws InterruptedException {
        while (!permits.tryAcquire(100, TimeUnit.MILLISECONDS)) {
            if (cancelled.getAsBoolean()) {
                return false;
            }
        }
        return true;
    }
}
