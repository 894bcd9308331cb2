package heartbeat4j.linux.link;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * The current destinations of a link's packets; a change requires new sending sockets.
 *
 * @param interfaceIndex changes when the interface is deleted and recreated
 * @param destinations empty if the only configured peer is this host
 */
record LinkDestinations(int interfaceIndex, List<Destination> destinations) {
  /**
   * The source and destination for one target.
   *
   * @param from the source address; if empty, the kernel chooses
   */
  record Destination(Optional<InetAddress> from, InetSocketAddress to) {}
}
