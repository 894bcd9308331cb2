package heartbeat4j.linux.address;

import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An index of this host's addresses, of which there may be thousands. */
public final class HostAddresses {
  private final List<InterfaceState> interfaces;
  private final Map<InetAddress, List<InterfaceAddress>> entriesByAddress = new HashMap<>();

  public HostAddresses(List<InterfaceState> interfaces, List<InterfaceAddress> addresses) {
    this.interfaces = interfaces;
    addresses.forEach(this::add);
  }

  void add(InterfaceAddress address) {
    entriesByAddress.computeIfAbsent(address.address(), _ -> new ArrayList<>(1)).add(address);
  }

  void remove(InterfaceAddress address) {
    entriesByAddress.getOrDefault(address.address(), new ArrayList<>()).remove(address);
  }

  /** Returns the entries for a resource's address. */
  public List<InterfaceAddress> findAssignedEntries(AddressResource resource) {
    List<InterfaceAddress> entries = entriesByAddress.getOrDefault(resource.address(), List.of());
    return entries.isEmpty() ? entries : resource.findAssignedEntries(interfaces, entries);
  }
}
