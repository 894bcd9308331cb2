package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.model.VirtualService.Fallback;
import heartbeat4j.balancer.nft.NftTransaction.Element;
import heartbeat4j.balancer.nft.NftTransaction.Family;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * A virtual service as nftables represents it; equal values have the same elements there.
 *
 * @param number used in the names of its chains
 * @param marks by server
 * @param shared servers that other services use too, so that a reply does not identify the service
 * @param local direct routing servers that are this node
 * @param clientProbes the shared servers whose connections are recovered by probing the client
 * @param slotCount the number of slots, where both load balancers must choose the same server
 */
record NftService(
    int number,
    VirtualService service,
    NftScheduler scheduler,
    Map<Endpoint, Integer> marks,
    Set<Endpoint> shared,
    Set<Endpoint> local,
    Map<Endpoint, ClientProbeStep> clientProbes,
    int slotCount) {
  /**
   * This service's position among those that probe the clients of a shared server.
   *
   * @param first the client is probed for this service first
   * @param next the server's mark in the next service; 0 if this is the last
   */
  record ClientProbeStep(boolean first, int next) {}

  String chainName() {
    return "s" + number;
  }

  boolean isIpv6() {
    return service.virtual().v6();
  }

  int serverMark(Endpoint server) {
    return marks.get(server);
  }

  /** Whether it has direct routing servers, which are handled in a separate table. */
  boolean hasGateServers() {
    return LocalServers.gateServers(service).findAny().isPresent();
  }

  static boolean isGateFallback(Fallback fallback) {
    return fallback.forward() == ForwardingMethod.GATE
        && !fallback.endpoint().address().isLoopbackAddress();
  }

  /** Whether it also needs the table of its address family. */
  boolean needsFamilyTable() {
    return hasGateServers() || !clientProbes.isEmpty();
  }

  Family family() {
    return isIpv6() ? Family.IP6 : Family.IP;
  }

  // --- elements of the shared maps -----------------------------------------------------------

  /** These depend only on the configuration, not on server health. */
  Set<Element> sharedMapElements() {
    Set<Element> elements = new LinkedHashSet<>();
    String ipVersion = isIpv6() ? "6" : "4";
    switch (service.virtual()) {
      case ServiceAddress.Address a -> {
        addDispatchElements(
            elements, "services" + ipVersion, "known" + ipVersion, serviceMapKey(a));
        addInetElement(elements, "virtual" + ipVersion, serviceMapKey(a), "");
        if (hasGateServers()) {
          addInetElement(
              elements,
              "gated" + ipVersion,
              serviceMapKey(a),
              "goto " + chainName() + ServiceRules.LOCAL);
        }
      }
      case ServiceAddress.Mark m -> {
        addDispatchElements(
            elements, "marked" + ipVersion, "known_marked" + ipVersion, "" + m.number());
        addInetElement(elements, "marks" + ipVersion, "" + m.number(), "");
      }
    }
    for (RealServer server : service.servers()) {
      if (server.forward() == ForwardingMethod.MASQ) {
        addServerElements(
            elements, ipVersion, server.endpoint(), !shared.contains(server.endpoint()));
      }
    }
    service.fallback().ifPresent(fallback -> addFallbackElements(elements, ipVersion, fallback));
    if (hasGateServers()) {
      addGateElements(elements, ipVersion);
    }
    clientProbes.forEach((server, step) -> addClientProbeElements(elements, server, step));
    return elements;
  }

  private static void addInetElement(Set<Element> elements, String map, String key, String data) {
    elements.add(new Element(Family.INET, map, key, data));
  }

  private void addDispatchElements(
      Set<Element> elements, String newConnectionMap, String knownConnectionMap, String key) {
    addInetElement(elements, newConnectionMap, key, "jump " + chainName());
    if (scheduler.isDeterministic()) {
      addInetElement(elements, knownConnectionMap, key, "jump " + chainName());
    }
  }

  private void addServerElements(
      Set<Element> elements, String ipVersion, Endpoint server, boolean unshared) {
    String mark = NftTable.formatMark(serverMark(server));
    if (server.address().isLoopbackAddress()) {
      boolean same =
          !(service.virtual() instanceof ServiceAddress.Address a)
              || a.endpoint().port() == server.port();
      addInetElement(elements, same ? "accepted" : "here", mark, same ? "" : "" + server.port());
      return;
    }
    if (server.port() == 0) {
      addInetElement(elements, "host" + ipVersion, mark, NftTable.formatAddress(server.address()));
      return;
    }
    addInetElement(elements, "to" + ipVersion, mark, addressAndPort(server));
    if (unshared
        && service.virtual() instanceof ServiceAddress.Address(var protocol, Endpoint virtual)
        && protocol == ServiceAddress.Protocol.TCP) {
      String row = NftTable.formatMark(serverMark(server) & ServerMarks.ROW_MASK);
      addInetElement(elements, "from" + ipVersion, addressAndPort(server), mark);
      addInetElement(elements, "origin" + ipVersion, row, addressAndPort(virtual));
      addInetElement(
          elements, "address" + ipVersion, row, NftTable.formatAddress(virtual.address()));
      addInetElement(elements, "port" + ipVersion, row, "" + virtual.port());
    }
  }

  private void addClientProbeElements(
      Set<Element> elements, Endpoint server, ClientProbeStep step) {
    if (service.virtual() instanceof ServiceAddress.Address(_, Endpoint virtual)) {
      String mark = NftTable.formatMark(serverMark(server));
      String row = NftTable.formatMark(serverMark(server) & ServerMarks.ROW_MASK);
      if (step.first()) {
        elements.add(new Element(family(), "shared", addressAndPort(server), mark));
      }
      if (step.next() != 0) {
        elements.add(new Element(family(), "next", mark, NftTable.formatMark(step.next())));
      }
      String address = NftTable.formatAddress(virtual.address());
      elements.add(new Element(family(), "address", row, address));
      elements.add(new Element(family(), "port", row, "" + virtual.port()));
    }
  }

  private void addFallbackElements(Set<Element> elements, String ipVersion, Fallback fallback) {
    Endpoint endpoint = fallback.endpoint();
    if (!isGateFallback(fallback)
        && service.servers().stream().noneMatch(s -> s.endpoint().equals(endpoint))) {
      addServerElements(elements, ipVersion, endpoint, false);
    }
  }

  private void addGateElements(Set<Element> elements, String ipVersion) {
    LocalServers.gateServers(service)
        .forEach(server -> addGateServerElements(elements, ipVersion, server));
    String verdict = "goto " + chainName();
    elements.add(
        switch (service.virtual()) {
          case ServiceAddress.Address a ->
              new Element(family(), "services", serviceMapKey(a), verdict);
          case ServiceAddress.Mark m -> new Element(family(), "marked", "" + m.number(), verdict);
        });
  }

  private void addGateServerElements(Set<Element> elements, String ipVersion, Endpoint server) {
    String mark = NftTable.formatMark(serverMark(server));
    if (local.contains(server)) {
      elements.add(new Element(family(), "local", mark, ""));
      addInetElement(elements, "accepted", mark, "");
    } else {
      elements.add(new Element(family(), "gates", mark, NftTable.formatAddress(server.address())));
      // For clients on this node.
      addServerElements(elements, ipVersion, server, false);
    }
  }

  private static String serviceMapKey(ServiceAddress.Address address) {
    Endpoint endpoint = address.endpoint();
    return NftTable.formatAddress(endpoint.address())
        + " . "
        + address.protocol().word()
        + " . "
        + endpoint.port();
  }

  private static String addressAndPort(Endpoint endpoint) {
    return NftTable.formatAddress(endpoint.address()) + " . " + endpoint.port();
  }
}
