package heartbeat4j.linux.netlink;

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
  private final Map<AddressEntryKey, InterfaceAddress> addresses = new LinkedHashMap<>();

  private record AddressEntryKey(int index, String address, int prefix) {
    static AddressEntryKey of(InterfaceAddress address) {
      return new AddressEntryKey(
          address.index(), address.address().getHostAddress(), address.prefix());
    }
  }

  NetworkStateTracker(List<InterfaceState> interfaces, List<InterfaceAddress> addresses) {
    interfaces.forEach(i -> this.interfaces.put(i.index(), i));
    addresses.forEach(a -> this.addresses.put(AddressEntryKey.of(a), a));
  }

  List<NetworkEvent> applyAndDeriveEvents(NetlinkMessage message) {
    return switch (message.type()) {
      case AddressMessage.NEW ->
          AddressMessage.decode(message).map(this::recordPresent).orElse(List.of());
      case AddressMessage.DELETE ->
          AddressMessage.decode(message).map(this::recordRemoved).orElse(List.of());
      case InterfaceMessage.NEW ->
          InterfaceMessage.decode(message).map(this::recordPresent).orElse(List.of());
      case InterfaceMessage.DELETE ->
          InterfaceMessage.decode(message).map(this::recordRemoved).orElse(List.of());
      default -> List.of();
    };
  }

  private List<NetworkEvent> recordPresent(InterfaceAddress address) {
    boolean hasOtherPrefix = existsWithOtherPrefix(address);
    InterfaceAddress before = addresses.put(AddressEntryKey.of(address), address);
    if (before == null && hasOtherPrefix) {
      return List.of();
    }
    if (before == null) {
      return List.of(new NetworkEvent.AddressAdded(address));
    }
    return before.equalsIgnoringLifetime(address)
        ? List.of()
        : List.of(new NetworkEvent.AddressChanged(before, address));
  }

  private List<NetworkEvent> recordRemoved(InterfaceAddress address) {
    InterfaceAddress known = addresses.remove(AddressEntryKey.of(address));
    return known == null || existsWithOtherPrefix(known)
        ? List.of()
        : List.of(new NetworkEvent.AddressRemoved(known));
  }

  /** An address with several prefix lengths counts as one, and is removed with the last. */
  private boolean existsWithOtherPrefix(InterfaceAddress address) {
    return addresses.values().stream()
        .anyMatch(other ->
            other.index() == address.index()
                && other.address().equals(address.address())
                && other.prefix() != address.prefix());
  }

  private List<NetworkEvent> recordPresent(InterfaceState current) {
    InterfaceState before = interfaces.put(current.index(), current);
    List<NetworkEvent> events = new ArrayList<>();
    if (before == null) {
      events.add(new NetworkEvent.InterfaceAdded(current));
    } else {
      if (before.master() != current.master()) {
        events.add(new NetworkEvent.MasterChanged(current));
      }
      if (!before.names().equals(current.names())) {
        events.add(new NetworkEvent.InterfaceRenamed(before, current));
      }
      if (!before.mac().equals(current.mac())) {
        events.add(new NetworkEvent.MacChanged(before, current));
      }
    }
    boolean hadCarrier = before != null && before.carrier();
    boolean adminStateChanged = before != null && before.up() != current.up();
    if (hadCarrier != current.carrier() || adminStateChanged) {
      events.add(
          current.carrier()
              ? new NetworkEvent.InterfaceUp(current)
              : new NetworkEvent.InterfaceDown(current));
    }
    return events;
  }

  private List<NetworkEvent> recordRemoved(InterfaceState state) {
    Optional<InterfaceState> before = Optional.ofNullable(interfaces.remove(state.index()));
    List<NetworkEvent> events = new ArrayList<>();
    // The kernel normally reports each removal first; any remaining address is gone too.
    addresses
        .values()
        .removeIf(address -> {
          boolean removed = address.index() == state.index();
          if (removed) {
            events.add(new NetworkEvent.AddressRemoved(address));
          }
          return removed;
        });
    before.ifPresent(known -> events.add(new NetworkEvent.InterfaceRemoved(known)));
    return events;
  }
}
