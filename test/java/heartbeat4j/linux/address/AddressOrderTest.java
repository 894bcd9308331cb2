package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.Ip;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.Lifetime;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which virtual IPs the kernel would choose as the source address. */
class AddressOrderTest {
  /** In this test, an address whose last octet is at least 100 is a virtual IP. */
  private static boolean isVirtualIp(InetAddress address) {
    return Byte.toUnsignedInt(address.getAddress()[3]) >= 100;
  }

  /** Parses ADDRESS/PREFIX; a trailing star marks a secondary address. */
  private static InterfaceAddress read(String text) {
    String[] parts = text.replace("*", "").split("/");
    return new InterfaceAddress(
        2,
        Ip.of(parts[0]),
        Integer.parseInt(parts[1]),
        Optional.empty(),
        "",
        parts[0].startsWith("169.254.") ? 253 : 0,
        text.endsWith("*") ? InterfaceAddress.SECONDARY : 0,
        Lifetime.FOREVER);
  }

  @ParameterizedTest
  @CsvSource({
    // The virtual IP is alone or follows the host's address, as after a normal start.
    "10.0.0.100/24,                                               ''",
    "10.0.0.5/24 10.0.0.100/24*,                                  ''",
    "10.0.0.5/24 10.1.0.100/24 10.0.0.6/24*,                      ''",
    "10.0.0.5/24 10.1.0.100/24 10.2.0.5/24,                       ''",
    // the host's own address came back later
    "10.0.0.100/24 10.0.0.5/24*,                                  10.0.0.100",
    "10.0.0.100/24 10.0.0.101/24* 10.0.0.5/24*,                   10.0.0.100 10.0.0.101",
    "10.0.0.100/24 10.0.0.5/24* 10.0.0.101/24*,                   10.0.0.100",
    "10.1.0.100/24 10.0.0.5/24,                                   10.1.0.100",
    "10.1.0.100/32 10.0.0.5/24,                                   10.1.0.100",
    "10.1.0.100/24 10.2.0.100/24 10.0.0.5/24,                     10.1.0.100 10.2.0.100",
    // A link-local address does not count as the host's own.
    "10.0.0.100/24 169.254.1.5/16,                                ''"
  })
  void virtualIpsListedBeforeTheHostAddressNeedReordering(String list, String ahead) {
    List<InterfaceAddress> all = new ArrayList<>();
    for (String text : list.split(" ")) {
      all.add(read(text));
    }

    List<String> found =
        all.stream()
            .filter(a -> isVirtualIp(a.address()))
            .filter(a -> AddressOrder.precedesHostAddress(a, all, AddressOrderTest::isVirtualIp))
            .map(a -> a.address().getHostAddress())
            .toList();

    assertEquals(ahead, String.join(" ", found));
    assertTrue(found.isEmpty() || AddressOrder.needsReordering(all, AddressOrderTest::isVirtualIp));
  }
}
