package heartbeat4j.control;

/** Whom a command asks: a daemon behind its socket, or the one that it runs in. */
@FunctionalInterface
public interface DaemonEndpoint {
    ControlResult ask(ControlRequest request);
}
