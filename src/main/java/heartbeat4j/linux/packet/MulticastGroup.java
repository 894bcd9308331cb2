package heartbeat4j.linux.packet;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import heartbeat4j.linux.Descriptors;
import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.NativeSocket;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;

/**
 * Joins a socket to a multicast group on an interface identified by its index. The JDK identifies
 * an IPv4 interface by one of its addresses, which may be ambiguous or may have been removed.
 */
public final class MulticastGroup {
  private static final int IPPROTO_IP = 0;
  private static final int IP_ADD_MEMBERSHIP = 35;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPV6_JOIN_GROUP = 20;

  private MulticastGroup() {}

  /** Joins the group until the socket is closed. */
  public static void join(DatagramChannel socket, InetAddress group, int interfaceIndex)
      throws IOException {
    int descriptor = Descriptors.of(socket);
    boolean v4 = group instanceof Inet4Address;
    byte[] address = group.getAddress();
    // The group, an unused interface address (IPv4 only), and the interface index.
    int bytes = address.length + (v4 ? address.length : 0) + Integer.BYTES;
    ByteBuffer request = ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
    request.put(address).putInt(bytes - Integer.BYTES, interfaceIndex);
    try (Arena arena = Arena.ofConfined()) {
      NativeSocket.setOption(
          descriptor,
          v4 ? IPPROTO_IP : IPPROTO_IPV6,
          v4 ? IP_ADD_MEMBERSHIP : IPV6_JOIN_GROUP,
          arena.allocateFrom(JAVA_BYTE, request.array()));
    } catch (NativeCallException e) {
      throw new IOException(
          "cannot join group " + group.getHostAddress() + ": " + e.getMessage(), e);
    }
  }
}
