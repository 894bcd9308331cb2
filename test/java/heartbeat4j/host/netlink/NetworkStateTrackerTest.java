package heartbeat4j.host.netlink;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.host.Ip;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** What changed, told from how things are now. */
class NetworkStateTrackerTest {
    private static final InterfaceState ETH0 =
            new InterfaceState(2, "eth0", Optional.empty(), true, true, false, "");
    private static final InterfaceAddress WEB =
            InterfaceAddress.of(2, Ip.of("198.51.100.10"), 24, Lifetime.ofSeconds(3));
    private static final InterfaceAddress OTHER =
            InterfaceAddress.of(3, Ip.of("198.51.100.10"), 24, Lifetime.ofSeconds(3));

    private final NetworkStateTracker picture =
            new NetworkStateTracker(List.of(ETH0), List.of(WEB, OTHER));

    @Test
    void theAddressesOfARemovedInterfaceAreRemovedWithIt() {
        assertEquals(
                List.of(
                        new NetworkEvent.AddressRemoved(WEB),
                        new NetworkEvent.InterfaceRemoved(ETH0)),
                picture.update(about(InterfaceMessage.DELETE)));
        assertEquals(List.of(), picture.update(about(InterfaceMessage.DELETE)));
    }

    /** About eth0, which is down. */
    private static NetlinkMessage about(int type) {
        return new NetlinkMessage.Body()
                .bytes(0, 0, 0, 0)
                .word(2)
                .word(0)
                .word(0)
                .attribute(3, "eth0")
                .message(type, 0);
    }

    @Test
    void aStateToldTwiceHappensOnce() {
        InterfaceState down =
                new InterfaceState(2, "eth0", Optional.empty(), false, false, false, "");

        assertEquals(
                List.of(new NetworkEvent.InterfaceDown(down)),
                picture.update(about(InterfaceMessage.NEW)));
        assertEquals(List.of(), picture.update(about(InterfaceMessage.NEW)));
    }

    @Test
    void anAddressThatIsNotKnownCannotBeRemoved() {
        NetlinkMessage removal = AddressMessage.delete(WEB);

        assertEquals(List.of(new NetworkEvent.AddressRemoved(WEB)), picture.update(removal));
        assertEquals(List.of(), picture.update(removal));
    }

    @Test
    void aRefreshIsNoEventButAnEndToAnEndlessLifetimeIs() {
        InterfaceAddress endless = WEB.withLifetime(Lifetime.FOREVER);

        assertEquals(
                List.of(),
                picture.update(AddressMessage.add(WEB.withLifetime(Lifetime.ofSeconds(9)))));
        assertEquals(
                List.of(
                        new NetworkEvent.AddressChanged(
                                WEB.withLifetime(Lifetime.ofSeconds(9)), endless)),
                picture.update(AddressMessage.add(endless)));
    }

    @Test
    void anAddressThatHasAnotherNetworkTooIsStillThere() {
        InterfaceAddress alone = InterfaceAddress.of(2, WEB.address(), 32, Lifetime.FOREVER);

        assertEquals(List.of(), picture.update(AddressMessage.add(alone)));
        assertEquals(List.of(), picture.update(AddressMessage.delete(WEB)));
        assertEquals(
                List.of(new NetworkEvent.AddressRemoved(alone)),
                picture.update(AddressMessage.delete(alone)));
    }

    @Test
    void anotherNameIsTold() {
        InterfaceState named =
                new InterfaceState(
                        2, "eth0", List.of("enp3s0"), Optional.empty(), false, false, false, "", 0);
        InterfaceState down =
                new InterfaceState(2, "eth0", Optional.empty(), false, false, false, "");
        picture.update(about(InterfaceMessage.NEW));

        NetlinkMessage.Body names =
                new NetlinkMessage.Body()
                        .bytes(0, 0, 0, 0)
                        .word(2)
                        .word(0)
                        .word(0)
                        .attribute(3, "eth0")
                        .nested(52, new NetlinkMessage.Body().attribute(53, "enp3s0"));

        assertEquals(
                List.of(new NetworkEvent.InterfaceRenamed(down, named)),
                picture.update(names.message(InterfaceMessage.NEW, 0)));
    }
}
