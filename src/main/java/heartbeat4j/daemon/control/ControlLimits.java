package heartbeat4j.daemon.control;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Durations;
import java.time.Duration;

/**
 * The bounds of the control socket.
 *
 * @param clientsMax when reached, a new client evicts another: see {@link ConnectionSlot}
 * @param lineBytesMax a longer line is answered with an error and the client disconnected
 * @param firstRequestTimeout a client that has sent no request by then is disconnected
 * @param idleTimeout a client that neither sends nor reads for this long is disconnected
 * @param responseTimeout how long the event loop may take before the client gets an error. It
 *     exceeds the clients' own 5 s, so that they can distinguish a hung daemon from a refusal
 */
public record ControlLimits(
    int clientsMax,
    int lineBytesMax,
    Duration firstRequestTimeout,
    Duration idleTimeout,
    Duration responseTimeout) {
  public static final ControlLimits DEFAULT =
      new ControlLimits(
          64,
          1024,
          Duration.ofSeconds(10),
          Duration.ofMinutes(1),
          Durations.multiply(ControlClient.TIMEOUT, 2));

  public ControlLimits {
    check(clientsMax > 0, "%d clients", clientsMax);
    check(lineBytesMax > 0, "lines of %d bytes", lineBytesMax);
    check(
        firstRequestTimeout.isPositive()
            && idleTimeout.isPositive()
            && responseTimeout.isPositive(),
        "first request %s, idle %s, answer %s",
        firstRequestTimeout,
        idleTimeout,
        responseTimeout);
  }

  /** Exceeds the timeout of any request by as much as that of an ordinary one. */
  Duration responseTimeout(ControlRequest request) {
    return responseTimeout.plus(request.timeout()).minus(ControlClient.TIMEOUT);
  }

  /** The idle timeout of a client that has sent no request yet. */
  Duration initialIdleTimeout() {
    return firstRequestTimeout.compareTo(idleTimeout) < 0 ? firstRequestTimeout : idleTimeout;
  }
}
