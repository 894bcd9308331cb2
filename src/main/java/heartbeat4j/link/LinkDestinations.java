package heartbeat4j.link;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * The current destinations of a link's packets; a change requires new sockets.
 *
 * @param interfaceIndex changes when the interface is deleted and recreated
 * @param ways empty if the only configured peer is this host
 */
record LinkDestinations(int interfaceIndex, List<Way> ways) {
    /**
     * The source and destination for one target.
     *
     * @param from the source address; if empty, the kernel chooses
     */
    record Way(Optional<InetAddress> from, InetSocketAddress to) {}
}
