package heartbeat4j.health;

import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.Probe;
import heartbeat4j.core.CheckName;
import heartbeat4j.core.policy.Check;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.host.address.AddressResource;
import heartbeat4j.host.netlink.InterfaceState;
import heartbeat4j.vip.KnownInterfaces;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks the interfaces of the virtual IPs, so that they are monitored without a directive in
 * ha.cf. Used on the event loop's thread.
 */
final class AddressInterfaces {
    private final KnownInterfaces known;
    private final Predicate<String> emptyBridge;

    /** The interface index found for each address that names none; bounded by haresources. */
    private final Map<AddressResource, Integer> places = new LinkedHashMap<>();

    /**
     * Starts with no interface known.
     *
     * @param emptyBridge whether the bridge of that name has no ports
     */
    AddressInterfaces(KnownInterfaces known, Predicate<String> emptyBridge) {
        this.known = known;
        this.emptyBridge = emptyBridge;
    }

    /** The addresses that name no interface, which must be looked up by route. */
    static List<AddressResource> withoutInterface(List<Group> groups) {
        return groups.stream()
                .flatMap(group -> addresses(group).stream())
                .filter(address -> address.interfaceName().isEmpty())
                .toList();
    }

    private static List<AddressResource> addresses(Group group) {
        List<AddressResource> addresses = new ArrayList<>();
        for (Resource resource : group.resources()) {
            AddressResource.of(resource).ifPresent(addresses::add);
        }
        return addresses;
    }

    /**
     * Records the lookup results. An address stays assigned to an interface without carrier,
     * although the remaining routes may now point to another one.
     */
    void found(Collection<AddressResource> asked, Map<AddressResource, Integer> now) {
        places.keySet().retainAll(asked);
        for (AddressResource address : asked) {
            boolean kept = known(places.get(address)).filter(at -> !at.carrier()).isPresent();
            Integer place = now.get(address);
            if (!kept && place != null) {
                places.put(address, place);
            }
        }
    }

    private Optional<InterfaceState> known(Integer index) {
        return known.all().stream().filter(it -> index != null && index == it.index()).findFirst();
    }

    /** One health check per existing interface, for the groups that have an address on it. */
    List<HealthConfig.Watch> watches(List<Group> groups, HealthConfig config) {
        Map<String, Set<GroupName>> needed = new LinkedHashMap<>();
        for (Group group : config.addressInterfaces() ? groups : List.<Group>of()) {
            for (AddressResource address : addresses(group)) {
                place(address)
                        .map(this::uplink)
                        .filter(at -> !at.loopback())
                        .map(at -> configuredName(at, config))
                        .filter(CheckName::isValid)
                        .ifPresent(
                                name ->
                                        needed.computeIfAbsent(name, _ -> new LinkedHashSet<>())
                                                .add(group.name()));
            }
        }
        List<HealthConfig.Watch> watches = new ArrayList<>();
        needed.forEach(
                (name, its) -> {
                    List<GroupName> some =
                            its.size() == groups.size() ? List.of() : List.copyOf(its);
                    watches.add(
                            new HealthConfig.Watch(
                                    new Probe.Interface(name),
                                    new Check(
                                            new CheckName(name), 1, 1, OptionalInt.empty(), some)));
                });
        return watches;
    }

    private Optional<InterfaceState> place(AddressResource address) {
        return address.interfaceName().isPresent()
                ? InterfaceState.named(address.interfaceName().get(), known.all())
                : known(places.get(address));
    }

    /** A bond survives the loss of a port, whereas guests keep the carrier of a bridge up. */
    private InterfaceState uplink(InterfaceState at) {
        return known(at.master()).filter(master -> !master.kind().equals("bridge")).orElse(at);
    }

    /** The name that ha.cf uses for the interface, or else its primary name. */
    private static String configuredName(InterfaceState at, HealthConfig config) {
        return config.watches().stream()
                .flatMap(watch -> name(watch.probe()).stream())
                .filter(at::isCalled)
                .findFirst()
                .orElse(at.name());
    }

    private static Optional<String> name(Probe probe) {
        return probe instanceof Probe.Interface(String name) ? Optional.of(name) : Optional.empty();
    }

    /**
     * Relaxes an implicit check so that it does not block a group which activates the interface
     * itself, by bringing it up, opening the tunnel or starting the guests on the bridge.
     */
    HealthProbe.Result lenient(String name, HealthProbe.Result seen) {
        boolean waits =
                InterfaceState.named(name, known.all()).filter(this::awaitsItsGroup).isPresent();
        return seen.good() || !waits ? seen : new HealthProbe.Result(true, seen.detail());
    }

    private boolean awaitsItsGroup(InterfaceState state) {
        return switch (state.kind()) {
            case "tun" -> true;
            case "bridge" -> emptyBridge.test(state.name()) || neverUp(state);
            default -> neverUp(state);
        };
    }

    private boolean neverUp(InterfaceState state) {
        return !state.up() && !known.wasUp(state);
    }
}
