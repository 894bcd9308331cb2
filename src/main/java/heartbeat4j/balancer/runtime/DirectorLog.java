package heartbeat4j.director.runtime;

import heartbeat4j.core.Notice;

/** Receives the log lines of the load balancer. */
@FunctionalInterface
public interface DirectorLog {
    void log(Notice.Level level, String line);

    default void info(String line) {
        log(Notice.Level.INFO, line);
    }

    default void warn(String line) {
        log(Notice.Level.WARN, line);
    }
}
