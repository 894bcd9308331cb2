package heartbeat4j.host.address;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.host.netlink.InterfaceState;
import heartbeat4j.host.netlink.MacAddress;
import heartbeat4j.host.packet.ArpPacket;
import heartbeat4j.host.packet.FrameSocket;
import heartbeat4j.host.packet.NeighbourPacket;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Detects whether another host has an address, without changing any neighbour cache: as in RFC 5227
 * for IPv4 and RFC 4862 for IPv6, but faster. Silence is no proof: a host behind a pulled cable
 * answers nobody.
 */
public final class AddressProbe {
    /** One may be lost, and the second while a switch learns; three are not. */
    private static final int PROBES = 3;

    /** Questions between which the answers are read. */
    private static final int BURST = 64;

    private AddressProbe() {}

    /** What the neighbours say. */
    public sealed interface Answer {
        /** Nobody has said a word. */
        record Free() implements Answer {}

        /** This host answers for it. */
        record Taken(MacAddress by) implements Answer {}

        /** This host asks for it too, as one that is about to use it. */
        record Contested(MacAddress by) implements Answer {}

        /**
         * Nobody could be asked.
         *
         * @param reason cause and fix, ready for the log
         */
        record Failed(String reason) implements Answer {}
    }

    /** How long to wait after each question, when all together may take so long. */
    static Duration perQuestion(Duration all) {
        return all.dividedBy(PROBES);
    }

    /**
     * Asks three times. Blocks a platform thread for three times the wait, less when somebody
     * answers.
     *
     * @param own hardware addresses of this host, whose packets may come back
     */
    public static Answer ask(
            InterfaceState on, InetAddress address, Set<MacAddress> own, Duration wait) {
        return ask(on, Optional.empty(), address, own, wait);
    }

    /**
     * The same for an address that may belong to another network.
     *
     * @param from an IPv4 address of ours on that interface: many hosts answer those that have one
     *     for all addresses that they have anywhere
     */
    static Answer ask(
            InterfaceState on,
            Optional<InetAddress> from,
            InetAddress address,
            Set<MacAddress> own,
            Duration wait) {
        return ask(on, from, List.of(address), own, wait).get(address);
    }

    /** The same for many of one family, which takes no longer than for one. */
    static Map<InetAddress, Answer> ask(
            InterfaceState on, List<InetAddress> addresses, Set<MacAddress> own, Duration wait) {
        return ask(on, Optional.empty(), addresses, own, wait);
    }

    private static Map<InetAddress, Answer> ask(
            InterfaceState on,
            Optional<InetAddress> from,
            List<InetAddress> addresses,
            Set<MacAddress> own,
            Duration wait) {
        check(wait.isPositive(), "a wait of %s", wait);
        Optional<String> mute = mute(on);
        if (addresses.isEmpty() || mute.isPresent()) {
            return alike(addresses, new Answer.Failed(mute.orElse("")));
        }
        boolean v4 = v4(addresses);
        int protocol = v4 ? ArpPacket.PROTOCOL : NeighbourPacket.PROTOCOL;
        try (FrameSocket socket = FrameSocket.open(on, protocol)) {
            if (!v4) {
                // Else two that ask at the same time do not hear each other behind some switches.
                addresses.forEach(a -> socket.join(NeighbourPacket.probe(a).destination()));
            }
            Map<InetAddress, Answer> answers = new LinkedHashMap<>();
            for (int i = 0; i < PROBES && answers.size() < addresses.size(); i++) {
                ask(socket, on.mac().orElseThrow(), from, addresses, own, answers);
                listen(socket, addresses, own, wait, answers);
            }
            addresses.forEach(address -> answers.putIfAbsent(address, new Answer.Free()));
            return answers;
        } catch (IOException e) {
            return alike(addresses, new Answer.Failed(e.getMessage()));
        }
    }

    private static Optional<String> mute(InterfaceState on) {
        if (on.mac().isEmpty() || on.loopback()) {
            return Optional.of(on + " has no hardware address, so no neighbour can be asked");
        }
        return on.carrier()
                ? Optional.empty()
                : Optional.of(on + " is down or has no carrier; see its cable");
    }

    private static Map<InetAddress, Answer> alike(List<InetAddress> addresses, Answer answer) {
        Map<InetAddress, Answer> all = new LinkedHashMap<>();
        addresses.forEach(address -> all.put(address, answer));
        return all;
    }

    /** What comes in meanwhile is read at once: the kernel keeps a few hundred packets only. */
    private static void ask(
            FrameSocket socket,
            MacAddress own,
            Optional<InetAddress> from,
            List<InetAddress> addresses,
            Set<MacAddress> ours,
            Map<InetAddress, Answer> answers)
            throws IOException {
        int sent = 0;
        for (InetAddress address : addresses) {
            if (!answers.containsKey(address)) {
                send(socket, own, from, address);
                sent++;
                if (sent % BURST == 0) {
                    listen(socket, addresses, ours, Duration.ofMillis(1), answers);
                }
            }
        }
    }

    private static void send(
            FrameSocket socket, MacAddress own, Optional<InetAddress> from, InetAddress address)
            throws IOException {
        if (address instanceof Inet4Address) {
            ArpPacket question =
                    from.map(ours -> ArpPacket.request(own, ours, address))
                            .orElseGet(() -> ArpPacket.probe(own, address));
            socket.send(MacAddress.BROADCAST, question.encoded());
        } else {
            NeighbourPacket probe = NeighbourPacket.probe(address);
            socket.send(probe.group(), probe.encoded());
        }
    }

    /** For so long, less when there is an answer about each. */
    private static void listen(
            FrameSocket socket,
            List<InetAddress> addresses,
            Set<MacAddress> own,
            Duration wait,
            Map<InetAddress, Answer> answers)
            throws IOException {
        long end = System.nanoTime() + wait.toNanos();
        for (long left = wait.toNanos();
                left > 0 && answers.size() < addresses.size();
                left = end - System.nanoTime()) {
            socket.receive(Duration.ofNanos(left))
                    .filter(frame -> !own.contains(frame.from()))
                    .flatMap(frame -> judgement(frame, own, v4(addresses)))
                    .ifPresent(judge -> judge(judge, addresses, answers));
        }
    }

    private static void judge(
            Function<InetAddress, Optional<Answer>> judge,
            List<InetAddress> addresses,
            Map<InetAddress, Answer> answers) {
        for (InetAddress address : addresses) {
            judge.apply(address).ifPresent(answer -> answers.putIfAbsent(address, answer));
        }
    }

    private static boolean v4(List<InetAddress> addresses) {
        return addresses.getFirst() instanceof Inet4Address;
    }

    /** What a packet says about any address; nothing when it is no word between neighbours. */
    private static Optional<Function<InetAddress, Optional<Answer>>> judgement(
            FrameSocket.Frame frame, Set<MacAddress> own, boolean v4) {
        return v4
                ? ArpPacket.decode(frame.packet())
                        .filter(arp -> !own.contains(arp.senderMac()))
                        .map(arp -> address -> judge(arp, address))
                : NeighbourPacket.decode(frame.packet())
                        .map(message -> address -> judge(message, frame.from(), address));
    }

    /** Question or answer: who sends from the address has it. */
    static Optional<Answer> judge(ArpPacket arp, InetAddress address) {
        if (arp.senderAddress().equals(address)) {
            return Optional.of(new Answer.Taken(arp.senderMac()));
        }
        return arp.probesFor(address)
                ? Optional.of(new Answer.Contested(arp.senderMac()))
                : Optional.empty();
    }

    static Optional<Answer> judge(NeighbourPacket message, MacAddress from, InetAddress address) {
        if (message.claims(address) || message.source().equals(address)) {
            return Optional.of(new Answer.Taken(message.mac().orElse(from)));
        }
        return message.probesFor(address)
                ? Optional.of(new Answer.Contested(from))
                : Optional.empty();
    }
}
