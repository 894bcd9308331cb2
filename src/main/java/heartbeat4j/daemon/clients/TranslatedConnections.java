package heartbeat4j.daemon.clients;

import heartbeat4j.linux.GuestBridges;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.netlink.Route;
import heartbeat4j.linux.netlink.TcpConnection;
import heartbeat4j.linux.netlink.TrackedConnections;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the connections that DNAT passes to another port or to a container of this host. Those that
 * it passes to other hosts are left out: they can survive a failover, and a prompt would end them.
 */
final class TranslatedConnections {
  private TranslatedConnections() {}

  static void forEachEndingHere(Set<InetAddress> addresses, Consumer<TcpConnection> consumer)
      throws IOException {
    List<Route> networks = new ArrayList<>();
    TrackedConnections.forEachTranslatedTcp((connection, target) -> {
      if (addresses.contains(connection.local().getAddress())) {
        if (networks.isEmpty()) {
          networks.addAll(readLocalNetworks());
        }
        if (networks.stream().anyMatch(network -> network.covers(target))) {
          consumer.accept(connection);
        }
      }
    });
  }

  /** This host's own addresses, and the networks of its containers and virtual machines. */
  private static List<Route> readLocalNetworks() throws IOException {
    try (Netlink netlink = Netlink.open()) {
      List<Integer> guestBridges =
          netlink.listInterfaces().orThrow().stream()
              .filter(it -> GuestBridges.isOne(it.name()))
              .map(InterfaceState::index)
              .toList();
      List<Route> networks = new ArrayList<>();
      for (InterfaceAddress own : netlink.listAddresses().orThrow()) {
        int hostPrefix = own.address().getAddress().length * Byte.SIZE;
        int prefix = guestBridges.contains(own.index()) ? own.prefix() : hostPrefix;
        networks.add(new Route(own.address(), prefix, own.index()));
      }
      return networks;
    }
  }
}
