package heartbeat4j.linux.address;

import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.netlink.Route;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Finds the routes from which {@link InterfaceSelector} chooses. It asks the kernel for single
 * routes, because a list of all is slow to read, and may be incomplete while IPv6 routes change.
 */
final class RouteLookup {
  private RouteLookup() {}

  /** Returns the routes to these virtual IPs; among equal ones, the kernel's choice is first. */
  static List<Route> find(
      Netlink netlink, List<InterfaceState> interfaces, Collection<AddressResource> resources)
      throws IOException {
    Set<Route> routes = new LinkedHashSet<>();
    List<InetAddress> undecided = new ArrayList<>();
    Comparator<AddressResource> unrestrictedFirst =
        Comparator.comparing(resource -> resource.interfaceName().isPresent());
    for (AddressResource resource : resources.stream().sorted(unrestrictedFirst).toList()) {
      Optional<Route> route =
          netlink.findRoute(resource.address(), resource.namedInterfaceIndex(interfaces));
      route.ifPresent(routes::add);
      if (route.filter(it -> isSubnetOfNetworkInterface(it, interfaces)).isEmpty()) {
        undecided.add(resource.address());
      }
    }
    if (!undecided.isEmpty()) {
      // The subnet may be hidden by a local address, a routing rule or a more specific route.
      List<Route> listed = new ArrayList<>(netlink.listRoutesTo(undecided).orThrow());
      listed.addAll(findOwnIpv6Subnets(netlink, undecided));
      listed.addAll(routes);
      return List.copyOf(listed);
    }
    return List.copyOf(routes);
  }

  private static boolean isSubnetOfNetworkInterface(Route route, List<InterfaceState> interfaces) {
    return route.direct()
        && route.prefix() > 0
        && interfaces.stream().anyMatch(it -> it.index() == route.index() && !it.loopback());
  }

  /** Asks for the route of each of this host's subnets that contains one of the addresses. */
  private static List<Route> findOwnIpv6Subnets(Netlink netlink, List<InetAddress> addresses)
      throws IOException {
    if (addresses.stream().noneMatch(Inet6Address.class::isInstance)) {
      return List.of();
    }
    return netlink.listAddresses().orThrow().stream()
        .filter(own -> !own.isIpv4())
        .map(RouteLookup::subnetOf)
        .distinct()
        .filter(subnet -> addresses.stream().anyMatch(subnet::covers))
        .map(subnet -> netlink.findRoute(subnet.destination(), OptionalInt.of(subnet.index())))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Names the subnet by its last address, which is hardly ever a local one. */
  private static Route subnetOf(InterfaceAddress own) {
    return new Route(own.subnetBoundary(/* last= */ true), own.prefix(), own.index());
  }
}
