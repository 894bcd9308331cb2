package heartbeat4j.cli.cluster;

import heartbeat4j.cli.agent.NodeNetwork;
import heartbeat4j.cli.agent.NodeNetwork.Address;
import heartbeat4j.cli.cluster.HaCfText.Line;
import heartbeat4j.cli.remote.NodeException;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds a member to the text of the files, or removes one. A repeated edit changes nothing. */
final class MemberEdits {
    /** The node list and the first resource of a line of haresources that continues no other. */
    private static final Pattern GROUP =
            Pattern.compile("(?m)(?<!\\\\\r?\n)^(\\h*)([^#\\s\\\\]+)(?=[\\s\\\\]+([^\\s\\\\]+))");

    private MemberEdits() {}

    /** Adds the newcomer to the ha.cf of a node, and to each unicast link that can reach it. */
    static String add(String text, NodeNetwork node, NodeNetwork newcomer, boolean witness) {
        HaCfText file = HaCfText.of(text);
        if (!file.members().contains(newcomer.name())) {
            file =
                    file.insertAfter(
                            file.select(it -> it.is("node", "witness")).getLast(),
                            new Line((witness ? "witness " : "node ") + newcomer.name()));
        }
        Predicate<Line> reaches = it -> it.isUnicast() && newcomer.isNamedBy(it.word(2));
        for (List<Line> link : file.unicastLinks()) {
            Line last = link.getLast();
            Optional<Address> address =
                    node.onDevice(last.word(1), last.is("ucast6"))
                            .flatMap(it -> newcomer.inSubnetOf(it.parsed()));
            if (address.isPresent() && link.stream().noneMatch(reaches)) {
                file = file.insertAfter(last, new Line(last.link() + " " + address.get().ip()));
            }
        }
        boolean inSharedSubnet =
                file.namesOf("bcast", "udp", "mcast", "mcast6").stream()
                        .anyMatch(
                                device ->
                                        node.find(
                                                        it ->
                                                                it.device().equals(device)
                                                                        && newcomer.inSubnetOf(
                                                                                        it.parsed())
                                                                                .isPresent())
                                                .isPresent());
        return (inSharedSubnet || !file.select(reaches).isEmpty()
                        ? file
                        : addRoutedLink(file, node, newcomer))
                .text();
    }

    private static HaCfText addRoutedLink(HaCfText file, NodeNetwork node, NodeNetwork newcomer) {
        for (List<Line> link : file.unicastLinks()) {
            Line last = link.getLast();
            Optional<Address> address = newcomer.routedAddress(last.is("ucast6"));
            if (address.isPresent()
                    && node.routedAddress(last.is("ucast6"))
                            .filter(it -> it.device().equals(last.word(1)))
                            .isPresent()) {
                return file.insertAfter(last, new Line(last.link() + " " + address.get().ip()));
            }
        }
        throw new NodeException(
                "%s: no link in ha.cf reaches %s; add a ucast line for each member, and run the command again"
                        .formatted(node.name(), newcomer.name()));
    }

    /**
     * Removes a member from a node's ha.cf, with its ucast and fencing lines.
     *
     * @param departing has no addresses if it is unreachable
     * @param remaining all other members
     */
    static String remove(
            String text, NodeNetwork node, NodeNetwork departing, List<NodeNetwork> remaining) {
        String name = departing.name();
        HaCfText file = HaCfText.of(text);
        for (List<Line> link : file.unicastLinks()) {
            List<Line> unknown =
                    link.stream()
                            .filter(
                                    line ->
                                            remaining.stream()
                                                    .noneMatch(it -> it.isNamedBy(line.word(2))))
                            .toList();
            // If the link lists every other peer, the one address left over is that of the dead
            // node.
            boolean leftOver =
                    departing.addresses().isEmpty()
                            && file.members().contains(name)
                            && unknown.size() == 1
                            && remaining.stream()
                                    .allMatch(
                                            it ->
                                                    it.equals(node)
                                                            || link.stream()
                                                                    .anyMatch(
                                                                            line ->
                                                                                    it.isNamedBy(
                                                                                            line
                                                                                                    .word(
                                                                                                            2))));
            HaCfText shorter =
                    file.without(
                            it ->
                                    unknown.contains(it)
                                            && (leftOver || departing.isNamedBy(it.word(2))));
            // Even a single node needs one link.
            file = remaining.size() == 1 && shorter.unicastLinks().isEmpty() ? file : shorter;
        }
        Predicate<Line> lists = it -> it.is("node", "witness") && it.mentions(name);
        return file.replace(
                        lists,
                        file.select(lists).stream()
                                .map(
                                        line ->
                                                line.withWords(
                                                        line.words().stream()
                                                                .filter(
                                                                        it ->
                                                                                !it
                                                                                        .equalsIgnoreCase(
                                                                                                name))
                                                                .toList()))
                                .filter(it -> it.words().size() > 1)
                                .toList())
                .without(
                        it ->
                                it.is("fence_agent", "stonith_host")
                                        && it.word(it.word(1).contains("=") ? 2 : 1)
                                                .equalsIgnoreCase(name))
                .text();
    }

    /**
     * Removes a node from haresources.
     *
     * @param heir gives the node for a group that preferred the departing one, if one is known
     * @param fallback gets a group that has no heir and lists no other node
     * @param allowsLists false for a pair, whose lines name one node
     */
    static String reassign(
            String text,
            String departing,
            Function<String, Optional<String>> heir,
            String fallback,
            boolean allowsLists) {
        return GROUP.matcher(text)
                .replaceAll(
                        line -> {
                            List<String> order =
                                    new ArrayList<>(List.of(line.group(2).split(",", -1)));
                            if (order.getFirst().equalsIgnoreCase(departing)) {
                                heir.apply(line.group(3))
                                        .ifPresent(
                                                owner -> {
                                                    order.removeIf(owner::equalsIgnoreCase);
                                                    order.addFirst(owner);
                                                });
                            }
                            order.removeIf(departing::equalsIgnoreCase);
                            String nodes =
                                    order.isEmpty()
                                            ? fallback
                                            : allowsLists
                                                    ? String.join(",", order)
                                                    : order.getFirst();
                            return Matcher.quoteReplacement(line.group(1) + nodes);
                        });
    }
}
