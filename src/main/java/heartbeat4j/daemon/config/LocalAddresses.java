package heartbeat4j.daemon.config;

import heartbeat4j.config.model.HostAddress;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.netlink.NetlinkAnswer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Lists this host's IP addresses for configuration validation. */
final class LocalAddresses {
  private LocalAddresses() {}

  /** Empty if the netlink query fails. */
  static List<HostAddress> read() {
    try (Netlink netlink = Netlink.open()) {
      return of(valuesOrEmpty(netlink.listInterfaces()), valuesOrEmpty(netlink.listAddresses()));
    } catch (IOException _) {
      return List.of();
    }
  }

  private static <T> List<T> valuesOrEmpty(NetlinkAnswer<List<T>> answer) {
    return switch (answer) {
      case NetlinkAnswer.Success<List<T>>(List<T> list) -> list;
      case NetlinkAnswer.Refused<List<T>> _ -> List.of();
    };
  }

  static List<HostAddress> of(List<InterfaceState> interfaces, List<InterfaceAddress> addresses) {
    Map<Integer, InterfaceState> byIndex = new HashMap<>();
    interfaces.forEach(state -> byIndex.put(state.index(), state));
    Map<String, InterfaceAddress> firsts = new HashMap<>();
    for (InterfaceAddress address : addresses) {
      if (address.isIpv4()) {
        firsts.putIfAbsent(interfaceFamilyKey(address), address);
      } else if (address.scope() == 0) {
        // The kernel lists the newest IPv6 address first.
        firsts.put(interfaceFamilyKey(address), address);
      }
    }
    List<HostAddress> all = new ArrayList<>();
    for (InterfaceAddress address : addresses) {
      InterfaceState state = byIndex.get(address.index());
      if (state != null) {
        boolean first = address.equals(firsts.get(interfaceFamilyKey(address)));
        all.add(
            new HostAddress(
                state.name(), state.loopback(), address.address(), address.prefix(), first));
      }
    }
    return all;
  }

  private static String interfaceFamilyKey(InterfaceAddress address) {
    return address.index() + (address.isIpv4() ? " 4" : " 6");
  }
}
