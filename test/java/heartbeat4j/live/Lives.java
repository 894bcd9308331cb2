package heartbeat4j.live;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Retries a scenario on a new cluster, a few times, after a known defect of Heartbeat 3.0.6 (C).
 * When two of its scripts write to its FIFO at the same time, their messages are corrupted, and a
 * group may stay down or the node in transition forever. A {@link Safety} violation is never
 * retried.
 */
final class Lives {
    private static final int LIVES_MAX = 4;

    private Lives() {}

    interface Life extends AutoCloseable {
        @Override
        void close();
    }

    /** An expected state was not reached after C lost a message of its own scripts. */
    static final class LostByC extends AssertionError {
        private static final long serialVersionUID = 1L;

        LostByC(String fact, String diagnostics) {
            super("C lost a message of its own scripts; never came: " + fact + "\n" + diagnostics);
        }
    }

    static <L extends Life> void play(Supplier<L> birth, Consumer<L> life) {
        for (int lives = 1; ; lives++) {
            try (L alive = birth.get()) {
                life.accept(alive);
                return;
            } catch (LostByC lost) {
                if (lives == LIVES_MAX) {
                    throw lost;
                }
                Safety.current().beginAttempt();
            }
        }
    }
}
