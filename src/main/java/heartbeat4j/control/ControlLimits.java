package heartbeat4j.control;

import static heartbeat4j.core.Invariants.check;

import java.time.Duration;

/**
 * The bounds of the control socket.
 *
 * @param clients when reached, a new client evicts another: see {@link ConnectionSlot}
 * @param lineBytes a longer line is answered with an error and the client disconnected
 * @param firstRequest a client that has sent no request by then is disconnected
 * @param idle a client that neither sends nor reads for this long is disconnected
 * @param answer how long the event loop may take before the client gets an error. It exceeds the
 *     clients' own 5 s, so that they can distinguish a hung daemon from a refusal
 */
public record ControlLimits(
        int clients, int lineBytes, Duration firstRequest, Duration idle, Duration answer) {
    public static final ControlLimits DEFAULT =
            new ControlLimits(
                    64,
                    1024,
                    Duration.ofSeconds(10),
                    Duration.ofMinutes(1),
                    Duration.ofSeconds(10));

    public ControlLimits {
        check(clients > 0, "%d clients", clients);
        check(lineBytes > 0, "lines of %d bytes", lineBytes);
        check(
                firstRequest.isPositive() && idle.isPositive() && answer.isPositive(),
                "first request %s, idle %s, answer %s",
                firstRequest,
                idle,
                answer);
    }

    /** The idle timeout of a client that has sent no request yet. */
    Duration beforeFirstRequest() {
        return firstRequest.compareTo(idle) < 0 ? firstRequest : idle;
    }
}
