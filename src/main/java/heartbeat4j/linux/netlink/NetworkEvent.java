package heartbeat4j.linux.netlink;

import java.util.List;

/** A change of this host's interfaces or addresses, whatever caused it. */
public sealed interface NetworkEvent {
  record AddressAdded(InterfaceAddress address) implements NetworkEvent {}

  /** The state or the kind of lifetime changed; a refresh alone causes no event. */
  record AddressChanged(InterfaceAddress before, InterfaceAddress after) implements NetworkEvent {}

  record AddressRemoved(InterfaceAddress address) implements NetworkEvent {}

  record InterfaceAdded(InterfaceState state) implements NetworkEvent {}

  /** The interface is up and has a carrier. */
  record InterfaceUp(InterfaceState state) implements NetworkEvent {}

  /** The interface lost its carrier, or its administrative state changed while it has none. */
  record InterfaceDown(InterfaceState state) implements NetworkEvent {}

  /** The primary name or an alternative name changed. */
  record InterfaceRenamed(InterfaceState before, InterfaceState after) implements NetworkEvent {}

  /** The MAC address changed, so the interface's addresses must be announced again. */
  record MacChanged(InterfaceState before, InterfaceState after) implements NetworkEvent {}

  /** The interface became a port of a bridge or bond, or ceased to be one. */
  record MasterChanged(InterfaceState state) implements NetworkEvent {}

  record InterfaceRemoved(InterfaceState state) implements NetworkEvent {}

  /**
   * The full current state, sent first and again after events were lost.
   *
   * @param reason the cause, for the log
   */
  record Resync(String reason, List<InterfaceState> interfaces, List<InterfaceAddress> addresses)
      implements NetworkEvent {}
}
