package heartbeat4j.director.model;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The email alert settings of a virtual service.
 *
 * @param to nobody when empty
 * @param repeatSeconds so often while a server is out; 0 means once
 * @param when in which states of the director
 * @param smtp the mail server; absent: the one on this host
 */
public record AlertSettings(
        List<String> to, int repeatSeconds, List<State> when, String from, Optional<String> smtp) {
    public static final Path SENDMAIL = Path.of("/usr/sbin/sendmail");

    public AlertSettings {
        to = List.copyOf(to);
        when = List.copyOf(when);
    }

    public boolean wantedIn(State state) {
        return !to.isEmpty() && when.contains(state);
    }

    /** Of the director. */
    public enum State {
        /** Not all servers have been looked at. */
        STARTING,
        RUNNING,
        STOPPING,
        /** The file has been read anew. */
        RELOADING
    }
}
