package heartbeat4j.host.netlink;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks interfaces and addresses, and derives change events from netlink messages, which only
 * carry the current state. Its size is bounded by the kernel's tables.
 */
final class NetworkStateTracker {
    private final Map<Integer, InterfaceState> interfaces = new TreeMap<>();
    private final Map<Place, InterfaceAddress> addresses = new LinkedHashMap<>();

    private record Place(int index, String address, int prefix) {
        static Place of(InterfaceAddress address) {
            return new Place(address.index(), address.address().getHostAddress(), address.prefix());
        }
    }

    NetworkStateTracker(List<InterfaceState> interfaces, List<InterfaceAddress> addresses) {
        interfaces.forEach(i -> this.interfaces.put(i.index(), i));
        addresses.forEach(a -> this.addresses.put(Place.of(a), a));
    }

    List<NetworkEvent> update(NetlinkMessage message) {
        return switch (message.type()) {
            case AddressMessage.NEW ->
                    AddressMessage.decode(message).map(this::present).orElse(List.of());
            case AddressMessage.DELETE ->
                    AddressMessage.decode(message).map(this::gone).orElse(List.of());
            case InterfaceMessage.NEW ->
                    InterfaceMessage.decode(message).map(this::present).orElse(List.of());
            case InterfaceMessage.DELETE ->
                    InterfaceMessage.decode(message).map(this::gone).orElse(List.of());
            default -> List.of();
        };
    }

    private List<NetworkEvent> present(InterfaceAddress address) {
        boolean elsewhere = hasOtherwise(address);
        InterfaceAddress before = addresses.put(Place.of(address), address);
        if (before == null && elsewhere) {
            return List.of();
        }
        if (before == null) {
            return List.of(new NetworkEvent.AddressAdded(address));
        }
        return before.equalsIgnoringLifetime(address)
                ? List.of()
                : List.of(new NetworkEvent.AddressChanged(before, address));
    }

    private List<NetworkEvent> gone(InterfaceAddress address) {
        InterfaceAddress known = addresses.remove(Place.of(address));
        return known == null || hasOtherwise(known)
                ? List.of()
                : List.of(new NetworkEvent.AddressRemoved(known));
    }

    /** An address with several prefix lengths counts as one, and is removed with the last. */
    private boolean hasOtherwise(InterfaceAddress address) {
        return addresses.values().stream()
                .anyMatch(
                        other ->
                                other.index() == address.index()
                                        && other.address().equals(address.address())
                                        && other.prefix() != address.prefix());
    }

    private List<NetworkEvent> present(InterfaceState now) {
        InterfaceState before = interfaces.put(now.index(), now);
        List<NetworkEvent> events = new ArrayList<>();
        if (before == null) {
            events.add(new NetworkEvent.InterfaceAdded(now));
        } else {
            if (before.master() != now.master()) {
                events.add(new NetworkEvent.MasterChanged(now));
            }
            if (!before.names().equals(now.names())) {
                events.add(new NetworkEvent.InterfaceRenamed(before, now));
            }
            if (!before.mac().equals(now.mac())) {
                events.add(new NetworkEvent.MacChanged(before, now));
            }
        }
        boolean carried = before != null && before.carrier();
        boolean set = before != null && before.up() != now.up();
        if (carried != now.carrier() || set) {
            events.add(
                    now.carrier()
                            ? new NetworkEvent.InterfaceUp(now)
                            : new NetworkEvent.InterfaceDown(now));
        }
        return events;
    }

    private List<NetworkEvent> gone(InterfaceState state) {
        Optional<InterfaceState> before = Optional.ofNullable(interfaces.remove(state.index()));
        List<NetworkEvent> events = new ArrayList<>();
        // The kernel normally reports each removal first; any remaining address is gone too.
        addresses
                .values()
                .removeIf(
                        address -> {
                            boolean ends = address.index() == state.index();
                            if (ends) {
                                events.add(new NetworkEvent.AddressRemoved(address));
                            }
                            return ends;
                        });
        before.ifPresent(known -> events.add(new NetworkEvent.InterfaceRemoved(known)));
        return events;
    }
}
