package heartbeat4j.host.process;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Limits how many scripts start at once, so that taking over a hundred virtual IPs leaves CPU time
 * for heartbeats and lease renewal. What is at work for a while mostly waits for something, and
 * lets the next one begin.
 */
final class ScriptThrottle {
    /** So many begin at once for each processor. */
    private static final int FOR_EACH_PROCESSOR = 2;

    private final Semaphore places;
    private final Semaphore beginnings;

    /**
     * Turns for scripts that wait for one another.
     *
     * @param runsMax at the same time, however long they take
     */
    ScriptThrottle(int runsMax) {
        int atOnce = FOR_EACH_PROCESSOR * Runtime.getRuntime().availableProcessors();
        this.places = new Semaphore(runsMax, true);
        this.beginnings = new Semaphore(Math.min(runsMax, atOnce), true);
    }

    /** One script's turn; closed when it has ended. */
    final class Turn implements AutoCloseable {
        private final AtomicBoolean begins = new AtomicBoolean(true);

        /** It goes on, and the next one may begin. */
        void begun() {
            if (begins.compareAndSet(true, false)) {
                beginnings.release();
            }
        }

        @Override
        public void close() {
            begun();
            places.release();
        }
    }

    /**
     * Blocks until it is this script's turn; empty if nobody wants it any more.
     *
     * @param unwanted asked while it waits
     */
    Optional<Turn> await(BooleanSupplier unwanted) throws InterruptedException {
        if (!acquired(places, unwanted)) {
            return Optional.empty();
        }
        boolean begins = false;
        try {
            begins = acquired(beginnings, unwanted);
        } finally {
            if (!begins) {
                places.release();
            }
        }
        return begins ? Optional.of(new Turn()) : Optional.empty();
    }

    private static boolean acquired(Semaphore permits, BooleanSupplier unwanted)
            throws InterruptedException {
        while (!permits.tryAcquire(100, TimeUnit.MILLISECONDS)) {
            if (unwanted.getAsBoolean()) {
                return false;
            }
        }
        return true;
    }
}
