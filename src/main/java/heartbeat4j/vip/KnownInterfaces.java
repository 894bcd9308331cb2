package heartbeat4j.vip;

import heartbeat4j.host.address.AddressResource;
import heartbeat4j.host.netlink.InterfaceAddress;
import heartbeat4j.host.netlink.InterfaceState;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The network interfaces of this host, as last reported by the kernel. One that was up in the
 * daemon's time and is not now was set down by somebody who wants it so. Used on the event loop's
 * thread.
 */
public final class KnownInterfaces {
    // As large as what the kernel has.
    private final Map<Integer, InterfaceState> states = new TreeMap<>();
    private final Set<Integer> wereUp = new TreeSet<>();

    public void is(InterfaceState state) {
        states.put(state.index(), state);
        if (state.up()) {
            wereUp.add(state.index());
        }
    }

    public void gone(InterfaceState state) {
        states.remove(state.index());
        wereUp.remove(state.index());
    }

    /** These, and no others. */
    public void are(List<InterfaceState> all) {
        states.clear();
        all.forEach(this::is);
        wereUp.retainAll(states.keySet());
    }

    public List<InterfaceState> all() {
        return List.copyOf(states.values());
    }

    public String name(InterfaceAddress address) {
        return Optional.ofNullable(states.get(address.index()))
                .map(InterfaceState::name)
                .orElse("an interface");
    }

    /** In this daemon's time. */
    public boolean wasUp(InterfaceState state) {
        return wereUp.contains(state.index());
    }

    /**
     * Why an address cannot be added now: a script would set its interface up. Where no interface
     * is named, one that is down has no route that would lead there.
     */
    public Optional<String> setDown(AddressResource address) {
        return address.interfaceName()
                .flatMap(name -> InterfaceState.named(name, states.values()))
                .filter(state -> !state.up() && wasUp(state))
                .map("%s was set down (ip link set %1$s up)"::formatted);
    }
}
