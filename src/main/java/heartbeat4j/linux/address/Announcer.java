package heartbeat4j.linux.address;

import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.MacAddress;
import heartbeat4j.linux.packet.ArpPacket;
import heartbeat4j.linux.packet.FrameSocket;
import heartbeat4j.linux.packet.NeighbourPacket;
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
  public static Outcome checkPermission() {
    try {
      FrameSocket.checkPermission();
      return new Outcome.Done();
    } catch (IOException e) {
      return new Outcome.Failed(e.getMessage());
    }
  }

  /** Sends one round without blocking. */
  public Outcome announce(InterfaceState iface, InetAddress address) {
    if (!canAnnounceOn(iface)) {
      return new Outcome.Failed(iface + " has no MAC address to announce");
    }
    MacAddress ownMac = iface.mac().get();
    boolean v4 = address instanceof Inet4Address;
    int protocol = v4 ? ArpPacket.PROTOCOL : NeighbourPacket.PROTOCOL;
    try {
      FrameSocket socket = getOrOpenSocket(iface, protocol);
      if (v4) {
        byte[] request = ArpPacket.announcement(ownMac, address).encode();
        socket.send(MacAddress.BROADCAST, request);
        byte[] reply = ArpPacket.gratuitousReply(ownMac, address).encode();
        socket.send(MacAddress.BROADCAST, reply);
      } else {
        NeighbourPacket advertisement =
            NeighbourPacket.announcement(ownMac, address, hasIpv6Forwarding(iface));
        socket.send(advertisement.destinationMac(), advertisement.encode());
      }
      return new Outcome.Done();
    } catch (IOException e) {
      return new Outcome.Failed(
          "cannot announce " + address.getHostAddress() + ": " + e.getMessage());
    }
  }

  public static boolean canAnnounceOn(InterfaceState iface) {
    return iface.mac().isPresent() && !iface.loopback();
  }

  private FrameSocket getOrOpenSocket(InterfaceState iface, int protocol) throws IOException {
    Socket key = new Socket(iface.index(), protocol);
    FrameSocket open = sockets.get(key);
    if (open == null) {
      open = FrameSocket.open(iface, protocol);
      sockets.put(key, open);
    }
    return open;
  }

  /** Without the router flag, neighbours would stop using a forwarding host as their router. */
  private static boolean hasIpv6Forwarding(InterfaceState iface) {
    try {
      Path file = Path.of("/proc/sys/net/ipv6/conf", iface.name(), "forwarding");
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
