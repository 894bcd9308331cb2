package heartbeat4j.tools.migrate;

import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.VirtualAddress;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes the heartbeat link directives of ha.cf. */
final class LinkDirectiveWriter {
  /** One multicast group per virtual router ID keeps the heartbeats of two clusters apart. */
  private static final String MULTICAST_PREFIX = "239.192.0.";

  /** Each link adds constant traffic, and ha.cf allows at most 63 links. */
  static final int INTERFACES_MAX = 8;

  private final List<KeepalivedConfig> hosts;
  private final Map<String, OutputLine> lines = new LinkedHashMap<>();
  private final Map<String, Set<IpAddress>> destinationsByDevice = new HashMap<>();
  private final Set<String> devices = new LinkedHashSet<>();
  private final List<String> devicesWithUnknownAddress = new ArrayList<>();

  private LinkDirectiveWriter(List<KeepalivedConfig> hosts) {
    this.hosts = hosts;
  }

  static LinkDirectiveWriter of(List<KeepalivedConfig> hosts, Remarks remarks) {
    LinkDirectiveWriter links = new LinkDirectiveWriter(hosts);
    Map<Integer, VrrpInstance> known = new HashMap<>();
    for (KeepalivedConfig host : hosts) {
      for (VrrpInstance instance : host.instances) {
        VrrpInstance before = known.putIfAbsent(instance.identity, instance);
        if (before == null) {
          links.addLinkFor(instance, remarks);
        } else if (!before.device.equals(instance.device)) {
          remarks.reportDifferent(
              instance.place,
              "%s uses interface %s here but %s on another host, and"
                  + " the generated files use the latter; on %s, rename the"
                  + " interface or give it that alternative name"
                  + " (AlternativeName= in a systemd.link file)",
              instance.name,
              instance.device,
              before.device,
              host.node);
        }
      }
    }
    return links;
  }

  private void addLinkFor(VrrpInstance instance, Remarks remarks) {
    if (!devices.contains(instance.device) && devices.size() == INTERFACES_MAX) {
      remarks.reportDifferent(
          instance.place,
          "%s: ha.cf has no heartbeat link on this interface, because it already has"
              + " links on %d others",
          instance.device,
          INTERFACES_MAX);
    } else if (!instance.peers.isEmpty()) {
      addUnicast(instance);
    } else if (devices.add(instance.device)) {
      addLine(
          instance,
          "mcast "
              + instance.device
              + " "
              + MULTICAST_PREFIX
              + instance.virtualRouterId
              + " 694 1 0");
    }
  }

  /** A node ignores the line with its own address, so all nodes can share these lines. */
  private void addUnicast(VrrpInstance instance) {
    devices.add(instance.device);
    Set<IpAddress> addresses = new LinkedHashSet<>();
    for (KeepalivedConfig host : hosts) {
      Optional<VrrpInstance> own = host.sameInstanceAs(instance);
      own.flatMap(i -> i.source).ifPresent(addresses::add);
      own.ifPresent(i -> addresses.addAll(i.peers));
    }
    addresses.forEach(address -> addLine(instance, ucastLine(instance.device, address)));
    destinationsByDevice.computeIfAbsent(instance.device, _ -> new HashSet<>()).addAll(addresses);
    boolean own = instance.source.isPresent() || hosts.size() > 1;
    if (!own && !devicesWithUnknownAddress.contains(instance.device)) {
      devicesWithUnknownAddress.add(instance.device);
    }
  }

  private void addLine(VrrpInstance instance, String text) {
    lines.putIfAbsent(text, new OutputLine(instance.place, text));
  }

  private static String ucastLine(String device, IpAddress address) {
    return (address.v4() ? "ucast " : "ucast6 ") + device + " " + address.text();
  }

  List<OutputLine> lines() {
    return List.copyOf(lines.values());
  }

  /**
   * Returns the destinations that the daemon would reject as virtual IPs. It takes them for the
   * nodes' own addresses unless the link has another address for each node.
   */
  Set<IpAddress> nodeAddresses(int nodeCount) {
    Set<IpAddress> virtualIps =
        hosts.stream()
            .flatMap(host -> host.instances.stream())
            .flatMap(instance -> instance.addresses.stream())
            .map(VirtualAddress::address)
            .collect(Collectors.toSet());
    Set<IpAddress> own = new HashSet<>();
    destinationsByDevice.forEach((device, destinations) -> {
      long others = destinations.stream().filter(it -> !virtualIps.contains(it)).count();
      int unknown = devicesWithUnknownAddress.contains(device) ? 1 : 0;
      if (others + unknown < nodeCount) {
        own.addAll(destinations);
      }
    });
    return own;
  }

  List<String> devices() {
    return List.copyOf(devices);
  }

  /** Interfaces on which the address of the first host is not known. */
  List<String> devicesWithUnknownAddress() {
    return List.copyOf(devicesWithUnknownAddress);
  }
}
