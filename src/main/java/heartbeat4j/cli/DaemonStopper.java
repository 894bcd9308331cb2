package heartbeat4j.cli;

import heartbeat4j.cli.common.ExitCode;
import heartbeat4j.cli.common.HaLog;
import heartbeat4j.daemon.Daemon;

import java.time.Duration;

/** Stops a daemon or an observer and waits for its process to exit. */
final class DaemonStopper {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private DaemonStopper() {}

    /** Waits without a timeout, like Heartbeat, because stop scripts can take any time. */
    static ExitCode stop(long pid, HaLog log) {
        ProcessHandle process = ProcessHandle.of(pid).orElse(null);
        if (process != null && !process.destroy() && process.isAlive()) {
            log.error("Could not signal pid " + pid + "; run it as root (sudo)");
            return ExitCode.FAILURE;
        }
        return await(pid);
    }

    /** Blocks until the process has exited. */
    static ExitCode await(long pid) {
        while (Daemon.isAlive(pid, Heartbeat.class.getName())) {
            try {
                Thread.sleep(POLL_INTERVAL);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return ExitCode.FAILURE;
            }
        }
        return ExitCode.OK;
    }
}
