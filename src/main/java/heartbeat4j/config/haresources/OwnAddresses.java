package heartbeat4j.config.haresources;

import heartbeat4j.config.hacf.ConfigDraft;
import heartbeat4j.config.host.NetworkSettings;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostAddress;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.core.NodeName;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds virtual IPs that are also a node's own address: stopping or taking over their group would
 * take that host off the network.
 *
 * <p>That an address is on an interface proves nothing, since a daemon that was killed or exchanged
 * leaves floating ones there. An error needs two signs that do not go together with a floating
 * address; a configuration that merely looks odd is warned of.
 */
final class OwnAddresses {
    private static final String OFF_THE_NETWORK =
            ": a group that takes or gives it cuts a host off the network. Name an address that no"
                    + " host has of its own";

    private final ConfigDraft draft;
    private final Set<InetAddress> floating = new HashSet<>();
    private final Set<InetAddress> onLoopback = new HashSet<>();
    private final List<HostAddress> here;
    private final Map<InetAddress, HostAddress> places = new HashMap<>();
    private final Map<String, String> mainNames = new HashMap<>();
    private final NetworkSettings settings;

    /** By interface, what the unicast lines name there. */
    private final Map<String, Set<InetAddress>> unicast = new TreeMap<>();

    /** Their answers tell whether the network works. */
    private final Set<InetAddress> asked = new HashSet<>();

    private OwnAddresses(ConfigDraft draft, List<FloatingAddress> all) {
        this.draft = draft;
        draft.tiebreakers.forEach(host -> asked.add(InetAddress.ofLiteral(host.text())));
        all.forEach(address -> floating.add(address.address()));
        List<HostAddress> every = draft.surroundings.addresses();
        this.here = every.stream().filter(a -> !a.loopback()).toList();
        here.forEach(a -> places.putIfAbsent(a.address(), a));
        every.stream().filter(HostAddress::loopback).forEach(a -> onLoopback.add(a.address()));
        this.settings = NetworkSettings.read(draft.surroundings);
        for (MediumConfig medium : draft.media) {
            switch (medium) {
                case MediumConfig.Ucast m -> add(m.networkInterface(), m.address());
                case MediumConfig.Ucast6 m -> add(m.networkInterface(), m.address());
                case MediumConfig.Ping m -> asked.add(m.address());
                case MediumConfig.Ping6 m -> asked.add(m.address());
                default -> {}
            }
        }
    }

    private void add(String networkInterface, InetAddress address) {
        unicast.computeIfAbsent(mainName(networkInterface), _ -> new HashSet<>()).add(address);
    }

    /** An interface may be written by another name of its own. */
    private String mainName(String networkInterface) {
        return mainNames.computeIfAbsent(
                networkInterface,
                name ->
                        draft.surroundings
                                .networkInterface(name)
                                .map(HostFacts.NetworkInterface::name)
                                .orElse(name));
    }

    static void judge(ConfigDraft draft, List<FloatingAddress> all) {
        if (!all.isEmpty()) {
            OwnAddresses own = new OwnAddresses(draft, all);
            all.forEach(own::judge);
        }
    }

    private void judge(FloatingAddress address) {
        if (asked.contains(address.address())) {
            address.place()
                    .warn(
                            "%s is also the address of a ping or tiebreaker line in ha.cf: the node"
                                    + " that has it always reaches it. Name a router there",
                            address);
        }
        if (onLoopback.contains(address.address())) {
            return; // A real server of a balancer answers for it without having it.
        }
        Optional<HostAddress> place = Optional.ofNullable(places.get(address.address()));
        Optional<String> link = linkTo(address.address());
        if (link.isPresent()) {
            named(address, place, link.get());
        } else if (place.isPresent()) {
            present(address, place.get());
        } else {
            absent(address);
        }
    }

    private Optional<String> linkTo(InetAddress address) {
        return unicast.entrySet().stream()
                .filter(link -> link.getValue().contains(address))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Heartbeats are sent to it. */
    private void named(FloatingAddress address, Optional<HostAddress> place, String link) {
        String line = "the unicast line for %s in ha.cf".formatted(link);
        if (place.filter(p -> p.first() || isAlone(p)).isPresent()) {
            address.place()
                    .error(
                            "%s is this host's own address, as %s says%s",
                            address, line, OFF_THE_NETWORK);
        } else if (place.isEmpty() && !reachesAllWithout(link)) {
            address.place()
                    .error(
                            "%s is another node's own address, as %s says%s",
                            address, line, OFF_THE_NETWORK);
        } else {
            address.place()
                    .warn(
                            "%s stands in %s too: heartbeats go to addresses that stay with their"
                                    + " node. If it is a node's own address, name another one here",
                            address, line);
        }
    }

    /** Whether the interface has nothing else that could be the host's own. */
    private boolean isAlone(HostAddress place) {
        return here.stream()
                .filter(a -> a.networkInterface().equals(place.networkInterface()))
                .filter(a -> a.address().getClass() == place.address().getClass())
                .allMatch(a -> floating.contains(a.address()) || a.address().isLinkLocalAddress());
    }

    /** Whether that link names each other node by an address that does not float. */
    private boolean reachesAllWithout(String link) {
        long others =
                unicast.get(link).stream()
                        .filter(a -> !floating.contains(a))
                        .filter(a -> !places.containsKey(a))
                        .count();
        return others >= draft.nodes.size() - 1;
    }

    private void present(FloatingAddress address, HostAddress place) {
        Optional<String> file = settings.fileOf(address.address());
        String written = address.argument().interfaceName();
        boolean sameInterface =
                written.isEmpty() || mainName(written).equals(place.networkInterface());
        if (file.isPresent() && place.first() && sameInterface) {
            address.place()
                    .error(
                            "%s is this host's own address: %s gives it to %s%s",
                            address, file.get(), place.networkInterface(), OFF_THE_NETWORK);
        } else if (file.isPresent()) {
            alsoAtBoot(address, file.get());
        } else if (sameInterface && carriesLink(place) && isAlone(place)) {
            address.place()
                    .warn(
                            "%s is the only address of %s, and heartbeats go out there. If it is"
                                    + " the host's own one, name another one here",
                            address, place.networkInterface());
        } else {
            absent(address);
        }
    }

    private boolean carriesLink(HostAddress place) {
        return draft.media.stream()
                .flatMap(medium -> medium.link().stream())
                .anyMatch(link -> mainName(link.text()).equals(place.networkInterface()));
    }

    private static void alsoAtBoot(FloatingAddress address, String file) {
        address.place()
                .warn(
                        "%s is given to this host at boot too, by %s: then two hosts have it. Take"
                                + " it out there",
                        address, file);
    }

    private void absent(FloatingAddress address) {
        Optional<String> file = settings.fileOf(address.address());
        Optional<NodeName> node =
                draft.nodes.stream()
                        .filter(n -> settings.isNamed(address.address(), n.text()))
                        .findFirst();
        if (file.isPresent()) {
            alsoAtBoot(address, file.get());
        } else if (node.isPresent()) {
            address.place()
                    .warn(
                            "%s is the address of node %s in /etc/hosts. If that host has it of its"
                                    + " own, name another one here",
                            address, ConfigText.quoted(node.get().text()));
        }
    }
}
