package heartbeat4j.config.hacf;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.config.syntax.ValueParser.Int;
import heartbeat4j.diagnostics.Problems.Place;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Parses the medium directives that take the whole line as their arguments. */
final class LineMedia {
    /** With more hops a packet would leave the site; Heartbeat has the same limit. */
    private static final int HOPS_MAX = 4;

    private final ConfigDraft draft;

    LineMedia(ConfigDraft draft) {
        this.draft = draft;
    }

    void apply(Place place, Directive directive, List<String> words) {
        if (words.isEmpty()) {
            place.error("%s needs %s", directive, directive.grammar());
            return;
        }
        switch (directive) {
            case UCAST -> ucast(place, words);
            case UCAST6 -> ucast6(place, words);
            case MCAST -> mcast(place, words);
            case MCAST6 -> mcast6(place, words);
            case PING_GROUP -> pingGroup(place, words);
            default -> throw new IllegalStateException("medium " + directive + " has no rule");
        }
    }

    private int portOf(Directive type) {
        return draft.portOfType.computeIfAbsent(type, _ -> draft.udpport());
    }

    private void ucast(Place place, List<String> words) {
        int port = portOf(Directive.UCAST);
        String device = words.getFirst();
        if (words.size() < 2) {
            place.error(
                    "ucast needs INTERFACE PEER%s",
                    IpParser.strict(device).isPresent()
                            ? "; write for example \"ucast eth0 " + device + "\""
                            : "; add the address of the other node");
            return;
        }
        Optional<Inet4Address> peer = IpParser.v4(words.get(1), draft.hostFacts);
        if (peer.isEmpty() && !ListMedia.acceptUnresolved(place, Directive.UCAST, words.get(1))) {
            place.error(
                    "ucast %s: unknown host %s; write its address, or add it to /etc/hosts",
                    ConfigText.quoted(device), ConfigText.quoted(words.get(1)));
            return;
        }
        peer.ifPresent(address -> warnOfShortAddress(place, words.get(1), address));
        if (words.size() > 2) {
            place.warn("ucast: only one peer per line; further arguments are ignored");
        }
        if (InterfaceValidator.validate(draft, place, Directive.UCAST, device)) {
            draft.addMedium(place, new MediumConfig.Ucast(device, words.get(1), peer, port));
        }
    }

    private static void warnOfShortAddress(Place place, String text, Inet4Address address) {
        if (Character.isDigit(text.charAt(0))
                && IpParser.classic(text).isPresent()
                && !text.equals(address.getHostAddress())) {
            place.warn("%s means %s", ConfigText.quoted(text), address.getHostAddress());
        }
    }

    private void ucast6(Place place, List<String> words) {
        int port = portOf(Directive.UCAST6);
        String device = words.getFirst();
        if (words.size() < 2) {
            place.error("ucast6 needs INTERFACE ADDRESS; add the address of the other node");
            return;
        }
        Optional<Inet6Address> address = zoned(place, device, words.get(1));
        if (address.isEmpty()) {
            place.error(
                    "ucast6 %s is not the IPv6 address of a host", ConfigText.quoted(words.get(1)));
        } else if (address.get().isAnyLocalAddress()
                || address.get().isLoopbackAddress()
                || address.get().isMulticastAddress()) {
            place.error(
                    "ucast6 %s is not the address of another host",
                    ConfigText.quoted(words.get(1)));
        } else if (InterfaceValidator.validate(draft, place, Directive.UCAST6, device)) {
            draft.addMedium(place, new MediumConfig.Ucast6(device, address.get(), port));
        }
    }

    /** A zone, as in fe80::1%eth0, must be that of the line's own interface. */
    private static Optional<Inet6Address> zoned(Place place, String device, String text) {
        int percent = text.indexOf('%');
        if (percent < 0) {
            return IpParser.v6(text);
        }
        if (!text.substring(percent + 1).equals(device)) {
            place.error(
                    "ucast6: address %s has a zone other than %s",
                    ConfigText.quoted(text), ConfigText.quoted(device));
        }
        return IpParser.v6(text.substring(0, percent));
    }

    private void mcast(Place place, List<String> words) {
        if (!complete(place, Directive.MCAST, words)) {
            return;
        }
        String device = words.getFirst();
        Optional<Inet4Address> group =
                IpParser.strict(words.get(1)).filter(Inet4Address::isMulticastAddress);
        Optional<Integer> port = wrapped(place, "mcast port", words.get(2), 16, 1, 65535);
        Optional<Integer> ttl = wrapped(place, "mcast ttl", words.get(3), 8, 0, HOPS_MAX);
        Optional<Integer> loop = wrapped(place, "mcast loop", words.get(4), 8, 0, 1);
        if (group.isEmpty()) {
            place.error(
                    "mcast group %s is not an address from 224.0.0.0 to 239.255.255.255",
                    ConfigText.quoted(words.get(1)));
        }
        boolean good = group.isPresent() && port.isPresent() && ttl.isPresent() && loop.isPresent();
        if (InterfaceValidator.validate(draft, place, Directive.MCAST, device) && good) {
            draft.addMedium(
                    place,
                    new MediumConfig.Mcast(
                            device, group.get(), port.get(), ttl.get(), loop.get() == 1));
        }
    }

    private static boolean complete(Place place, Directive directive, List<String> words) {
        String grammar = directive.grammar();
        int wanted = ConfigText.words(grammar).size();
        if (words.size() < wanted) {
            place.error(
                    "%s needs %s; %s is missing",
                    directive, grammar, ConfigText.words(grammar).get(words.size()));
        } else if (words.size() > wanted) {
            place.warn("%s: arguments after the first %d are ignored", directive, wanted);
        }
        return words.size() >= wanted;
    }

    /** Truncates a number to {@code bits} as C does; an error if the result is out of range. */
    private static Optional<Integer> wrapped(
            Place place, String what, String text, int bits, int least, int most) {
        Int number = ValueParser.integer(text);
        int value = number.value() & ((1 << bits) - 1);
        if (value < least || value > most) {
            place.error("%s %s is not from %d to %d", what, ConfigText.quoted(text), least, most);
            return Optional.empty();
        }
        if (!number.clean() || value != number.value()) {
            place.warn("%s %s is read as %d", what, ConfigText.quoted(text), value);
        }
        return Optional.of(value);
    }

    private void mcast6(Place place, List<String> words) {
        if (!complete(place, Directive.MCAST6, words)) {
            return;
        }
        String device = words.getFirst();
        Optional<Inet6Address> group = IpParser.v6(words.get(1)).filter(LineMedia::isValidGroup);
        Optional<Integer> port = servicePort(place, words.get(2));
        Optional<Integer> hops = wrapped(place, "mcast6 hops", words.get(3), 8, 0, HOPS_MAX);
        Optional<Integer> loop = wrapped(place, "mcast6 loop", words.get(4), 8, 0, 1);
        if (group.isEmpty()) {
            place.error(
                    "mcast6 group %s is not a multicast address of link, site or organization, such"
                            + " as ff12::1:2:3:4",
                    ConfigText.quoted(words.get(1)));
        }
        boolean good =
                group.isPresent() && port.isPresent() && hops.isPresent() && loop.isPresent();
        if (InterfaceValidator.validate(draft, place, Directive.MCAST6, device) && good) {
            draft.addMedium(
                    place,
                    new MediumConfig.Mcast6(
                            device, group.get(), port.get(), hops.get(), loop.get() == 1));
        }
    }

    /** Requires scope 2, 4, 5 or 8, no flag other than "transient", and a non-zero group ID. */
    private static boolean isValidGroup(Inet6Address address) {
        byte[] bytes = address.getAddress();
        int flags = (bytes[1] & 0xf0) >> 4;
        int scope = bytes[1] & 0x0f;
        boolean numbered = false;
        for (int i = 2; i < bytes.length; i++) {
            numbered |= bytes[i] != 0;
        }
        return address.isMulticastAddress()
                && flags <= 1
                && List.of(2, 4, 5, 8).contains(scope)
                && numbered;
    }

    private Optional<Integer> servicePort(Place place, String text) {
        if (text.matches("[0-9]+")) {
            return wrapped(place, "mcast6 port", text, 16, 1, 65535);
        }
        OptionalInt port = draft.hostFacts.servicePort(text);
        if (port.isEmpty()) {
            place.error(
                    "mcast6 port %s is neither a number nor a service", ConfigText.quoted(text));
            return Optional.empty();
        }
        return Optional.of(port.getAsInt());
    }

    private void pingGroup(Place place, List<String> words) {
        if (words.size() < 2) {
            place.error("ping_group needs NAME HOST ...; add the hosts of the group");
            return;
        }
        List<String> hosts = words.subList(1, words.size());
        for (String host : hosts) {
            if (IpParser.v4(host, draft.hostFacts).isEmpty()) {
                place.warn(
                        "ping_group %s: unknown host %s %s",
                        ConfigText.quoted(words.getFirst()),
                        ConfigText.quoted(host),
                        host.contains(",")
                                ? "will never reply; separate the hosts with spaces"
                                : "is looked up again while heartbeat runs");
            }
        }
        if (ListMedia.countPingNode(draft, place, words.getFirst())) {
            draft.addMedium(place, new MediumConfig.PingGroup(words.getFirst(), hosts));
        }
    }
}
