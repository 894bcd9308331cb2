package heartbeat4j.host.netlink;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The current state of a network interface.
 *
 * @param name the primary name, which the kernel reports
 * @param otherNames the alternative names ("altname" in "ip link")
 * @param mac empty if the interface has no 48-bit address, as with a tunnel
 * @param up the administrative state
 * @param carrier whether the interface is up and has a carrier
 * @param kind "veth", "bond", "vlan" and so on; empty for a physical interface
 */
public record InterfaceState(
        int index,
        String name,
        List<String> otherNames,
        Optional<MacAddress> mac,
        boolean up,
        boolean carrier,
        boolean loopback,
        String kind) {

    public InterfaceState {
        otherNames = List.copyOf(otherNames);
    }

    /** Creates the state of an interface without alternative names. */
    public InterfaceState(
            int index,
            String name,
            Optional<MacAddress> mac,
            boolean up,
            boolean carrier,
            boolean loopback,
            String kind) {
        this(index, name, List.of(), mac, up, carrier, loopback, kind);
    }

    /**
     * Finds an interface by its primary or an alternative name. Use this for all configured names.
     */
    public static Optional<InterfaceState> named(String name, Collection<InterfaceState> all) {
        return all.stream().filter(state -> state.isCalled(name)).findFirst();
    }

    public boolean isCalled(String wanted) {
        return name.equals(wanted) || otherNames.contains(wanted);
    }

    /** Returns all names, the primary one first. */
    public List<String> names() {
        return Stream.concat(Stream.of(name), otherNames.stream()).toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
