package heartbeat4j.host.netlink;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A network interface as the kernel has it now.
 *
 * @param name the main one, by which the kernel tells of it
 * @param otherNames by which it can be called as well: "altname" in the words of "ip link"
 * @param mac empty where the interface has none of the usual length, as a tunnel
 * @param up as an administrator set it
 * @param carrier whether it is up and its cable, or what stands for one, leads somewhere
 * @param kind "veth", "bond", "vlan"...; empty for a card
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

    /** One with a single name. */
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
     * The interface that an operator means by a name: the only place where such names are compared.
     */
    public static Optional<InterfaceState> named(String name, Collection<InterfaceState> all) {
        return all.stream().filter(state -> state.isCalled(name)).findFirst();
    }

    public boolean isCalled(String wanted) {
        return name.equals(wanted) || otherNames.contains(wanted);
    }

    /** All, the main one first. */
    public List<String> names() {
        return Stream.concat(Stream.of(name), otherNames.stream()).toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
