package heartbeat4j.linux.address;

import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.netlink.Route;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A snapshot of this host's interfaces, addresses and routes. */
public record NetworkSnapshot(
    List<InterfaceState> interfaces, List<InterfaceAddress> addresses, List<Route> routes) {

  /** Reads interfaces and addresses. Routes are omitted, because a full table is slow to read. */
  public static NetworkSnapshot read(Netlink netlink) throws IOException {
    return new NetworkSnapshot(
        netlink.listInterfaces().orThrow(), netlink.listAddresses().orThrow(), List.of());
  }

  /** Adds the routes that select the interfaces of these virtual IPs. */
  public NetworkSnapshot withRoutes(Netlink netlink, Collection<AddressResource> resources)
      throws IOException {
    return new NetworkSnapshot(
        interfaces, addresses, RouteLookup.find(netlink, interfaces, resources));
  }

  /** Adds the routes to an address, and one route for each gateway. */
  public NetworkSnapshot withGateways(Netlink netlink, InetAddress address) throws IOException {
    return new NetworkSnapshot(
        interfaces, addresses, netlink.listRoutesTo(List.of(address)).orThrow());
  }

  /** Returns the entries for a resource's address. */
  public List<InterfaceAddress> findAssignedEntries(AddressResource resource) {
    return resource.findAssignedEntries(interfaces, addresses);
  }

  public Optional<InterfaceState> interfaceOf(InterfaceAddress entry) {
    return interfaces.stream().filter(i -> i.index() == entry.index()).findFirst();
  }

  /**
   * Returns whether the address is also on loopback, as on a load balancer's real server. The other
   * nodes are then configured alike, and deliver packets for it locally.
   */
  public boolean isOnLoopback(InterfaceAddress entry) {
    return addresses.stream()
        .filter(a -> a.address().equals(entry.address()))
        .anyMatch(a -> interfaceOf(a).filter(InterfaceState::loopback).isPresent());
  }

  /**
   * Returns the neighbours whose caches can be verified on the address's interface: the gateways,
   * and those of the known hosts that are on-link.
   */
  public List<InetAddress> onLinkNeighbours(InterfaceAddress entry, Collection<InetAddress> known) {
    Set<InetAddress> all = new LinkedHashSet<>();
    routes.stream()
        .filter(route -> route.index() == entry.index())
        // The default gateway first.
        .sorted(Comparator.comparingInt(Route::prefix))
        .flatMap(route -> route.gateway().stream())
        .forEach(all::add);
    all.addAll(known);
    List<InetAddress> neighbours = new ArrayList<>(all);
    neighbours.removeIf(
        n -> n.getClass() != entry.address().getClass() || !isOnLink(entry, n) || isLocal(n));
    return neighbours;
  }

  /**
   * Returns whether the neighbour must deliver packets for the address on this link. A host whose
   * subnet does not contain the address may send them to a router, or have no route to it.
   */
  public boolean deliversDirectly(InetAddress neighbour, InterfaceAddress entry) {
    return routes.stream().anyMatch(route -> route.gateway().equals(Optional.of(neighbour)))
        || addresses.stream()
            .filter(own -> own.index() == entry.index())
            .anyMatch(
                own -> subnetContains(own, neighbour) && subnetContains(own, entry.address()));
  }

  boolean isLocal(InetAddress address) {
    return addresses.stream().anyMatch(a -> a.address().equals(address));
  }

  private boolean isOnLink(InterfaceAddress entry, InetAddress neighbour) {
    return addresses.stream()
        .anyMatch(a -> a.index() == entry.index() && subnetContains(a, neighbour));
  }

  private static boolean subnetContains(InterfaceAddress own, InetAddress neighbour) {
    return new Route(own.address(), own.prefix(), own.index()).covers(neighbour);
  }

  /** Returns another address of the interface from which the neighbour can be probed. */
  public Optional<InetAddress> otherSourceAddress(InterfaceAddress entry, InetAddress neighbour) {
    return addresses.stream()
        .filter(a -> a.index() == entry.index() && a.isUsable())
        .filter(a -> !a.address().equals(entry.address()) && subnetContains(a, neighbour))
        .map(InterfaceAddress::address)
        .findFirst();
  }
}
