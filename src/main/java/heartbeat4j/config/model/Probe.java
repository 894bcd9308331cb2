package heartbeat4j.config.model;

import static heartbeat4j.core.Invariants.check;

import java.time.Duration;

/** What a local health check tests. */
public sealed interface Probe {
    /**
     * A command of the operator's own; exit code 0 is good. Checks with the very same one, times
     * included, are answered by one run.
     *
     * @param command path and arguments, for {@code sh -c "exec ..."}
     * @param user as whom it runs
     * @param interval from the beginning of one run to that of the next, which waits for the end
     * @param timeout one that takes longer is killed with all its children, and is bad
     */
    record Script(String command, String user, Duration interval, Duration timeout)
            implements Probe {
        public Script {
            check(interval.isPositive(), "interval %s of %s", interval, command);
            check(timeout.isPositive(), "timeout %s of %s", timeout, command);
        }
    }

    /** Good while the network interface is there, is up and has a carrier; told by the kernel. */
    record Interface(String name) implements Probe {}

    /**
     * Good while so many processes of that name run.
     *
     * @param name of the program file, without its folder
     */
    record Program(String name, int quorum, Duration interval) implements Probe {
        public Program {
            check(quorum >= 1, "quorum %d of %s", quorum, name);
            check(interval.isPositive(), "interval %s of %s", interval, name);
        }
    }

    /** Good while the file is missing, is empty or says 0; any other text is bad. */
    record File(String path, Duration interval) implements Probe {
        public File {
            check(interval.isPositive(), "interval %s of %s", interval, path);
        }
    }
}
