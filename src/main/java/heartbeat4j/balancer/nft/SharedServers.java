package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.VirtualService;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The real servers that several virtual services use on the same port. After a takeover, only the
 * client knows which service a packet from such a server belongs to, so the client is probed once
 * for each service.
 */
public final class SharedServers {
  /** The most services per server that are probed; each sends the client a copy of the packet. */
  public static final int SERVICES_MAX = 8;

  private final Map<Endpoint, List<ServiceAddress>> services = new LinkedHashMap<>();

  public SharedServers(DirectorFile file) {
    for (VirtualService service : file.services()) {
      if (!service.virtual().isUdp()) {
        service.servers().stream()
            .filter(server -> server.forward() == ForwardingMethod.MASQ)
            .map(RealServer::endpoint)
            .distinct()
            .forEach(server ->
                services.computeIfAbsent(server, _ -> new ArrayList<>(1)).add(service.virtual()));
      }
    }
    services.values().removeIf(all -> all.size() == 1);
  }

  boolean contains(Endpoint server) {
    return services.containsKey(server);
  }

  /** The servers whose connections do not survive a takeover. */
  public List<Endpoint> serversLosingConnectionsOnTakeover() {
    return services.keySet().stream().filter(server -> !usesClientProbing(server)).toList();
  }

  private boolean usesClientProbing(Endpoint server) {
    List<ServiceAddress> all = services.getOrDefault(server, List.of());
    return !all.isEmpty()
        && all.size() <= SERVICES_MAX
        && all.stream().allMatch(ServiceAddress.Address.class::isInstance);
  }

  /**
   * A service's position in the probe order.
   *
   * @param first it is probed first
   * @param next the service that is probed next
   */
  record ProbePosition(boolean first, Optional<ServiceAddress> next) {}

  /** Empty if the clients of this server are not probed. */
  Optional<ProbePosition> clientProbePosition(ServiceAddress service, Endpoint server) {
    if (!usesClientProbing(server)) {
      return Optional.empty();
    }
    List<ServiceAddress> all = services.get(server);
    int index = all.indexOf(service);
    return Optional.of(
        new ProbePosition(
            index == 0,
            index + 1 < all.size() ? Optional.of(all.get(index + 1)) : Optional.empty()));
  }
}
