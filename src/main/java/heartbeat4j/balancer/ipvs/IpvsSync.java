package heartbeat4j.balancer.ipvs;

import heartbeat4j.balancer.ipvs.IpvsKernel.Address;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.SyncSettings;
import heartbeat4j.balancer.model.VirtualService;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans the kernel's connection synchronisation. Every node runs both the master and the backup
 * daemon: a takeover then changes nothing, and files can be active on different nodes. The kernel
 * has one pair of daemons, so all files share one interface and one sync ID.
 *
 * @param channel absent if synchronisation is off or impossible
 * @param ipv6 the interface has no IPv4 address
 */
record IpvsSync(Optional<Channel> channel, boolean ipv6, List<String> warnings) {
  static final IpvsSync NONE = new IpvsSync(Optional.empty(), false, List.of());

  private static final List<String> ROLES = List.of("backup", "master");

  /** The counterpart of the kernel's default group, 224.0.0.81. Neither is routed. */
  private static final String IPV6_GROUP = "ff02::81";

  IpvsSync {
    warnings = List.copyOf(warnings);
  }

  /** Where a synchronisation daemon sends or receives. */
  record Channel(String device, int id) {
    @Override
    public String toString() {
      return device + " with sync ID " + id;
    }
  }

  static IpvsSync plan(Collection<DirectorFile> files, List<Address> addresses) {
    List<VirtualService> services = files.stream().flatMap(f -> f.services().stream()).toList();
    List<String> devices =
        files.stream().flatMap(f -> f.sync().device().stream()).distinct().toList();
    List<Integer> ids =
        files.stream().flatMap(f -> f.sync().id().stream().boxed()).distinct().toList();
    List<String> warnings = new ArrayList<>();
    conflictWarning("ipvs_sync", devices).ifPresent(warnings::add);
    conflictWarning("ipvs_syncid", ids).ifPresent(warnings::add);
    Optional<String> chosen = devices.stream().findFirst();
    if (services.isEmpty() || chosen.equals(Optional.of(SyncSettings.OFF))) {
      return new IpvsSync(Optional.empty(), false, warnings);
    }
    Optional<String> device = chosen.or(() -> defaultDevice(services, addresses));
    List<Address> deviceAddresses =
        addresses.stream().filter(it -> device.equals(Optional.of(it.device()))).toList();
    if (deviceAddresses.isEmpty()) {
      warnings.add(noInterfaceWarning(device));
      return new IpvsSync(Optional.empty(), false, warnings);
    }
    int id = ids.isEmpty() ? defaultId(services) : ids.getFirst();
    return new IpvsSync(
        device.map(name -> new Channel(name, id)),
        deviceAddresses.stream().noneMatch(it -> it.address() instanceof Inet4Address),
        warnings);
  }

  private static String noInterfaceWarning(Optional<String> device) {
    String cause =
        device
            .map(name -> "there is no interface " + name + " with an address")
            .orElse("no interface is on the network of a real server or virtual IP");
    return "IPVS connections are not synchronised: "
        + cause
        + "; set ipvs_sync to an interface that reaches the other node, or to no";
  }

  private static Optional<String> conflictWarning(String directive, List<?> values) {
    return values.size() < 2
        ? Optional.empty()
        : Optional.of(
            "the files set %s to different values %s and %s is used; make them equal"
                .formatted(directive, values, values.getFirst()));
  }

  /**
   * The protocol is unauthenticated, so the default is the real servers' network, where a host
   * could already divert the traffic with ARP. Without one it is the virtual IPs' network.
   */
  private static Optional<String> defaultDevice(
      List<VirtualService> services, List<Address> addresses) {
    Stream<InetAddress> servers =
        services.stream().flatMap(s -> s.servers().stream()).map(s -> s.endpoint().address());
    Stream<InetAddress> virtual =
        services.stream()
            .map(VirtualService::virtual)
            .filter(ServiceAddress.Address.class::isInstance)
            .map(it -> ((ServiceAddress.Address) it).endpoint().address());
    // A host address says nothing about the link: it may be a virtual IP on tunl0.
    List<Address> networks =
        addresses.stream()
            .filter(it -> it.prefixLength() < it.address().getAddress().length * Byte.SIZE)
            .toList();
    return Stream.concat(servers, virtual)
        .flatMap(host -> networks.stream().filter(network -> network.isOnLink(host)))
        .map(Address::device)
        .findFirst();
  }

  /** Equal on all nodes, and likely to differ from that of another cluster on the network. */
  private static int defaultId(List<VirtualService> services) {
    String first =
        switch (services.getFirst().virtual()) {
          case ServiceAddress.Address address ->
              Endpoint.formatAddress(address.endpoint().address());
          case ServiceAddress.Mark mark -> IpvsService.key(mark);
        };
    return 1 + Math.floorMod(first.hashCode(), SyncSettings.ID_MAX);
  }

  /**
   * The commands that start and stop daemons. Those of another program are left running.
   *
   * @param running by role
   * @param owned the channels of daemons that were started here
   * @param rebind the interface was recreated, and the kernel binds daemons to its index
   */
  List<String> daemonStartStopCommands(
      Map<String, Channel> running, Collection<String> owned, boolean rebind) {
    boolean foreign = channelOfOtherProgram(running, owned).isPresent();
    List<String> commands = new ArrayList<>();
    for (String role : ROLES) {
      Optional<Channel> current = Optional.ofNullable(running.get(role));
      if (current.equals(channel) && !rebind) {
        continue;
      }
      if (current.filter(it -> owned.contains(it.toString())).isPresent()) {
        commands.add("--stop-daemon " + role);
      }
      channel.filter(_ -> !foreign).ifPresent(it -> commands.add(startCommand(role, it)));
    }
    return commands;
  }

  private String startCommand(String role, Channel syncChannel) {
    return "--start-daemon %s --mcast-interface %s --syncid %d%s"
        .formatted(
            role,
            syncChannel.device(),
            syncChannel.id(),
            ipv6 ? " --mcast-group " + IPV6_GROUP : "");
  }

  /** The channel of a daemon that another program has started. */
  static Optional<Channel> channelOfOtherProgram(
      Map<String, Channel> running, Collection<String> owned) {
    return running.values().stream().filter(it -> !owned.contains(it.toString())).findFirst();
  }
}
