package heartbeat4j.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.link.Device;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The address at which replicas reach this node. */
class RealReplicationHostTest {
  private static final List<InetAddress> VIRTUAL_IPS =
      List.of(InetAddress.ofLiteral("192.0.2.100"), InetAddress.ofLiteral("2001:db8::100"));

  @ParameterizedTest
  @CsvSource({
    "192.0.2.100 192.0.2.1 192.0.2.2 2001:db8::1, false, 192.0.2.1",
    "192.0.2.1 2001:db8::2 2001:db8::1 2001:db8::100 fe80::1, true, 2001:db8::1",
    "192.0.2.100 2001:db8::1, false, 2001:db8::1",
    "192.0.2.1 fe80::1, true, 192.0.2.1",
    "192.0.2.100 fe80::1, false,"
  })
  void ownAddressIsTheOldestThatIsNoVirtualIp(String all, boolean prefersIpv6, String expected) {
    List<Device.Address> addresses =
        Arrays.stream(all.split(" "))
            .map(it -> new Device.Address(InetAddress.ofLiteral(it), 24, Optional.empty()))
            .toList();
    Device device = new Device(2, "eth0", /* carrier= */ true, addresses);

    assertEquals(
        Optional.ofNullable(expected).map(InetAddress::ofLiteral),
        RealReplicationHost.chooseOwnAddress(device, VIRTUAL_IPS::contains, prefersIpv6));
  }
}
