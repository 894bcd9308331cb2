package heartbeat4j.linux.netlink;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.Ip;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how change events are derived from netlink messages, which carry only the new state. */
class NetworkStateTrackerTest {
  private static final InterfaceState ETH0 =
      new InterfaceState(2, "eth0", Optional.empty(), true, true, false, "");
  private static final InterfaceAddress WEB =
      InterfaceAddress.of(2, Ip.of("198.51.100.10"), 24, Lifetime.ofSeconds(3));
  private static final InterfaceAddress OTHER =
      InterfaceAddress.of(3, Ip.of("198.51.100.10"), 24, Lifetime.ofSeconds(3));

  private final NetworkStateTracker tracker =
      new NetworkStateTracker(List.of(ETH0), List.of(WEB, OTHER));

  @Test
  void theAddressesOfARemovedInterfaceAreRemovedWithIt() {
    assertEquals(
        List.of(new NetworkEvent.AddressRemoved(WEB), new NetworkEvent.InterfaceRemoved(ETH0)),
        tracker.applyAndDeriveEvents(linkMessage(InterfaceMessage.DELETE)));
    assertEquals(List.of(), tracker.applyAndDeriveEvents(linkMessage(InterfaceMessage.DELETE)));
  }

  /** Returns a link message for eth0 in the down state. */
  private static NetlinkMessage linkMessage(int type) {
    return new NetlinkMessage.Body()
        .bytes(0, 0, 0, 0)
        .int32(2)
        .int32(0)
        .int32(0)
        .attribute(3, "eth0")
        .toMessage(type, 0);
  }

  @Test
  void repeatedStateYieldsOneEvent() {
    InterfaceState down = new InterfaceState(2, "eth0", Optional.empty(), false, false, false, "");

    assertEquals(
        List.of(new NetworkEvent.InterfaceDown(down)),
        tracker.applyAndDeriveEvents(linkMessage(InterfaceMessage.NEW)));
    assertEquals(List.of(), tracker.applyAndDeriveEvents(linkMessage(InterfaceMessage.NEW)));
  }

  @Test
  void repeatedAddressRemovalYieldsOneEvent() {
    NetlinkMessage removal = AddressMessage.deleteRequest(WEB);

    assertEquals(
        List.of(new NetworkEvent.AddressRemoved(WEB)), tracker.applyAndDeriveEvents(removal));
    assertEquals(List.of(), tracker.applyAndDeriveEvents(removal));
  }

  @Test
  void refreshIsNoEventButAChangeToInfiniteLifetimeIs() {
    InterfaceAddress endless = WEB.withLifetime(Lifetime.FOREVER);

    assertEquals(
        List.of(),
        tracker.applyAndDeriveEvents(
            AddressMessage.addRequest(WEB.withLifetime(Lifetime.ofSeconds(9)))));
    assertEquals(
        List.of(new NetworkEvent.AddressChanged(WEB.withLifetime(Lifetime.ofSeconds(9)), endless)),
        tracker.applyAndDeriveEvents(AddressMessage.addRequest(endless)));
  }

  @Test
  void addressIsRemovedOnlyWithItsLastPrefix() {
    InterfaceAddress alone = InterfaceAddress.of(2, WEB.address(), 32, Lifetime.FOREVER);

    assertEquals(List.of(), tracker.applyAndDeriveEvents(AddressMessage.addRequest(alone)));
    assertEquals(List.of(), tracker.applyAndDeriveEvents(AddressMessage.deleteRequest(WEB)));
    assertEquals(
        List.of(new NetworkEvent.AddressRemoved(alone)),
        tracker.applyAndDeriveEvents(AddressMessage.deleteRequest(alone)));
  }

  @Test
  void newAltnameIsReported() {
    InterfaceState named =
        new InterfaceState(
            2, "eth0", List.of("enp3s0"), Optional.empty(), false, false, false, "", 0);
    InterfaceState down = new InterfaceState(2, "eth0", Optional.empty(), false, false, false, "");
    tracker.applyAndDeriveEvents(linkMessage(InterfaceMessage.NEW));

    NetlinkMessage.Body names =
        new NetlinkMessage.Body()
            .bytes(0, 0, 0, 0)
            .int32(2)
            .int32(0)
            .int32(0)
            .attribute(3, "eth0")
            .nestedAttribute(52, new NetlinkMessage.Body().attribute(53, "enp3s0"));

    assertEquals(
        List.of(new NetworkEvent.InterfaceRenamed(down, named)),
        tracker.applyAndDeriveEvents(names.toMessage(InterfaceMessage.NEW, 0)));
  }
}
