package heartbeat4j.host.netlink;

import java.util.List;

/** A change of this host's interfaces or addresses, whatever caused it. */
public sealed interface NetworkEvent {
    record AddressAdded(InterfaceAddress address) implements NetworkEvent {}

    /** Another state or another kind of lifetime; a refresh alone is no event. */
    record AddressChanged(InterfaceAddress before, InterfaceAddress after)
            implements NetworkEvent {}

    record AddressRemoved(InterfaceAddress address) implements NetworkEvent {}

    record InterfaceAdded(InterfaceState state) implements NetworkEvent {}

    /** It carries packets now. */
    record InterfaceUp(InterfaceState state) implements NetworkEvent {}

    /**
     * It no longer does: an administrator set it down, or its cable was pulled; or the other one of
     * the two is so as well now, or no longer.
     */
    record InterfaceDown(InterfaceState state) implements NetworkEvent {}

    /** Its main name is another one, or one of its other names. */
    record InterfaceRenamed(InterfaceState before, InterfaceState after) implements NetworkEvent {}

    /** It has another hardware address: neighbours must be told. */
    record MacChanged(InterfaceState before, InterfaceState after) implements NetworkEvent {}

    record InterfaceRemoved(InterfaceState state) implements NetworkEvent {}

    /**
     * Everything as it is now. The first event, and the one after events were lost.
     *
     * @param reason ready for the log
     */
    record LookAgain(
            String reason, List<InterfaceState> interfaces, List<InterfaceAddress> addresses)
            implements NetworkEvent {}
}
