package heartbeat4j.config.haresources;

import heartbeat4j.config.model.AddressFault;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostAddress;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.config.syntax.Netmasks;
import heartbeat4j.core.resource.AddressArgument;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.diagnostics.Problem;
import heartbeat4j.diagnostics.Problems.Place;
import heartbeat4j.diagnostics.Severity;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** Warns about virtual IPs in haresources that cannot be added or would be unreachable. */
final class AddressWarnings {
    /** The kernel's limit for an address label. */
    private static final int LABEL_BYTES_MAX = 15;

    /** Text that was meant as an IPv4 address, such as 198.51.100/24. */
    private static final Pattern LIKE_ADDRESS =
            Pattern.compile("\\d\\w{0,3}([.,]\\w{0,6}){2,5}(/.*)?");

    private static final Pattern LIKE_ADDRESS_SCRIPT = Pattern.compile("(?i)ip(v6)?ad\\w*(:.*)?");

    private final HostFacts host;
    private final List<AddressFault> faults = new ArrayList<>();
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

    List<AddressFault> faults() {
        return faults;
    }

    void on(Place place, Resource resource, AddressArgument argument) {
        String text = resource.text();
        if (text.contains(",")) {
            malformed(place, text, "resources are separated by spaces, not by commas");
            return;
        }
        Optional<FloatingAddress> read = FloatingAddress.of(place, text, withPrimaryName(argument));
        if (read.isEmpty()) {
            String cause =
                    "%s is not an %s address"
                            .formatted(
                                    ConfigText.quoted(argument.address()),
                                    argument.v6() ? "IPv6" : "IPv4");
            // An operator's own address script may resolve a host name.
            fault(place, text, cause, !IpParser.isHostName(argument.address()));
            return;
        }
        all.add(read.get());
        mask(read.get());
        kind(read.get(), ConfigText.quoted(text));
        device(place, argument, text);
        repeated(read.get());
    }

    /** Reports a missing script, which may be a mistyped address or address script. */
    void onMissingScript(Place place, Resource resource, String finding) {
        String address = ConfigText.untilFirst("/", resource.text());
        if (LIKE_ADDRESS.matcher(resource.script()).matches()) {
            malformed(
                    place, resource.text(), ConfigText.quoted(address) + " is not an IPv4 address");
        } else if (IpParser.v6(address).isPresent()
                || LIKE_ADDRESS_SCRIPT.matcher(resource.script()).matches()) {
            report(place, resource, finding, false);
        } else {
            place.warn("%s", finding);
        }
    }

    /** Without a named interface, a route selects one. Another virtual IP may add that route. */
    void checkRoutes() {
        List<FloatingAddress> remote =
                all.stream()
                        .filter(it -> it.argument().interfaceName().isEmpty())
                        .filter(it -> networks.stream().noneMatch(own -> isNear(own, it.address())))
                        .toList();
        List<InetAddress> unrouted =
                host.withoutRoute(remote.stream().map(FloatingAddress::address).toList());
        for (FloatingAddress address : remote) {
            if (unrouted.contains(address.address())
                    && all.stream().noneMatch(other -> addsRoute(other, address))) {
                unusable(
                        address.place(),
                        address.text(),
                        "no interface has a route to it now; correct it, or name the interface");
            }
        }
    }

    private static boolean addsRoute(FloatingAddress other, FloatingAddress to) {
        return !other.argument().interfaceName().isEmpty()
                && other.prefix().isPresent()
                && Netmasks.sameNetwork(other.address(), to.address(), other.prefix().getAsInt());
    }

    private void malformed(Place place, String resource, String cause) {
        fault(place, resource, cause, true);
    }

    private void unusable(Place place, String resource, String cause) {
        fault(place, resource, cause, false);
    }

    private void fault(Place place, String resource, String cause, boolean malformed) {
        report(
                place,
                Resource.parse(resource),
                ConfigText.quoted(resource) + ": " + cause,
                malformed);
    }

    private void report(Place place, Resource resource, String text, boolean malformed) {
        place.warn("%s", text);
        var warning = new Problem(place.file(), place.line(), Severity.WARNING, text);
        faults.add(new AddressFault(resource, warning, malformed));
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

    private void mask(FloatingAddress address) {
        AddressArgument argument = address.argument();
        if (argument.mask().isEmpty() || address.prefix().isPresent()) {
            return;
        }
        boolean bits = Netmasks.prefix(argument.mask()).isPresent();
        boolean dotted = IpParser.decimal(argument.mask()).isPresent();
        String range = "1 to %d bits".formatted(argument.v6() ? 128 : 32);
        String cause =
                bits
                        ? "a netmask has " + range
                        : dotted
                                ? "the netmask is not contiguous; write " + range + " instead"
                                : "invalid netmask; write " + range;
        // The kernel accepts a netmask of zero bits.
        fault(address.place(), address.text(), cause, !argument.mask().matches("[0.]+"));
    }

    /** Warns about addresses at which no host can be reached. */
    private void kind(FloatingAddress floating, String shown) {
        InetAddress address = floating.address();
        Place place = floating.place();
        boolean zeros = floating.v4() && floating.argument().address().matches("(.*\\.)?0\\d.*");
        if (address.isLoopbackAddress()) {
            place.warn("%s: a loopback address is unreachable from other hosts", shown);
        } else if (address.isMulticastAddress() || address.isAnyLocalAddress()) {
            unusable(place, floating.text(), "no host can have the address " + floating);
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

    private void device(Place place, AddressArgument argument, String text) {
        String name = argument.interfaceName();
        String label = name + ":" + argument.label();
        if (!argument.label().isEmpty() && label.length() > LABEL_BYTES_MAX) {
            unusable(
                    place,
                    text,
                    "the label %s has %d characters, but the kernel allows %d; shorten it"
                            .formatted(ConfigText.quoted(label), label.length(), LABEL_BYTES_MAX));
        }
        String broadcast = argument.broadcast();
        if (!broadcast.matches("[+-]?") && IpParser.classic(broadcast).isEmpty()) {
            unusable(place, text, ConfigText.quoted(broadcast) + " is not a broadcast address");
        }
        if (name.isEmpty() || mainName(name).isPresent()) {
            return;
        }
        List<String> known =
                networks.stream().map(HostAddress::networkInterface).distinct().toList();
        unusable(
                place,
                text,
                "there is no interface %s now%s"
                        .formatted(ConfigText.quoted(name), ConfigText.didYouMean(name, known)));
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
