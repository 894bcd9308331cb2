package heartbeat4j.daemon.vip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which interfaces count as deliberately set down by an operator. */
class KnownInterfacesTest {
  private static final InterfaceState UP = state(true);
  private static final InterfaceState DOWN = state(false);
  private static final AddressResource WEB = address("198.51.100.10/24/eth1");

  private final KnownInterfaces interfaces = new KnownInterfaces();

  private static InterfaceState state(boolean up) {
    return new InterfaceState(
        3, "eth1", List.of("enp3s0"), Optional.empty(), up, up, false, "veth", 0);
  }

  private static AddressResource address(String text) {
    return AddressResource.of(Resource.parse(text)).orElseThrow();
  }

  @Test
  void interfaceThatWasUpCountsAsDeliberatelyDown() {
    interfaces.replaceAll(List.of(UP));
    assertEquals(Optional.empty(), interfaces.adminDownReason(WEB));

    interfaces.update(DOWN);

    Optional<String> reason = Optional.of("eth1 was set down (ip link set eth1 up)");
    assertEquals(reason, interfaces.adminDownReason(WEB));
    assertEquals(reason, interfaces.adminDownReason(address("198.51.100.10/24/enp3s0:1")));
    assertEquals(Optional.empty(), interfaces.adminDownReason(address("198.51.100.10/24/eth0")));
    assertEquals(Optional.empty(), interfaces.adminDownReason(address("198.51.100.10")));
    interfaces.update(UP);
    assertEquals(Optional.empty(), interfaces.adminDownReason(WEB));
  }

  @Test
  void interfaceThatWasNeverUpDoesNotCountAsDeliberatelyDown() {
    interfaces.replaceAll(List.of(DOWN));
    assertEquals(Optional.empty(), interfaces.adminDownReason(WEB));

    interfaces.update(UP);
    interfaces.remove(UP);
    interfaces.update(DOWN);
    assertEquals(Optional.empty(), interfaces.adminDownReason(WEB));
  }
}
