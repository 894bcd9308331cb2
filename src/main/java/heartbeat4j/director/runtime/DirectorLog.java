package heartbeat4j.director.runtime;

/** Receives the log lines of the load balancer. */
@FunctionalInterface
public interface DirectorLog {
    /**
     * Writes one line.
     *
     * @param worse somebody should look at it
     */
    void say(boolean worse, String line);
}
