package heartbeat4j.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.model.HostAddress;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Lifetime;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that the oldest address of an interface is derived from the order of the kernel's list. */
class LocalAddressesTest {
  private static final int LINK = 253;

  private static InterfaceState state(int index, String name) {
    return new InterfaceState(index, name, Optional.empty(), true, true, name.equals("lo"), "");
  }

  private static InterfaceAddress interfaceAddress(
      int index, String address, int prefix, int scope) {
    return new InterfaceAddress(
        index,
        InetAddress.ofLiteral(address),
        prefix,
        Optional.empty(),
        "",
        scope,
        0,
        Lifetime.FOREVER);
  }

  @Test
  void oldestAddressIsTheFirstIpv4AndTheLastGlobalIpv6Entry() {
    List<HostAddress> all =
        LocalAddresses.of(
            List.of(state(1, "lo"), state(2, "eth0"), state(3, "eth1")),
            List.of(
                interfaceAddress(1, "127.0.0.1", 8, 254),
                interfaceAddress(2, "198.51.100.5", 24, 0),
                interfaceAddress(2, "198.51.100.100", 24, 0),
                interfaceAddress(3, "192.0.2.5", 24, 0),
                interfaceAddress(2, "fd00::100", 64, 0),
                interfaceAddress(2, "fd00::5", 64, 0),
                interfaceAddress(2, "fe80::5", 64, LINK)));

    assertEquals(
        List.of("127.0.0.1", "198.51.100.5", "192.0.2.5", "fd00:0:0:0:0:0:0:5"),
        all.stream()
            .filter(HostAddress::first)
            .map(address -> address.address().getHostAddress())
            .toList());
  }
}
