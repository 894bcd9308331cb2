package heartbeat4j.director.runtime;

/** Receives the log lines of the load balancer. */
@FunctionalInterface
public interface DirectorLog {
    /**
     * Writes one line.
     *
     * @param warning whether the line is a warning
     */
    void log(boolean warning, String line);
}
