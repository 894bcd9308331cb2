package heartbeat4j.host.address;

import heartbeat4j.host.netlink.Route;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Chooses the interface for a virtual IP that names none, by the same rule as the script IPaddr2.
 */
public sealed interface InterfaceSelector {
    /** On this interface, with this prefix length. */
    record Found(int index, int prefix) implements InterfaceSelector {}

    /** No interface has a route to it; the operator must name one. */
    record Unknown() implements InterfaceSelector {}

    /**
     * Takes interface and prefix of the narrowest route to a network at an interface itself, the
     * first of several equal ones. A route through a gateway, the default route among them, tells
     * the interface where there is no better one, but no prefix: its network is elsewhere, and with
     * that prefix this host would look for all of it among its neighbours. Then the address stands
     * alone.
     *
     * @param index of the interface that the operator named
     * @param prefix that the operator named
     */
    static InterfaceSelector find(
            InetAddress address, OptionalInt index, OptionalInt prefix, List<Route> routes) {
        List<Route> leading =
                routes.stream()
                        .filter(r -> index.isEmpty() || index.getAsInt() == r.index())
                        .filter(r -> r.covers(address))
                        .toList();
        Optional<Route> near =
                narrowest(leading.stream().filter(r -> r.direct() && r.prefix() > 0));
        Optional<Route> any = near.or(() -> narrowest(leading.stream()));
        if (index.isEmpty() && any.isEmpty()) {
            return new Unknown();
        }
        int alone = address.getAddress().length * Byte.SIZE;
        int width = near.map(Route::prefix).orElse(alone);
        int place = any.map(Route::index).orElseGet(index::getAsInt);
        return new Found(place, prefix.orElse(width));
    }

    private static Optional<Route> narrowest(Stream<Route> routes) {
        // reduce, not max: of equal ones the first.
        return routes.reduce((best, r) -> r.prefix() > best.prefix() ? r : best);
    }
}
