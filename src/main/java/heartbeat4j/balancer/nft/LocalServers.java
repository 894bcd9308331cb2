package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.VirtualService;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The direct routing servers that are this node itself.
 *
 * @param addresses of those servers
 * @param bypassed services that another node balances to this one. Their packets still carry the
 *     virtual IP, and would loop if they were balanced again here.
 */
record LocalServers(Set<InetAddress> addresses, Set<ServiceAddress> bypassed) {
  static final LocalServers NONE = new LocalServers(Set.of(), Set.of());

  /** Finds them among the addresses of this host. */
  static LocalServers of(
      DirectorFile file, Set<InetAddress> host, Predicate<ServiceAddress> active) {
    Set<InetAddress> addresses = new HashSet<>();
    Set<ServiceAddress> bypassed = new HashSet<>();
    for (VirtualService service : file.services()) {
      for (Endpoint server : gateServers(service).toList()) {
        if (host.contains(server.address()) && !server.address().isLoopbackAddress()) {
          addresses.add(server.address());
          if (!active.test(service.virtual())) {
            bypassed.add(service.virtual());
          }
        }
      }
    }
    return new LocalServers(addresses, bypassed);
  }

  /** The real servers and the fallback that a service reaches by direct routing. */
  static Stream<Endpoint> gateServers(VirtualService service) {
    return Stream.concat(
        service.servers().stream()
            .filter(server -> server.forward() == ForwardingMethod.GATE)
            .map(RealServer::endpoint),
        service.fallback().filter(NftService::isGateFallback).stream()
            .map(VirtualService.Fallback::endpoint));
  }

  static Set<InetAddress> readHostAddresses() throws SocketException {
    return NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .collect(Collectors.toSet());
  }

  boolean contains(Endpoint server) {
    return server.address().isLoopbackAddress() || addresses.contains(server.address());
  }
}
