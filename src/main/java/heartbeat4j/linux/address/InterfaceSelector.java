package heartbeat4j.linux.address;

import heartbeat4j.linux.netlink.Route;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Chooses the interface for a virtual IP that names none, by the same rule as the script IPaddr2.
 */
public sealed interface InterfaceSelector {
  /** The selected interface index and prefix length. */
  record Found(int index, int prefix) implements InterfaceSelector {}

  /** No interface has a route to the address; haresources must name one. */
  record Unknown() implements InterfaceSelector {}

  /**
   * Takes the interface and prefix length of the most specific directly connected route, or of the
   * first among equals. Failing that, a route through a gateway, including the default route,
   * determines only the interface, and the address gets a host prefix: with the route's prefix this
   * host would treat a remote network as on-link.
   *
   * @param index the interface specified in haresources
   * @param prefix the prefix length specified in haresources
   */
  static InterfaceSelector find(
      InetAddress address, OptionalInt index, OptionalInt prefix, List<Route> routes) {
    List<Route> matching =
        routes.stream()
            .filter(r -> index.isEmpty() || index.getAsInt() == r.index())
            .filter(r -> r.covers(address))
            .toList();
    Optional<Route> onLink =
        mostSpecific(matching.stream().filter(r -> r.direct() && r.prefix() > 0));
    Optional<Route> bestRoute = onLink.or(() -> mostSpecific(matching.stream()));
    if (index.isEmpty() && bestRoute.isEmpty()) {
      return new Unknown();
    }
    int hostPrefix = address.getAddress().length * Byte.SIZE;
    int defaultPrefix = onLink.map(Route::prefix).orElse(hostPrefix);
    int selectedIndex = bestRoute.map(Route::index).orElseGet(index::getAsInt);
    return new Found(selectedIndex, prefix.orElse(defaultPrefix));
  }

  private static Optional<Route> mostSpecific(Stream<Route> routes) {
    // reduce keeps the first of equal routes.
    return routes.reduce((best, r) -> r.prefix() > best.prefix() ? r : best);
  }
}
