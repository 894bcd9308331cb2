package heartbeat4j.host.address;

import heartbeat4j.host.Outcome;
import heartbeat4j.host.netlink.InterfaceState;
import heartbeat4j.host.netlink.MacAddress;
import heartbeat4j.host.packet.ArpPacket;
import heartbeat4j.host.packet.FrameSocket;
import heartbeat4j.host.packet.NeighbourPacket;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Sends gratuitous ARP packets or unsolicited neighbour advertisements for an address on one
 * interface, which also updates the switches' MAC tables. Each call sends one round; the caller
 * schedules repeats. Not thread-safe.
 */
public final class Announcer implements AutoCloseable {
    /** Reused for all addresses that are announced together. */
    private final Map<Socket, FrameSocket> sockets = new HashMap<>();

    private record Socket(int index, int protocol) {}

    /** Checks whether this process is permitted to send announcements. */
    public static Outcome allowed() {
        try {
            FrameSocket.mayOpen();
            return new Outcome.Done();
        } catch (IOException e) {
            return new Outcome.Failed(e.getMessage());
        }
    }

    /** Sends one round without blocking. */
    public Outcome announce(InterfaceState on, InetAddress address) {
        if (on.mac().isEmpty() || on.loopback()) {
            return new Outcome.Failed(on + " has no MAC address to announce");
        }
        MacAddress own = on.mac().get();
        boolean v4 = address instanceof Inet4Address;
        int protocol = v4 ? ArpPacket.PROTOCOL : NeighbourPacket.PROTOCOL;
        try {
            FrameSocket socket = socket(on, protocol);
            if (v4) {
                byte[] question = ArpPacket.announcement(own, address).encoded();
                socket.send(MacAddress.BROADCAST, question);
                byte[] answer = ArpPacket.gratuitousReply(own, address).encoded();
                socket.send(MacAddress.BROADCAST, answer);
            } else {
                NeighbourPacket told = NeighbourPacket.announcement(own, address, isRouter(on));
                socket.send(told.group(), told.encoded());
            }
            return new Outcome.Done();
        } catch (IOException e) {
            return new Outcome.Failed(
                    "cannot announce " + address.getHostAddress() + ": " + e.getMessage());
        }
    }

    private FrameSocket socket(InterfaceState on, int protocol) throws IOException {
        Socket key = new Socket(on.index(), protocol);
        FrameSocket open = sockets.get(key);
        if (open == null) {
            open = FrameSocket.open(on, protocol);
            sockets.put(key, open);
        }
        return open;
    }

    /** Without the router flag, neighbours would stop using a forwarding host as their router. */
    private static boolean isRouter(InterfaceState on) {
        try {
            Path file = Path.of("/proc/sys/net/ipv6/conf", on.name(), "forwarding");
            return Files.readString(file).strip().equals("1");
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        sockets.values().forEach(FrameSocket::close);
        sockets.clear();
    }
}
