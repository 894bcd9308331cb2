package heartbeat4j.director.runtime;

import java.time.Duration;
import java.util.List;

/** Runs a command that ldirectord.cf names. */
@FunctionalInterface
public interface ProgramRunner {
    /**
     * Blocks until the command has exited or was killed at its timeout.
     *
     * @param line path and arguments
     * @param further additional arguments, passed unchanged
     */
    Ended run(String line, List<String> further, Duration limit) throws InterruptedException;

    /**
     * The result of a command.
     *
     * @param words a description for operators; may be empty
     */
    record Ended(boolean succeeded, String words) {}
}
