package heartbeat4j.linux.link;

import heartbeat4j.linux.link.Device.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the source address of a link. The kernel might choose a virtual IP: a peer that also has
 * that address drops such packets, and sockets lose their source address when it moves away.
 */
final class SourceAddressSelector {
  private final Devices devices;
  private final ProtocolFamily family;

  SourceAddressSelector(Devices devices, ProtocolFamily family) {
    this.devices = devices;
    this.family = family;
  }

  /** The addresses that are not virtual IPs; all addresses if the interface has no others. */
  List<Address> nonVirtualAddressesOrAll(Device device) {
    List<Address> own =
        device.addresses().stream().filter(a -> !devices.isVirtualIp(a.address())).toList();
    return own.isEmpty() ? device.addresses() : own;
  }

  /**
   * The source address for a target; empty to let the kernel choose.
   *
   * @param configuredAddresses this host's addresses in ha.cf; preferred because peers and
   *     firewalls expect them
   */
  Optional<InetAddress> select(
      InetSocketAddress target, Device device, Collection<InetAddress> configuredAddresses) {
    List<InetAddress> own =
        nonVirtualAddressesOrAll(device).stream()
            .sorted(Comparator.comparing(a -> !isOnLink(a, target.getAddress())))
            .map(Address::address)
            .filter(a -> !devices.isVirtualIp(a))
            .toList();
    return own.stream()
        .filter(configuredAddresses::contains)
        .findFirst()
        .or(() -> kernelSelectedSource(target, device).filter(a -> !devices.isVirtualIp(a)))
        .or(() -> own.stream().findFirst());
  }

  private static boolean isOnLink(Address own, InetAddress target) {
    return own.subnetContains(target)
        && own.address().isLinkLocalAddress() == target.isLinkLocalAddress();
  }

  /** The source address that the kernel's routing table selects; no packet is sent. */
  private Optional<InetAddress> kernelSelectedSource(InetSocketAddress target, Device device) {
    try (DatagramChannel probe = DatagramChannel.open(family)) {
      devices.bindToDevice(probe, device);
      probe.setOption(StandardSocketOptions.SO_BROADCAST, true);
      probe.connect(target);
      return probe.getLocalAddress() instanceof InetSocketAddress chosen
          ? Optional.of(chosen.getAddress())
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
