package heartbeat4j.daemon.vip;

import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The network interfaces of this host, as last reported by the kernel. An interface that went from
 * up to down while the daemon ran is taken to be down on purpose. Used on the event loop's thread.
 */
public final class KnownInterfaces {
  // Bounded by the number of interfaces.
  private final Map<Integer, InterfaceState> states = new TreeMap<>();
  private final Set<Integer> wereUp = new TreeSet<>();

  public void update(InterfaceState state) {
    states.put(state.index(), state);
    if (state.up()) {
      wereUp.add(state.index());
    }
  }

  public void remove(InterfaceState state) {
    states.remove(state.index());
    wereUp.remove(state.index());
  }

  /** Replaces all known interfaces. */
  public void replaceAll(List<InterfaceState> all) {
    states.clear();
    all.forEach(this::update);
    wereUp.retainAll(states.keySet());
  }

  public List<InterfaceState> all() {
    return List.copyOf(states.values());
  }

  public String interfaceNameOf(InterfaceAddress address) {
    return Optional.ofNullable(states.get(address.index()))
        .map(InterfaceState::name)
        .orElse("an interface");
  }

  /** Whether the interface has been up since the daemon started. */
  public boolean wasUpSinceStartup(InterfaceState state) {
    return wereUp.contains(state.index());
  }

  /**
   * Returns why the address must not be added now: its script would bring up an interface that was
   * set down. An address that names no interface is safe, since a down interface has no routes.
   */
  public Optional<String> adminDownReason(AddressResource address) {
    return address
        .interfaceName()
        .flatMap(name -> InterfaceState.findByName(name, states.values()))
        .map(state -> state.topmostMasterOrSelf(states.values()))
        .filter(state -> !state.up() && wasUpSinceStartup(state))
        .map("%s was set down (ip link set %1$s up)"::formatted);
  }
}
