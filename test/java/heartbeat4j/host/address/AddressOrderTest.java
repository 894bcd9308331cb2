package heartbeat4j.host.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.host.Ip;
import heartbeat4j.host.netlink.InterfaceAddress;
import heartbeat4j.host.netlink.Lifetime;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Which floating addresses the kernel would speak from. */
class AddressOrderTest {
    /** Those that end in 100 or more. */
    private static boolean floats(InetAddress address) {
        return Byte.toUnsignedInt(address.getAddress()[3]) >= 100;
    }

    /** An address of the list; a star marks one whose network had another one first. */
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
        // alone, or behind, as after an ordinary start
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
        // what a host gives itself while it has no address is none of its own
        "10.0.0.100/24 169.254.1.5/16,                                ''"
    })
    void floatingAddressesBeforeTheHostsOwnAreAhead(String list, String ahead) {
        List<InterfaceAddress> all = new ArrayList<>();
        for (String text : list.split(" ")) {
            all.add(read(text));
        }

        List<String> found =
                all.stream()
                        .filter(a -> floats(a.address()))
                        .filter(a -> AddressOrder.isAhead(a, all, AddressOrderTest::floats))
                        .map(a -> a.address().getHostAddress())
                        .toList();

        assertEquals(ahead, String.join(" ", found));
        assertTrue(found.isEmpty() || AddressOrder.needsReordering(all, AddressOrderTest::floats));
    }
}
