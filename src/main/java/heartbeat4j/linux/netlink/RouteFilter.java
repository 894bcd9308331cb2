package heartbeat4j.linux.netlink;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Selects the routes to a few addresses, and one route for each gateway. A host may hold a full
 * Internet table, so the other routes are skipped without being decoded.
 */
final class RouteFilter {
  /** More gateways than a host has; further ones are ignored. */
  private static final int ROUTERS_MAX = 1000;

  private final List<byte[]> destinations;
  private final Set<Router> routers = new HashSet<>();

  private record Router(int index, ByteBuffer address) {}

  RouteFilter(Collection<InetAddress> destinations) {
    this.destinations = destinations.stream().map(InetAddress::getAddress).toList();
  }

  Optional<Route> decodeIfRelevant(NetlinkMessage message) {
    if (!RouteMessage.isMainTableUnicast(message)) {
      return Optional.empty();
    }
    RouteMessage.Summary summary = RouteMessage.decodeSummary(message);
    return coversAnyDestination(summary) || addGatewayIfNew(summary)
        ? RouteMessage.decode(message)
        : Optional.empty();
  }

  private boolean coversAnyDestination(RouteMessage.Summary route) {
    for (byte[] address : destinations) {
      if (address.length == route.addressBytes() && covers(route, address)) {
        return true;
      }
    }
    return false;
  }

  private static boolean covers(RouteMessage.Summary route, byte[] address) {
    ByteBuffer destination = route.destination();
    for (int bit = 0; bit < route.prefix(); bit += Byte.SIZE) {
      int mask = 0xff00 >> Math.min(Byte.SIZE, route.prefix() - bit);
      int at = bit / Byte.SIZE;
      if (((destination.get(destination.position() + at) ^ address[at]) & mask & 0xff) != 0) {
        return false;
      }
    }
    return true;
  }

  private boolean addGatewayIfNew(RouteMessage.Summary route) {
    return route.gateway().hasRemaining()
        && routers.size() < ROUTERS_MAX
        && routers.add(new Router(route.index(), route.gateway()));
  }
}
