package heartbeat4j.director.runtime;

import java.time.Duration;
import java.util.List;

/** Runs a command that ldirectord.cf names. */
@FunctionalInterface
public interface ProgramRunner {
    /**
     * Returns when it has ended, or was killed at its limit.
     *
     * @param line path and arguments
     * @param further arguments, passed on as they are
     */
    Ended run(String line, List<String> further, Duration limit) throws InterruptedException;

    /**
     * How it ended.
     *
     * @param words for people; may be empty
     */
    record Ended(boolean succeeded, String words) {}
}
