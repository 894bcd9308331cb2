package heartbeat4j.linux.address;

import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.netlink.Route;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the interfaces to which the address scripts would add virtual IPs now. */
public final class AddressInterfaceLookup {
  private AddressInterfaceLookup() {}

  /**
   * Queries the kernel and blocks until it replies.
   *
   * @return the interface index of each resource; resources without an interface are omitted
   */
  public static Map<AddressResource, Integer> find(Collection<AddressResource> resources)
      throws IOException {
    Map<AddressResource, Integer> interfaceIndexes = new LinkedHashMap<>();
    try (Netlink netlink = Netlink.open()) {
      List<InterfaceState> interfaces = netlink.listInterfaces().orThrow();
      List<Route> routes = RouteLookup.find(netlink, interfaces, resources);
      for (AddressResource resource : resources) {
        if (resource.selectInterface(interfaces, routes) instanceof InterfaceSelector.Found found) {
          interfaceIndexes.put(resource, found.index());
        }
      }
    }
    return interfaceIndexes;
  }
}
