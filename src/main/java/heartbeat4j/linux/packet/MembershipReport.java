package heartbeat4j.linux.packet;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.NativeSocket;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Sends an unsolicited report of a multicast membership, with IGMPv2 (RFC 2236) or MLDv1 (RFC
 * 2710). Switches and routers of later versions accept these too.
 *
 * <p>The kernel reports only on a query and on the first join. Leaving and joining again would lose
 * packets, and has no effect while another socket is in the group.
 */
public final class MembershipReport {
  private static final short AF_INET = 2;
  private static final int IPPROTO_IP = 0;
  private static final int IPPROTO_IGMP = 2;
  private static final int IP_OPTIONS = 4;
  private static final int IP_MULTICAST_IF = 32;
  private static final int IP_MULTICAST_LOOP = 34;
  private static final byte IGMP_REPORT = 0x16;

  private static final short AF_INET6 = 10;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPPROTO_ICMPV6 = 58;
  private static final int IPV6_MULTICAST_LOOP = 19;
  private static final int IPV6_HOPOPTS = 54;
  private static final byte MLD_REPORT = (byte) 131;

  // Both protocols require the router alert option, and the default hop limit of 1.
  private static final byte[] ROUTER_ALERT_V4 = {(byte) 0x94, 4, 0, 0};
  private static final byte[] ROUTER_ALERT_V6 = {0, 0, 5, 2, 0, 0, 1, 0};

  private MembershipReport() {}

  /** Does not block. Needs CAP_NET_RAW. */
  public static void sendIgmp(InetAddress group, int interfaceIndex) throws NativeCallException {
    ByteBuffer report = ByteBuffer.allocate(8).put(IGMP_REPORT).put(4, group.getAddress());
    report.putShort(2, InternetChecksum.of(report.array()));
    byte[] to = new byte[16];
    inNativeOrder(to).putShort(AF_INET).put(4, group.getAddress());
    try (NativeSocket socket = NativeSocket.open(AF_INET, NativeSocket.RAW, IPPROTO_IGMP);
        Arena arena = Arena.ofConfined()) {
      // An ip_mreqn with only the interface index.
      socket.setOption(
          IPPROTO_IP, IP_MULTICAST_IF, arena.allocateFrom(JAVA_INT, 0, 0, interfaceIndex));
      socket.setOption(IPPROTO_IP, IP_MULTICAST_LOOP, arena.allocateFrom(JAVA_INT, 0));
      socket.setOption(IPPROTO_IP, IP_OPTIONS, arena.allocateFrom(JAVA_BYTE, ROUTER_ALERT_V4));
      socket.send(report.array(), NativeSocket.DO_NOT_WAIT, arena.allocateFrom(JAVA_BYTE, to));
    }
  }

  /**
   * Does not block. Needs CAP_NET_RAW.
   *
   * @param source a link-local address of the interface, as MLD requires
   */
  public static void sendMld(InetAddress group, InetAddress source, int interfaceIndex)
      throws NativeCallException {
    // The kernel computes the checksum.
    ByteBuffer report = ByteBuffer.allocate(24).put(MLD_REPORT).put(8, group.getAddress());
    try (NativeSocket socket = NativeSocket.open(AF_INET6, NativeSocket.RAW, IPPROTO_ICMPV6);
        Arena arena = Arena.ofConfined()) {
      // A link-local address also binds the socket to its interface.
      socket.bind(socketAddressV6(arena, source, interfaceIndex));
      socket.setOption(IPPROTO_IPV6, IPV6_MULTICAST_LOOP, arena.allocateFrom(JAVA_INT, 0));
      socket.setOption(IPPROTO_IPV6, IPV6_HOPOPTS, arena.allocateFrom(JAVA_BYTE, ROUTER_ALERT_V6));
      socket.send(
          report.array(), NativeSocket.DO_NOT_WAIT, socketAddressV6(arena, group, interfaceIndex));
    }
  }

  private static MemorySegment socketAddressV6(Arena arena, InetAddress address, int scope) {
    byte[] bytes = new byte[28];
    inNativeOrder(bytes).putShort(AF_INET6).put(8, address.getAddress()).putInt(24, scope);
    return arena.allocateFrom(JAVA_BYTE, bytes);
  }

  private static ByteBuffer inNativeOrder(byte[] structure) {
    return ByteBuffer.wrap(structure).order(ByteOrder.nativeOrder());
  }
}
