package heartbeat4j.link;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * The current destinations of a link's packets; a change requires new sockets.
 *
 * @param interfaceIndex changes when an interface is removed and made again
 * @param ways may be empty, when the only peer is this machine itself
 */
record LinkDestinations(int interfaceIndex, List<Way> ways) {
    /**
     * To one target.
     *
     * @param from the address of this machine to speak from; where absent the kernel chooses
     */
    record Way(Optional<InetAddress> from, InetSocketAddress to) {}
}
