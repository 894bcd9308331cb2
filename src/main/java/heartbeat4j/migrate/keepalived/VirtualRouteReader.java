package heartbeat4j.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.migrate.syntax.IpAddress;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Translates a line of virtual_routes or virtual_rules into the syntax of the ip command. */
final class VirtualRouteReader {
    private static final String ALL_V6 = "0:0:0:0:0:0:0:0/0";
    private static final String TYPES =
            "local|broadcast|multicast|anycast|blackhole|unreachable|prohibit|throw";

    /** The options of a route that take a value. */
    private static final String ROUTE_OPTIONS =
            "via|dev|weight|src|from|table|metric|priority|preference|scope|tos|dsfield|realms?"
                    + "|mtu|advmss|rtt|rttvar|rto_min|reordering|window|cwnd|initcwnd|initrwnd"
                    + "|ssthresh|hoplimit|features|quickack|congctl|pref|fastopen_no_cookie";

    /** The options of a rule that take a value, other than its priority. */
    private static final String RULE_OPTIONS =
            "from|to|tos|dsfield|fwmark|table|lookup|realms|goto|dev|iif|oif|uidrange|ipproto"
                    + "|sport|dport|suppress_prefixlength|suppress_ifgroup|type";

    private final Statement line;
    private final Remarks remarks;
    private final Deque<String> words = new ArrayDeque<>();
    private final List<String> options = new ArrayList<>();
    private final boolean tracked;
    private final boolean v6;

    /** The first reason why the line cannot be imported. */
    private Optional<String> obstacle = Optional.empty();

    private VirtualRouteReader(Statement line, Remarks remarks) {
        this.line = line;
        this.remarks = remarks;
        line.consumeAllWords().forEach(word -> words.add(word.text()));
        tracked = !words.contains("no_track");
        v6 = words.stream().anyMatch(word -> word.matches("inet6|default6|.*:.*:.*"));
        words.removeIf(word -> word.matches("no_track|inet6?"));
    }

    static Optional<VirtualRoute> readRoute(Statement line, Remarks remarks) {
        return new VirtualRouteReader(line, remarks).route();
    }

    static Optional<VirtualRoute> readRule(Statement line, GlobalDefs globals, Remarks remarks) {
        return new VirtualRouteReader(line, remarks).rule(globals);
    }

    /** keepalived accepts the destination anywhere in the line; IProute needs it first. */
    private Optional<VirtualRoute> route() {
        List<String> head = new ArrayList<>(words.remove("append") ? List.of("append") : List.of());
        List<String> destinations = new ArrayList<>();
        boolean hasType = false;
        while (!words.isEmpty()) {
            String word = words.remove();
            switch (word) {
                case "to", "add", "prepend", "unicast" -> {}
                case "gw" -> copyOption("via");
                case "oif" -> copyOption("dev");
                case "nexthop", "onlink" -> options.add(word);
                case "proto", "protocol" -> skipProtocol();
                case "or" ->
                        refuse("\"or\" is not supported; use nexthop via ADDRESS for each gateway");
                case "default", "default6", "any", "all" ->
                        destinations.add(v6 ? ALL_V6 : "default");
                case String _ when word.matches(TYPES) -> {
                    head.add(word);
                    hasType = true;
                }
                case String _ when word.matches(ROUTE_OPTIONS) -> copyOption(word);
                case String _ when addressOf(word).isPresent() -> destinations.add(expand(word));
                default -> refuseWord(word);
            }
        }
        if (destinations.size() != 1) {
            refuse("a route needs exactly one destination");
        } else if (!hasType && !options.contains("via") && !options.contains("dev")) {
            refuse("a route needs a gateway or an interface");
        } else if (v6 && !destinations.getFirst().contains(":")) {
            refuse("an IPv4 route with an IPv6 gateway is not supported");
        }
        head.addAll(destinations);
        List<String> devices = tracked ? devices() : List.of();
        return result(head, !devices.isEmpty(), devices);
    }

    private List<String> devices() {
        return IntStream.range(1, options.size())
                .filter(i -> options.get(i - 1).equals("dev"))
                .mapToObj(options::get)
                .toList();
    }

    private Optional<VirtualRoute> rule(GlobalDefs globals) {
        while (!words.isEmpty()) {
            String word = words.remove();
            switch (word) {
                case "priority", "preference", "pref", "order" -> copyOption("priority");
                case "not", "l3mdev", "nop", "blackhole", "unreachable", "prohibit" ->
                        options.add(word);
                case "protocol" -> skipProtocol();
                case String _ when word.matches(RULE_OPTIONS) -> copyOption(word);
                default -> refuseWord(word);
            }
        }
        if (!options.contains("priority")) {
            options.addAll(List.of("priority", Integer.toString(globals.nextRulePriority--)));
        }
        // IProute derives the address family from the addresses.
        boolean needsAddress = v6 && options.stream().noneMatch(word -> word.contains(":"));
        return result(
                needsAddress ? List.of("rule", "from", ALL_V6) : List.of("rule"),
                tracked,
                List.of());
    }

    private void copyOption(String name) {
        options.add(name);
        if ("lock".equals(words.peek())) {
            options.add(words.remove());
        }
        if (words.isEmpty()) {
            refuse(name + " needs a value");
        } else {
            options.add(expand(words.remove()));
        }
    }

    private void skipProtocol() {
        words.poll();
        remarks.reportDifferent(
                line.place(),
                "%s: the protocol is now 194, by which IProute recognises its"
                        + " entries; adjust any routing daemon that filters on it",
                ConfigText.printable(line.textWithoutBlock()));
    }

    /** Writes an IPv6 address in full, because "::" separates the arguments of a resource. */
    private String expand(String word) {
        String length = word.substring(ConfigText.beforeAnyOf("/", word).length());
        String text = addressOf(word).map(address -> address.text() + length).orElse(word);
        if (!text.matches("[\\w./@-]+(:[\\w./@-]+)*")) {
            refuseWord(word);
        }
        return text;
    }

    private static Optional<IpAddress> addressOf(String prefix) {
        return IpAddress.parse(ConfigText.beforeAnyOf("/", prefix));
    }

    private void refuseWord(String word) {
        refuse(
                ConfigText.quoted(word)
                        + " is not supported; add this entry with a resource script");
    }

    private void refuse(String reason) {
        obstacle = obstacle.or(() -> Optional.of(reason));
    }

    private Optional<VirtualRoute> result(
            List<String> head, boolean restored, List<String> devices) {
        if (obstacle.isPresent()) {
            remarks.reportOmitted(
                    line.place(),
                    "%s: %s",
                    ConfigText.printable(line.textWithoutBlock()),
                    obstacle.get());
            return Optional.empty();
        }
        options.addAll(0, head);
        return Optional.of(new VirtualRoute(line.place(), options, restored, devices));
    }
}
