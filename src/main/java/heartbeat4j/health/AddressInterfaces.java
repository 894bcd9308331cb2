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

    /** Of addresses that name no interface, what was found; as large as haresources. */
    private final Map<AddressResource, Integer> places = new LinkedHashMap<>();

    /**
     * No place is known yet.
     *
     * @param emptyBridge whether nothing is plugged into a bridge of that name
     */
    AddressInterfaces(KnownInterfaces known, Predicate<String> emptyBridge) {
        this.known = known;
        this.emptyBridge = emptyBridge;
    }

    /** Where these belong must be looked for. */
    static List<AddressResource> placeless(List<Group> groups) {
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
     * An interface that is down has lost its routes, and those that are left lead past it: an
     * address belongs there all the same.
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

    /** One for each interface that is there, with the groups that have an address on it. */
    List<HealthConfig.Watch> watches(List<Group> groups, HealthConfig orders) {
        Map<String, Set<GroupName>> needed = new LinkedHashMap<>();
        for (Group group : orders.addressInterfaces() ? groups : List.<Group>of()) {
            for (AddressResource address : addresses(group)) {
                place(address)
                        .filter(at -> !at.loopback())
                        .map(at -> calledSo(at, orders))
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

    /** As a line of ha.cf calls it, if there is one. */
    private static String calledSo(InterfaceState at, HealthConfig orders) {
        return orders.watches().stream()
                .flatMap(watch -> name(watch.probe()).stream())
                .filter(at::isCalled)
                .findFirst()
                .orElse(at.name());
    }

    private static Optional<String> name(Probe probe) {
        return probe instanceof Probe.Interface(String name) ? Optional.of(name) : Optional.empty();
    }

    /**
     * Nobody asked for that watch, so it must not be in the way of a group that gives its interface
     * life itself: that sets it up with its address, opens the tunnel, or starts the machines that
     * are plugged into the bridge.
     */
    HealthProbe.Answer lenient(String name, HealthProbe.Answer seen) {
        boolean waits =
                InterfaceState.named(name, known.all()).filter(this::awaitsItsGroup).isPresent();
        return seen.good() || !waits ? seen : new HealthProbe.Answer(true, seen.words());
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
