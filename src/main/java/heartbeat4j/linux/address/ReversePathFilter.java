package heartbeat4j.linux.address;

import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Lifetime;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.netlink.Route;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Detects that a strict {@code rp_filter} drops the packets that clients in a virtual IP's subnet
 * send to it. That happens when the replies would leave through another interface, such as the
 * parent of a macvlan, or a second card in the same subnet.
 */
public final class ReversePathFilter {
  private static final Path SETTINGS = Path.of("/proc/sys/net/ipv4/conf");
  private static final int STRICT = 1;

  /** A smaller subnet has no clients. */
  private static final int PREFIX_MAX = 30;

  private ReversePathFilter() {}

  /** Returns cause and fix if the filter would affect the virtual IP, whether it is here or not. */
  public static Optional<String> findObstacle(AddressResource resource) throws IOException {
    // Most hosts have no strict filter, and an address without a name gets the route's interface.
    if (resource.interfaceName().filter(ReversePathFilter::isStrict).isEmpty()) {
      return Optional.empty();
    }
    try (Netlink netlink = Netlink.open()) {
      NetworkSnapshot network =
          NetworkSnapshot.read(netlink).withRoutes(netlink, List.of(resource));
      return resource.selectInterface(network.interfaces(), network.routes())
              instanceof InterfaceSelector.Found(int index, int prefix)
          ? findObstacle(
              netlink,
              network,
              InterfaceAddress.of(index, resource.address(), prefix, Lifetime.FOREVER))
          : Optional.empty();
    }
  }

  /** Returns cause and fix if the filter affects this address. */
  public static Optional<String> findObstacle(
      Netlink netlink, NetworkSnapshot network, InterfaceAddress entry) throws IOException {
    Optional<String> strict =
        network.interfaceOf(entry).map(InterfaceState::name).filter(ReversePathFilter::isStrict);
    if (strict.isEmpty() || !entry.isIpv4() || entry.prefix() > PREFIX_MAX) {
      return Optional.empty();
    }
    Optional<Integer> outgoing = findInterfaceOfReplies(netlink, network, entry);
    return network.interfaces().stream()
        .filter(other -> other.index() != entry.index())
        .filter(other -> outgoing.equals(Optional.of(other.index())))
        .findFirst()
        .map(other -> describe(strict.get(), other.name()));
  }

  /** The kernel applies the greater of the interface's value and that for all interfaces. */
  private static boolean isStrict(String name) {
    return Math.max(readSetting("all"), readSetting(name)) == STRICT;
  }

  private static int readSetting(String name) {
    try {
      return Integer.parseInt(Files.readString(SETTINGS.resolve(name + "/rp_filter")).strip());
    } catch (IOException | IllegalArgumentException _) {
      return 0;
    }
  }

  private static Optional<Integer> findInterfaceOfReplies(
      Netlink netlink, NetworkSnapshot network, InterfaceAddress entry) throws IOException {
    Optional<InetAddress> client =
        Stream.of(firstOrLastHost(entry, false), firstOrLastHost(entry, true))
            .filter(address -> !network.isLocal(address))
            .findFirst();
    if (client.isEmpty()) {
      return Optional.empty();
    }
    if (network.isLocal(entry.address())) {
      return netlink.findOutgoingInterface(client.get(), entry.address());
    }
    // The kernel cannot be asked about a source address that it does not have yet. The address
    // will bring a route of its own, which wins against a less specific one.
    return netlink.hasSourceRoutingRule().orThrow()
        ? Optional.empty()
        : netlink
            .findRoute(client.get(), OptionalInt.empty())
            .filter(route -> route.direct() && route.prefix() >= entry.prefix())
            .map(Route::index);
  }

  private static InetAddress firstOrLastHost(InterfaceAddress entry, boolean last)
      throws IOException {
    byte[] address = entry.subnetBoundary(last).getAddress();
    address[address.length - 1] ^= 1;
    return InetAddress.getByAddress(address);
  }

  private static String describe(String strict, String outgoing) {
    // In the name of a setting, sysctl expects a slash for the dot in the name of a VLAN.
    return ("rp_filter is strict on %s, but the route to its subnet leaves through %s, so clients"
            + " lose packets; set the sysctl net.ipv4.conf.%s.rp_filter=2")
        .formatted(strict, outgoing, strict.replace('.', '/'));
  }
}
