package heartbeat4j.director.health;

import heartbeat4j.director.model.VirtualService;

/**
 * A change of a virtual service, with its log message and reason.
 *
 * @param worse somebody should look at it
 */
public record ServiceEvent(VirtualService service, Kind kind, boolean worse, String text) {
    /** A service is served again. */
    public boolean risen() {
        return kind == Kind.SERVICE && !worse;
    }

    /** What has changed. */
    public enum Kind {
        SERVER,
        /** No server is left, or one is back. */
        SERVICE
    }
}
