package heartbeat4j.director.model;

import static heartbeat4j.core.Invariants.check;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A virtual service: the address that clients use and the real servers behind it.
 *
 * @param persistentSeconds so long a client stays at its server after its last connection
 * @param clients clients that are alike under this mask count as one
 * @param fallback gets the connections when no server is left
 * @param fallbackCommand is told when no server is left, and when one is back
 * @param passive servers are also judged by the connections of their clients
 * @param quorum so much weight has to be alive, or the service counts as down
 * @param hysteresis so far beyond the quorum it changes between up and down
 */
public record VirtualService(
        ServiceAddress virtual,
        String scheduler,
        Optional<String> schedulerFlags,
        boolean onePacket,
        OptionalInt persistentSeconds,
        Optional<InetAddress> clients,
        List<RealServer> servers,
        Optional<Fallback> fallback,
        Optional<String> fallbackCommand,
        boolean passive,
        int quorum,
        int hysteresis,
        QuorumCommands quorumCommands,
        boolean cleanStop,
        AlertSettings alerts,
        Optional<String> monitorFile) {
    public VirtualService {
        servers = List.copyOf(servers);
        check(quorum > 0 && hysteresis >= 0, "quorum %d, hysteresis %d", quorum, hysteresis);
    }

    /** Whether a real server or the fallback has this forwarding method. */
    public boolean uses(ForwardingMethod forward) {
        return servers.stream().anyMatch(server -> server.forward() == forward)
                || fallback.filter(it -> it.forward() == forward).isPresent();
    }

    /**
     * Commands that are told of the quorum.
     *
     * @param atEnd the daemon's end counts as a loss
     */
    public record QuorumCommands(Optional<String> up, Optional<String> down, boolean atEnd) {}

    /** The server of last resort. */
    public record Fallback(Endpoint endpoint, ForwardingMethod forward) {
        @Override
        public String toString() {
            return endpoint + " " + forward.word();
        }
    }
}
