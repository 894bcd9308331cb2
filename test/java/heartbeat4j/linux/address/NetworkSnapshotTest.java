package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.Lifetime;
import heartbeat4j.linux.netlink.Route;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which neighbours can be blamed for a stale cache. */
class NetworkSnapshotTest {
  private static final int ETH0 = 2;
  private static final InetAddress PEER = InetAddress.ofLiteral("198.51.100.6");
  private static final InetAddress GATEWAY = InetAddress.ofLiteral("198.51.100.254");

  private final InterfaceAddress inSubnet = entry("198.51.100.100", 32);
  private final InterfaceAddress routed = entry("203.0.113.50", 32);
  private final NetworkSnapshot network =
      new NetworkSnapshot(
          List.of(),
          List.of(entry("198.51.100.5", 24), inSubnet, routed),
          List.of(
              new Route(InetAddress.ofLiteral("0.0.0.0"), 0, ETH0, Optional.of(GATEWAY), false)));

  private static InterfaceAddress entry(String address, int prefix) {
    return InterfaceAddress.of(ETH0, InetAddress.ofLiteral(address), prefix, Lifetime.FOREVER);
  }

  @Test
  void aPeerDeliversOnlyAnAddressOfItsSubnetDirectly() {
    assertTrue(network.deliversDirectly(PEER, inSubnet));
    assertFalse(network.deliversDirectly(PEER, routed));
  }

  @Test
  void theGatewayDeliversARoutedAddressDirectly() {
    assertTrue(network.deliversDirectly(GATEWAY, routed));
  }
}
