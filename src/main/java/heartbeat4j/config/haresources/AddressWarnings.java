package heartbeat4j.config.haresources;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostAddress;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.config.syntax.Netmasks;
import heartbeat4j.core.resource.AddressArgument;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.diagnostics.Problems.Place;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Warns about virtual IPs in haresources that cannot be added or would be unreachable. */
final class AddressWarnings {
    /** The kernel's limit for an address label. */
    private static final int LABEL_BYTES_MAX = 15;

    private final HostFacts host;
    private final List<FloatingAddress> all = new ArrayList<>();
    private final Map<InetAddress, FloatingAddress> first = new HashMap<>();

    /** Cached, because an interface lookup is slow on a host with many interfaces. */
    private final Map<String, Optional<String>> mainNames = new HashMap<>();

    /** The first address of each interface; a short list. */
    private final List<HostAddress> networks;

    AddressWarnings(HostFacts host) {
        this.host = host;
        this.networks = host.addresses().stream().filter(HostAddress::first).toList();
    }

    /** The syntactically valid virtual IPs, in file order. */
    List<FloatingAddress> all() {
        return all;
    }

    void on(Place place, Resource resource, AddressArgument argument) {
        String shown = ConfigText.quoted(resource.text());
        if (resource.text().contains(",")) {
            place.warn("%s: resources are separated by spaces, not by commas", shown);
            return;
        }
        Optional<FloatingAddress> read =
                FloatingAddress.of(place, resource.text(), withPrimaryName(argument));
        if (read.isEmpty()) {
            place.warn(
                    "%s: %s is not an %s address",
                    shown, ConfigText.quoted(argument.address()), argument.v6() ? "IPv6" : "IPv4");
            return;
        }
        all.add(read.get());
        mask(read.get(), shown);
        kind(read.get(), shown);
        device(place, argument, shown);
        repeated(read.get());
    }

    /** Replaces an alternative interface name by the primary one, which the kernel reports. */
    private AddressArgument withPrimaryName(AddressArgument argument) {
        return mainName(argument.interfaceName()).map(argument::at).orElse(argument);
    }

    private Optional<String> mainName(String name) {
        return name.isEmpty()
                ? Optional.empty()
                : mainNames.computeIfAbsent(
                        name, n -> host.networkInterface(n).map(there -> there.name()));
    }

    private static void mask(FloatingAddress address, String shown) {
        AddressArgument argument = address.argument();
        if (argument.mask().isEmpty() || address.prefix().isPresent()) {
            return;
        }
        boolean bits = Netmasks.prefix(argument.mask()).isPresent();
        boolean dotted = IpParser.decimal(argument.mask()).isPresent();
        address.place()
                .warn(
                        bits
                                ? "%s: a netmask has 1 to %d bits"
                                : dotted
                                        ? "%s: the netmask is not contiguous; write 1 to %d bits"
                                                + " instead"
                                        : "%s: invalid netmask; write 1 to %d bits",
                        shown,
                        argument.v6() ? 128 : 32);
    }

    /** Warns about addresses at which no host can be reached. */
    private void kind(FloatingAddress floating, String shown) {
        InetAddress address = floating.address();
        Place place = floating.place();
        boolean zeros = floating.v4() && floating.argument().address().matches("(.*\\.)?0\\d.*");
        if (address.isLoopbackAddress()) {
            place.warn("%s: a loopback address is unreachable from other hosts", shown);
        } else if (address.isMulticastAddress() || address.isAnyLocalAddress()) {
            place.warn("%s: no host can have the address %s", shown, floating);
        } else if (zeros) {
            place.warn("%s: write %s, without leading zeros", shown, floating);
        } else if (floating.v4()) {
            edge(floating, shown);
        }
    }

    private void edge(FloatingAddress floating, String shown) {
        OptionalInt prefix = floating.prefix();
        if (prefix.isEmpty()) {
            prefix =
                    networks.stream()
                            .filter(own -> own.address() instanceof Inet4Address)
                            .filter(own -> !floating.isElsewhere(own.networkInterface()))
                            .filter(own -> isNear(own, floating.address()))
                            .mapToInt(HostAddress::prefix)
                            .max();
        }
        if (prefix.isEmpty() || prefix.getAsInt() > 30) {
            return;
        }
        for (boolean ones : new boolean[] {false, true}) {
            if (Netmasks.isEdge(floating.address(), prefix.getAsInt(), ones)) {
                floating.place()
                        .warn(
                                "%s: with a netmask of %d bits %s is the %s; no host can use it",
                                shown,
                                prefix.getAsInt(),
                                floating,
                                ones ? "broadcast address" : "network address");
            }
        }
    }

    private static boolean isNear(HostAddress own, InetAddress address) {
        return Netmasks.sameNetwork(own.address(), address, own.prefix());
    }

    private void device(Place place, AddressArgument argument, String shown) {
        String name = argument.interfaceName();
        String label = name + ":" + argument.label();
        if (!argument.label().isEmpty() && label.length() > LABEL_BYTES_MAX) {
            place.warn(
                    "%s: the label %s has %d characters, but the kernel allows %d; shorten it",
                    shown, ConfigText.quoted(label), label.length(), LABEL_BYTES_MAX);
        }
        if (name.isEmpty() || mainName(name).isPresent()) {
            return;
        }
        List<String> known =
                networks.stream().map(HostAddress::networkInterface).distinct().toList();
        place.warn(
                "%s: there is no interface %s now%s",
                shown, ConfigText.quoted(name), ConfigText.didYouMean(name, known));
    }

    private void repeated(FloatingAddress address) {
        FloatingAddress before = first.putIfAbsent(address.address(), address);
        if (before == null) {
            return;
        }
        boolean same = before.place().line() == address.place().line();
        address.place()
                .warn(
                        "%s also appears in %s, as %s%s",
                        address,
                        same ? "this line" : "line " + before.place().line(),
                        ConfigText.quoted(before.text()),
                        same
                                ? ""
                                : ": both groups must run on the same node; list all services of a"
                                        + " virtual IP in one line");
    }
}
