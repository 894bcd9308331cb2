package heartbeat4j.linux.link;

import heartbeat4j.linux.link.LinkFailure.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Determines a link's current source and destination addresses from this host's interfaces, which
 * may appear, disappear or change addresses while the daemon runs.
 */
final class Routing {
  /**
   * The result of one inspection.
   *
   * @param partialFailure why the link works only in part
   * @param awaitsPeerName ha.cf gives it no destination yet; a stored address may be outdated
   */
  record View(
      Device device,
      LinkDestinations route,
      Optional<LinkFailure> partialFailure,
      boolean awaitsPeerName) {}

  private record Peer(Medium.Ucast medium, HostLookup lookup) {}

  private final Medium medium;
  private final Devices devices;
  private final SourceAddressSelector sources;
  private final List<Peer> peers;
  private final List<InetAddress> storedPeers;

  /** For ucast all peers of one interface and port; for the others the one medium. */
  Routing(List<? extends Medium> media, List<InetAddress> storedPeers, Devices devices) {
    this.storedPeers = storedPeers;
    medium = media.getFirst();
    this.devices = devices;
    sources = new SourceAddressSelector(devices, medium.family());
    peers = new ArrayList<>();
    for (Medium each : media) {
      if (each instanceof Medium.Ucast ucast) {
        peers.add(new Peer(ucast, new HostLookup(ucast.host(), ucast.family())));
      }
    }
  }

  /**
   * Resolves all peer names again; {@link #resolveCurrentRoute} returns the results once they are
   * available.
   */
  void resolvePeerNames() {
    peers.forEach(peer -> peer.lookup().refresh());
  }

  /** Whether a peer is given by a name, whose address may change without notice. */
  boolean hasHostNames() {
    return peers.stream().anyMatch(peer -> !peer.lookup().isLiteral());
  }

  private boolean hasUnresolvedName() {
    return peers.stream()
        .anyMatch(it -> !(it.lookup().latestAnswer() instanceof HostLookup.Answer.Found));
  }

  View resolveCurrentRoute() throws IOException {
    Device device = requireDeviceWithAddress();
    View view =
        switch (medium) {
          case Medium.Bcast bcast ->
              routeToDestination(device, broadcastDestination(device, bcast.port()));
          case Medium.Mcast mcast -> {
            var group = new InetSocketAddress(mcast.group(), mcast.port());
            yield routeToDestination(device, destinationWithSource(device, group, Set.of()));
          }
          case Medium.Ucast _ -> routeToUnicastPeers(device);
        };
    return device.carrier()
        ? view
        : new View(
            device,
            view.route(),
            Optional.of(LinkFailures.interfaceDown(medium.interfaceName())),
            view.awaitsPeerName());
  }

  private Device requireDeviceWithAddress() throws IOException {
    Device device =
        devices
            .findByName(medium.interfaceName())
            .orElseThrow(() -> new LinkException(LinkFailures.noInterface(medium.interfaceName())));
    int bytes = medium.family() == StandardProtocolFamily.INET6 ? 16 : 4;
    List<Device.Address> ofFamily =
        device.addresses().stream().filter(a -> a.address().getAddress().length == bytes).toList();
    if (ofFamily.isEmpty()) {
      throw new LinkException(LinkFailures.noAddress(medium, device.name()));
    }
    return new Device(device.index(), device.name(), device.carrier(), ofFamily);
  }

  private LinkDestinations.Destination destinationWithSource(
      Device device, InetSocketAddress target, Set<InetAddress> configuredAddresses) {
    return new LinkDestinations.Destination(
        sources.select(target, device, configuredAddresses), target);
  }

  private LinkDestinations.Destination broadcastDestination(Device device, int port)
      throws IOException {
    return sources.nonVirtualAddressesOrAll(device).stream()
        .filter(own -> own.broadcast().isPresent())
        .findFirst()
        .map(own ->
            new LinkDestinations.Destination(
                Optional.of(own.address()), new InetSocketAddress(own.broadcast().get(), port)))
        .orElseThrow(() -> noBroadcastException(device));
  }

  private static LinkException noBroadcastException(Device device) {
    String name = device.name();
    return new LinkException(
        Kind.NO_BROADCAST_ADDRESS,
        "interface " + name + " has no broadcast address",
        "add the address again with one (ip addr add ADDRESS/BITS brd + dev "
            + name
            + "), or use ucast or mcast in ha.cf");
  }

  private static View routeToDestination(Device device, LinkDestinations.Destination destination) {
    LinkDestinations route = new LinkDestinations(device.index(), List.of(destination));
    return new View(device, route, Optional.empty(), /* awaitsPeerName= */ false);
  }

  private View routeToUnicastPeers(Device device) throws SocketException {
    Set<InetAddress> own = new LinkedHashSet<>();
    List<InetSocketAddress> targets = new ArrayList<>();
    Optional<LinkFailure> partialFailure = Optional.empty();
    // Before the answers are read, because a lookup may end in between.
    boolean unresolved = hasUnresolvedName();
    for (Peer peer : peers) {
      switch (peer.lookup().latestAnswer()) {
        case HostLookup.Answer.Found(InetAddress address) -> {
          if (isLocalAddress(address, device)) {
            own.add(address);
          } else {
            targets.add(new InetSocketAddress(address, peer.medium().port()));
          }
        }
        case HostLookup.Answer.Pending() -> {}
        case HostLookup.Answer.Unknown(String reason) ->
            partialFailure = Optional.of(unknownHostFailure(peer.medium(), reason));
      }
    }
    boolean awaitsPeerName = unresolved && targets.isEmpty();
    if (unresolved) {
      storedPeersOf(device).stream()
          .map(it -> new InetSocketAddress(it, medium.port()))
          .filter(it -> !targets.contains(it))
          .forEach(targets::add);
    }
    List<LinkDestinations.Destination> destinations =
        targets.stream().map(to -> destinationWithSource(device, to, own)).toList();
    return new View(
        device, new LinkDestinations(device.index(), destinations), partialFailure, awaitsPeerName);
  }

  /** The addresses are stored without their link. If none is in its subnets, it may be routed. */
  private List<InetAddress> storedPeersOf(Device device) {
    int bytes = device.addresses().getFirst().address().getAddress().length;
    List<InetAddress> all =
        storedPeers.stream().filter(it -> it.getAddress().length == bytes).toList();
    List<InetAddress> neighbours =
        all.stream()
            .filter(it -> device.addresses().stream().anyMatch(own -> own.subnetContains(it)))
            .toList();
    return neighbours.isEmpty() ? all : neighbours;
  }

  // All nodes share one ha.cf that names every node, so this node's address is among the peers.
  // Debian's /etc/hosts maps the host name to 127.0.1.1, which no interface lists.
  private static boolean isLocalAddress(InetAddress address, Device device) throws SocketException {
    return NetworkInterface.getByInetAddress(address) != null
        || (address.isLoopbackAddress()
            && device.addresses().stream().noneMatch(a -> a.address().isLoopbackAddress()));
  }

  private static LinkFailure unknownHostFailure(Medium.Ucast medium, String reason) {
    return LinkFailures.unknownHost(medium.toString(), reason);
  }

  /** This host's end of the link, according to that inspection. */
  LinkEndpoint endpointOf(View view) {
    List<Device.Address> addresses =
        new ArrayList<>(sources.nonVirtualAddressesOrAll(view.device()));
    if (medium instanceof Medium.Mcast mcast && mcast.ttl() > 1) {
      // Routers forward it, so the group connects members of different subnets.
      int bits = mcast.group().getAddress().length * Byte.SIZE;
      addresses.addFirst(new Device.Address(mcast.group(), bits, Optional.empty()));
    }
    List<InetAddress> targets =
        medium instanceof Medium.Ucast
            ? view.route().destinations().stream().map(it -> it.to().getAddress()).toList()
            : List.of();
    return new LinkEndpoint(medium.interfaceName(), addresses, targets);
  }
}
