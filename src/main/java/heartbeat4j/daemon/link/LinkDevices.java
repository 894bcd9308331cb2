package heartbeat4j.daemon.link;

import heartbeat4j.linux.Libc;
import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.link.Device;
import heartbeat4j.linux.link.Devices;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.packet.MembershipReport;
import heartbeat4j.linux.packet.MulticastGroup;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Gives the links access to this host's network interfaces. */
public final class LinkDevices implements Devices {
  private final Predicate<InetAddress> virtualIps;

  /** The predicate identifies the virtual IPs of haresources, and must be thread-safe. */
  public LinkDevices(Predicate<InetAddress> virtualIps) {
    this.virtualIps = virtualIps;
  }

  @Override
  public Optional<Device> findByName(String name) throws IOException {
    try (Netlink netlink = Netlink.open()) {
      List<InterfaceState> all = netlink.listInterfaces().orThrow();
      Optional<InterfaceState> found =
          InterfaceState.findByName(name, all).map(it -> it.topmostMasterOrSelf(all));
      return found.isEmpty()
          ? Optional.empty()
          : Optional.of(toDevice(found.get(), netlink.listAddresses().orThrow()));
    }
  }

  private static Device toDevice(InterfaceState state, List<InterfaceAddress> all) {
    List<Device.Address> own =
        all.stream()
            .filter(a -> a.index() == state.index() && a.isUsable())
            .map(a -> new Device.Address(a.address(), a.prefix(), a.broadcast()))
            .toList();
    return new Device(state.index(), state.name(), state.carrier(), own);
  }

  @Override
  public boolean isVirtualIp(InetAddress address) {
    return virtualIps.test(address);
  }

  @Override
  public void bindToDevice(DatagramChannel socket, Device device) throws IOException {
    Libc.bindToDevice(socket, device.name());
  }

  @Override
  public void joinMulticastGroup(DatagramChannel socket, InetAddress group, Device device)
      throws IOException {
    MulticastGroup.join(socket, group, device.index());
  }

  @Override
  public void reportMembership(InetAddress group, Device device) throws IOException {
    try {
      if (group instanceof Inet4Address) {
        MembershipReport.sendIgmp(group, device.index());
      } else {
        MembershipReport.sendMld(group, linkLocalAddress(device), device.index());
      }
    } catch (NativeCallException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static InetAddress linkLocalAddress(Device device) throws IOException {
    return device.addresses().stream()
        .map(Device.Address::address)
        .filter(address -> address instanceof Inet6Address && address.isLinkLocalAddress())
        .findFirst()
        .orElseThrow(() -> new IOException(device.name() + " has no link-local address"));
  }
}
