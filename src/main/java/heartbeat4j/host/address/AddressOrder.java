package heartbeat4j.host.address;

import heartbeat4j.host.netlink.AddressChange;
import heartbeat4j.host.netlink.InterfaceAddress;
import heartbeat4j.host.netlink.Lifetime;
import heartbeat4j.host.netlink.Netlink;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps virtual IPs listed after the host's own addresses on an interface. The kernel speaks from
 * the first address of a network; when a host gets its own address back later than a floating one,
 * it would speak from that for good.
 */
public final class AddressOrder {
    private AddressOrder() {}

    /**
     * Whether there may be anything to mend: on some interface an address of the host's own stands
     * behind one that moves.
     *
     * @param all in the kernel's order
     * @param floats tells the addresses that move
     */
    public static boolean mixed(List<InterfaceAddress> all, Predicate<InetAddress> floats) {
        Set<Integer> moving = new HashSet<>();
        for (InterfaceAddress address : all) {
            if (address.ipv4() && floats.test(address.address())) {
                moving.add(address.index());
            } else if (address.ipv4() && moving.contains(address.index())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Puts an address behind the host's own ones where it is not.
     *
     * @param network as the kernel has it now
     * @return what came of it; empty where there was nothing to do
     */
    public static Optional<AddressChange> mend(
            Netlink netlink,
            NetworkSnapshot network,
            AddressResource address,
            Predicate<InetAddress> floats) {
        return network.places(address).stream()
                .filter(place -> isAhead(place, network.addresses(), floats))
                .map(place -> netlink.putLast(place.withLifetime(rest(place.lifetime()))))
                .reduce((one, other) -> one instanceof AddressChange.Refused ? one : other);
    }

    /** A second less: the kernel tells whole ones, and a lease must not grow by this. */
    private static Lifetime rest(Lifetime lifetime) {
        return lifetime.forever()
                ? lifetime
                : Lifetime.ofSeconds((int) Math.max(1, lifetime.validSeconds() - 1));
    }

    /**
     * Whether the host speaks from an address where it has one of its own. IPv4 only: for IPv6 the
     * order is another one.
     *
     * @param all in the kernel's order
     * @param floats tells the addresses that move
     */
    public static boolean isAhead(
            InterfaceAddress place, List<InterfaceAddress> all, Predicate<InetAddress> floats) {
        List<InterfaceAddress> beside =
                all.stream().filter(a -> a.ipv4() && a.index() == place.index()).toList();
        int at = beside.indexOf(place);
        if (!place.ipv4() || at < 0) {
            return false;
        }
        List<InterfaceAddress> ownBefore = own(beside.subList(0, at), floats);
        List<InterfaceAddress> ownAfter = own(beside.subList(at + 1, beside.size()), floats);
        return ownAfter.stream().anyMatch(place::sharesNetwork)
                || (!place.secondary()
                        && ownBefore.isEmpty()
                        && ownAfter.stream().anyMatch(a -> !a.secondary()));
    }

    private static List<InterfaceAddress> own(
            List<InterfaceAddress> some, Predicate<InetAddress> floats) {
        return some.stream()
                .filter(a -> a.scope() == InterfaceAddress.GLOBAL && !floats.test(a.address()))
                .toList();
    }
}
