package heartbeat4j.config.haresources;

import heartbeat4j.config.hacf.ConfigDraft;
import heartbeat4j.config.host.NetworkSettings;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostAddress;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.protocol.model.NodeName;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds virtual IPs that are also a node's own address: stopping or taking over their group would
 * take that host off the network.
 *
 * <p>An address on an interface proves nothing, because a daemon that was killed or upgraded leaves
 * its virtual IPs there. An error therefore requires two indications that the address is permanent;
 * a single one is a warning.
 */
final class OwnAddresses {
  private static final String OFF_THE_NETWORK =
      ": moving the group would disconnect that host. Use an unassigned address as the"
          + " virtual IP";

  private final ConfigDraft draft;
  private final Set<InetAddress> floating = new HashSet<>();
  private final Set<InetAddress> onLoopback = new HashSet<>();
  private final List<HostAddress> localAddresses;
  private final Map<InetAddress, HostAddress> localByAddress = new HashMap<>();
  private final Map<String, String> primaryNames = new HashMap<>();
  private final NetworkSettings settings;

  /** The destinations of the unicast lines, by interface. */
  private final Map<String, Set<InetAddress>> unicast = new TreeMap<>();

  /** The addresses of ping nodes and tie-breakers. */
  private final Set<InetAddress> pinged = new HashSet<>();

  private OwnAddresses(ConfigDraft draft, List<FloatingAddress> virtualIps) {
    this.draft = draft;
    draft.tiebreakers.forEach(host -> pinged.add(InetAddress.ofLiteral(host.text())));
    virtualIps.forEach(address -> floating.add(address.address()));
    List<HostAddress> hostAddresses = draft.hostFacts.addresses();
    this.localAddresses = hostAddresses.stream().filter(a -> !a.loopback()).toList();
    localAddresses.forEach(a -> localByAddress.putIfAbsent(a.address(), a));
    hostAddresses.stream().filter(HostAddress::loopback).forEach(a -> onLoopback.add(a.address()));
    this.settings = NetworkSettings.read(draft.hostFacts);
    for (MediumConfig medium : draft.media) {
      switch (medium) {
        case MediumConfig.Ucast m ->
            m.address().ifPresent(it -> addUnicastDestination(m.networkInterface(), it));
        case MediumConfig.Ucast6 m -> addUnicastDestination(m.networkInterface(), m.address());
        case MediumConfig.Ping m -> m.address().ifPresent(pinged::add);
        case MediumConfig.Ping6 m -> pinged.add(m.address());
        default -> {}
      }
    }
  }

  private void addUnicastDestination(String networkInterface, InetAddress address) {
    unicast
        .computeIfAbsent(primaryInterfaceName(networkInterface), _ -> new HashSet<>())
        .add(address);
  }

  /** Resolves an alternative interface name to the primary one. */
  private String primaryInterfaceName(String networkInterface) {
    return primaryNames.computeIfAbsent(
        networkInterface,
        name ->
            draft
                .hostFacts
                .networkInterface(name)
                .map(HostFacts.NetworkInterface::name)
                .orElse(name));
  }

  static void check(ConfigDraft draft, List<FloatingAddress> virtualIps) {
    if (!virtualIps.isEmpty()) {
      OwnAddresses checker = new OwnAddresses(draft, virtualIps);
      virtualIps.forEach(checker::check);
    }
  }

  private void check(FloatingAddress address) {
    if (pinged.contains(address.address())) {
      address
          .place()
          .warn(
              "%s is also the address of a ping or tiebreaker line in ha.cf: its"
                  + " owner always reaches it. Ping a router instead",
              address);
    }
    if (onLoopback.contains(address.address())) {
      return; // A real server has the virtual IP on loopback without owning it.
    }
    Optional<HostAddress> hostAddress = Optional.ofNullable(localByAddress.get(address.address()));
    Optional<String> link = unicastLinkTo(address.address());
    if (link.isPresent()) {
      checkUnicastDestination(address, hostAddress, link.get());
    } else if (hostAddress.isPresent()) {
      checkLocallyAssignedAddress(address, hostAddress.get());
    } else {
      checkStaticConfiguration(address);
    }
  }

  private Optional<String> unicastLinkTo(InetAddress address) {
    return unicast.entrySet().stream()
        .filter(link -> link.getValue().contains(address))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Checks a virtual IP that is also the destination of a unicast line. */
  private void checkUnicastDestination(
      FloatingAddress address, Optional<HostAddress> hostAddress, String link) {
    String line = "the unicast line for %s in ha.cf".formatted(link);
    if (hostAddress.filter(p -> p.first() || hasNoOtherPermanentAddress(p)).isPresent()) {
      address
          .place()
          .error(
              "%s is this host's own address, according to %s%s", address, line, OFF_THE_NETWORK);
    } else if (hostAddress.isEmpty() && !reachesPeersWithoutVirtualIps(link)) {
      address
          .place()
          .error(
              "%s is another node's own address, according to %s%s",
              address, line, OFF_THE_NETWORK);
    } else {
      address
          .place()
          .warn(
              "%s also appears in %s, but heartbeats need permanent addresses. If"
                  + " it is a node's own address, choose another virtual IP",
              address, line);
    }
  }

  /** Whether the interface has no other address that could be the host's permanent one. */
  private boolean hasNoOtherPermanentAddress(HostAddress hostAddress) {
    return localAddresses.stream()
        .filter(a -> a.networkInterface().equals(hostAddress.networkInterface()))
        .filter(a -> a.address().getClass() == hostAddress.address().getClass())
        .allMatch(a -> floating.contains(a.address()) || a.address().isLinkLocalAddress());
  }

  /** Whether the link has a destination other than a virtual IP for every peer. */
  private boolean reachesPeersWithoutVirtualIps(String link) {
    long others =
        unicast.get(link).stream()
            .filter(a -> !floating.contains(a))
            .filter(a -> !localByAddress.containsKey(a))
            .count();
    return others >= draft.nodes.size() - 1;
  }

  private void checkLocallyAssignedAddress(FloatingAddress address, HostAddress hostAddress) {
    Optional<String> file = settings.fileThatAssigns(address.address());
    String configuredInterface = address.argument().interfaceName();
    boolean sameInterface =
        configuredInterface.isEmpty()
            || primaryInterfaceName(configuredInterface).equals(hostAddress.networkInterface());
    if (file.isPresent() && hostAddress.first() && sameInterface) {
      address
          .place()
          .error(
              "%s is this host's own address: %s assigns it to %s%s",
              address, file.get(), hostAddress.networkInterface(), OFF_THE_NETWORK);
    } else if (file.isPresent()) {
      warnAssignedAtBoot(address, file.get());
    } else if (sameInterface
        && isOnHeartbeatInterface(hostAddress)
        && hasNoOtherPermanentAddress(hostAddress)) {
      address
          .place()
          .warn(
              "%s is the only address of %s, which carries heartbeats. If it is"
                  + " the host's own address, choose another virtual IP",
              address, hostAddress.networkInterface());
    } else {
      checkStaticConfiguration(address);
    }
  }

  private boolean isOnHeartbeatInterface(HostAddress hostAddress) {
    return draft.media.stream()
        .flatMap(medium -> medium.link().stream())
        .anyMatch(link -> primaryInterfaceName(link.text()).equals(hostAddress.networkInterface()));
  }

  private static void warnAssignedAtBoot(FloatingAddress address, String file) {
    address
        .place()
        .warn(
            "%s is also assigned to this host at boot by %s, which causes an address"
                + " conflict; remove it from that file",
            address, file);
  }

  private void checkStaticConfiguration(FloatingAddress address) {
    Optional<String> file = settings.fileThatAssigns(address.address());
    Optional<NodeName> node =
        draft.nodes.stream()
            .filter(n -> settings.hasHostName(address.address(), n.text()))
            .findFirst();
    if (file.isPresent()) {
      warnAssignedAtBoot(address, file.get());
    } else if (node.isPresent()) {
      address
          .place()
          .warn(
              "%s is the address of node %s in /etc/hosts. If it is that node's"
                  + " own address, choose another virtual IP",
              address, ConfigText.quoted(node.get().text()));
    }
  }
}
